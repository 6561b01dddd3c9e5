package rollout

import (
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// withoutLimits puts back all but the limits, which would drop messages that came while they were gone. They follow when the queues are
// below them. The recorded step stays: what is written here is what a person might have written.
func (f *facts) withoutLimits() Decision {
	d := f.wait(f.Waits.Reason, f.Waits.Message, again)
	if operator := f.Rendered.Operator; operator != nil && !policy.Same(*operator, f.operator) {
		if rest := policy.WithoutLimits(*operator, f.operator, true); len(rest.Definition) > 0 && !policy.Same(rest, f.operator) {
			d.Actions = append(d.Actions, f.put(broker.PutOperatorPolicy, rest, f.operator))
		}
	}
	if !f.wanted() || policy.Same(f.want, f.stored) {
		return d
	}
	rest := policy.WithoutLimits(f.want, f.stored, false)
	if len(rest.Definition) == 0 || policy.Same(rest, f.stored) {
		return d
	}
	if first := f.sheltered(); first != nil {
		return *first
	}
	d.Actions = append(d.Actions, f.put(broker.PutPolicy, rest, f.stored))
	if d.State != nil {
		d.State.ProtectedSince = nil
	}
	return d
}
