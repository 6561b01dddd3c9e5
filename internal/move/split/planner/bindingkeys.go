package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// bindingKeys blocks the plan for each binding that the target number i would reject. sent are the bindings that Warren creates there.
func (v *vhost) bindingKeys(i int, sent []broker.Binding) {
	target := &v.plan.Targets[i]
	can := v.in.Targets[target.Key].Capabilities
	for _, b := range v.has.Bindings {
		if !can.RejectsBinding(b, v.has.Exchanges) {
			continue
		}

		isSent := slices.ContainsFunc(sent, func(other broker.Binding) bool { return other.VHost == b.VHost && other.Route() == b.Route() })
		q := v.destinationQueue(b)
		// Warren does not create a temporary queue. Its application binds it on the target, or with relays a federation link does.
		isRebound := q != nil && v.isTemporary(q) && (v.plan.Relays != nil || q.TargetIndex == i)
		if !isSent && !isRebound {
			continue
		}

		v.find(split.BindingKeyRejected, v.named(b.Route())+" (on "+target.Name+")")
		why := split.Reason{Code: split.BindingKeyRejected, Detail: b.Route()}
		if b.ToExchange {
			v.blockBehind(b.Destination, 1<<i, why)
		} else if q != nil {
			v.blockLater(q, why)
		}
	}
}

// destinationQueue is nil for a binding to an exchange, or to a queue that the source does not list.
func (v *vhost) destinationQueue(b broker.Binding) *split.Queue {
	if at, listed := v.at[b.Destination]; listed && !b.ToExchange {
		return v.queues[at]
	}
	return nil
}

func (v *vhost) isTemporary(q *split.Queue) bool {
	has := &v.has.Queues[v.at[q.Name]]
	return has.Exclusive || has.AutoDelete
}
