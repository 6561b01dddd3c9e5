package workloadcluster

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestAClusterDoesNotBecomeReadyWhileAStepFails(t *testing.T) {
	failure := errors.New("jobs.batch is forbidden")
	for name, test := range map[string]struct {
		wasReady bool
		err      error
		want     string
	}{
		"a step fails":                  {false, failure, v1alpha1.ReasonApplyFailed},
		"a write meets a newer version": {false, apierrors.NewConflict(schema.GroupResource{}, "runtime", failure), v1alpha1.ReasonReady},
		"the failure may be transient":  {true, failure, v1alpha1.ReasonReady},
	} {
		in := healthy()
		if test.wasReady {
			in.Object.Status = ForCluster(in, noon)
		}
		in.errs = []error{test.err}

		if got := meta.FindStatusCondition(ForCluster(in, noon).Conditions, v1alpha1.ConditionReady); got.Reason != test.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
