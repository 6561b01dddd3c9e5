package workloadcluster

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

func TestAProblemSaysWhyOtherEditsWait(t *testing.T) {
	for _, reason := range []string{v1alpha1.ReasonSourceMissing, v1alpha1.ReasonCertificateRefused, v1alpha1.ReasonApplyFailed} {
		s := healthy()
		s.Problem = &status.Problem{Reason: reason, Message: "the cause"}
		if got := reconciled(s, nil).Message; !strings.HasPrefix(got, "the cause. Other edits of the pods wait, because") {
			t.Errorf("%s: %s", reason, got)
		}
	}
}

func TestAProblemDoesNotHideARollback(t *testing.T) {
	s := healthy()
	s.applied = true
	s.Problem = &status.Problem{Reason: v1alpha1.ReasonVolumeInTheWay, Message: "the cause"}
	configuration := &v1alpha1.ConfigurationStatus{TakenBack: &v1alpha1.TakenBackConfiguration{Pod: "runtime-2"}}

	for range 2 {
		s.Problem.Message = reconciled(s, configuration).Message
		if strings.Count(s.Problem.Message, "was rolled back") != 1 {
			t.Error(s.Problem.Message)
		}
	}
}
