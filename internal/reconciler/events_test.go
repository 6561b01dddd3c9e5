package reconciler

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestTheTypeOfAnEventFollowsWhatHappened(t *testing.T) {
	ready := func(reason string) []metav1.Condition {
		c := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: reason}
		if reason == v1alpha1.ReasonReady {
			c.Status = metav1.ConditionTrue
		}
		return []metav1.Condition{c}
	}
	for _, c := range []struct{ from, to, want string }{
		{v1alpha1.ReasonReady, v1alpha1.ReasonPending, "Normal"},
		{v1alpha1.ReasonReady, v1alpha1.ReasonNodeDown, "Warning"},
		{v1alpha1.ReasonRollingUpdate, v1alpha1.ReasonNodeNotReady, "Warning"},
		{v1alpha1.ReasonNodeNotReady, v1alpha1.ReasonReady, "Normal"},
	} {
		recorder := events.NewFakeRecorder(1)
		Announce(recorder, &v1alpha1.WorkloadCluster{}, ready(c.from), ready(c.to))
		if got := <-recorder.Events; !strings.HasPrefix(got, c.want+" "+c.to) {
			t.Errorf("from %s to %s: %s", c.from, c.to, got)
		}
	}
}
