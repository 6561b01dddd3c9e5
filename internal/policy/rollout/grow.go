package rollout

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// growPatience is how long brokers that grow quorum queues by themselves get to begin.
	growPatience = 2 * time.Minute
	// mostGrown is how many quorum queues have a new member at once: each copies the queue's messages.
	mostGrown = 5
)

// grow adds members to quorum queues that have the policy, or a temporary one, and fewer members than it asks for.
func (f *facts) grow() []broker.Action {
	if len(f.Vhost.Alarms) > 0 || !f.Vhost.AlarmsKnown || f.Vhost.Capabilities.MembershipReconciliation && !f.growsLate() {
		return nil
	}
	most := mostGrown
	for i := range f.Vhost.Queues {
		if q := &f.Vhost.Queues[i]; q.Type == broker.Quorum && f.unsynchronised(q) {
			most--
		}
	}
	if most <= 0 {
		return nil
	}
	out := policy.GrowQueues(f.Object, f.Rendered, *f.Vhost, most)
	for _, t := range f.temps {
		if len(out) < most && t.id == f.id {
			out = append(out, policy.GrowQueues(f.Object, policy.Rendered{Policy: t.policy}, *f.Vhost, most-len(out))...)
		}
	}
	return out
}

// growsLate tells whether the broker had its time to grow them itself.
func (f *facts) growsLate() bool {
	if f.state != nil && unfinished(f.state.Phase) {
		return f.state.Since != nil && f.Now.Sub(f.state.Since.Time) >= growPatience
	}
	for _, c := range f.Object.Status.Conditions {
		if c.Type == v1alpha1.ConditionInForce {
			return c.Status == metav1.ConditionFalse && f.Now.Sub(c.LastTransitionTime.Time) >= growPatience
		}
	}
	return false
}
