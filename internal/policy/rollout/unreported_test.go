package rollout

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/topology"
)

func TestARollbackWaitsForQueuesThatDoNotReportTheirHardLimits(t *testing.T) {
	for _, c := range []struct {
		queue broker.Queue
		want  string
	}{
		{broker.Queue{Name: "jobs"}, v1alpha1.ReasonNotYetApplied},
		{broker.Queue{Name: "jobs", OperatorPolicy: new("")}, v1alpha1.ReasonRolledBack},
		{broker.Queue{Name: "other"}, v1alpha1.ReasonRolledBack},
	} {
		f := &facts{state: &v1alpha1.RolloutStatus{Phase: v1alpha1.RolloutRollingBack}, want: broker.Policy{Name: "cap"}}
		f.Object = &v1alpha1.QueuePolicy{}
		f.Rendered.Operator = &broker.Policy{Name: "cap", Pattern: "^jobs"}
		f.Vhost = &topology.Vhost{Queues: []broker.Queue{c.queue}}

		if d := f.nextRelease(nil); d.Reason != c.want {
			t.Errorf("queue %s: got %s (%s), want %s", c.queue.Name, d.Reason, d.Message, c.want)
		}
	}
}
