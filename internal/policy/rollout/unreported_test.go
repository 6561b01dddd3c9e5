package rollout

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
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

func TestABatchRecordsABacklogThatWasUnknownAtItsStart(t *testing.T) {
	f := &facts{state: &v1alpha1.RolloutStatus{Phase: v1alpha1.RolloutBatches, Batch: 1}, looked: true}
	f.Object = mirrored(staged(10, 10))()
	f.spec = f.Object.Spec.Rollout
	f.spec.PauseOn = []v1alpha1.RolloutPause{v1alpha1.PauseOnBacklogGrowth}
	f.Vhost = &topology.Vhost{Counted: true, AlarmsKnown: true, Queues: []broker.Queue{{Name: "orders.1", Messages: new(int64(7))}}}
	f.reach = []*broker.Queue{&f.Vhost.Queues[0]}

	d := f.writeBatch(1)
	if d.State == nil || d.State.Backlog == nil || *d.State.Backlog != 7 {
		t.Errorf("the state is %+v: %s", d.State, d.Message)
	}
}
