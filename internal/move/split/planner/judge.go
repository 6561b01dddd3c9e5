package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func init() {
	meanings[split.QueueUnavailable] = meaning{split.AboutQueues, split.Notes, "These queues are not running, so the plan does not know their " +
		"messages and consumers, and those messages cannot move. Start their nodes, and read the plan again."}
}

// judge finds what would go wrong with queues that could be made on their targets.
func (v *vhost) judge() {
	for i, q := range v.queues {
		has := &v.has.Queues[i]
		if broker.UnavailableState(has.State) && !q.Unchanged {
			v.find(split.QueueUnavailable, v.named(q.Name)+" ("+has.State+")")
		}
		v.judgeMirrors(q, has)
		v.judgeLocks(q, has)
		if v.judgeHomes(q, has); q.TargetType == "" {
			continue
		}
		if shovel := v.shovels[q.Name]; shovel != "" {
			v.block(q, split.HasShovel, "shovel "+shovel)
		}
		if key := split.FederationKey(has.EffectiveDefinition); key != "" {
			v.block(q, split.HasFederation, "policy "+q.Policy)
		}
		if definitions.SingleActive(has) {
			v.singleActive(q)
		}
		v.deadLetters(q, has)
		v.policies(q, has)
		v.judgeShovel(q, has)
		v.declarations(q)
		v.elsewhere(q, has)
	}
}

// singleActive blocks a queue whose move would give each cluster an active consumer.
func (v *vhost) singleActive(q *split.Queue) {
	switch {
	case q.Relay == split.SharedCopies:
		v.block(q, split.TwoActiveConsumers, "in sharedQueues")
	case v.plan.Relays != nil:
		v.note(q, split.ConsumersLeaveFirst, "")
	case !v.strict(q):
		v.block(q, split.TwoActiveConsumers, "")
	}
}

// strict tells whether the class of a queue keeps the order of messages over the move, by one reader at a time.
func (v *vhost) strict(q *split.Queue) bool {
	return slices.ContainsFunc(v.in.Classes, func(c split.Class) bool { return c.Name == q.Class && c.Strict })
}

// deadLetters must find their queue on the target.
func (v *vhost) deadLetters(q *split.Queue, has *broker.Queue) {
	exchange, _, given := split.DeadLetterRoute(has)
	if !given {
		return
	}
	var sure, maybe []*split.Queue
	exists := false
	for _, r := range v.deadRoutes(has) {
		v.takesDead(r)
		sure, maybe, exists = firsts(sure, r.sure...), firsts(maybe, r.maybe...), exists || r.exists
	}
	bit := uint64(1) << q.TargetIndex
	if v.plan.Relays != nil {
		bit = 0 // every cluster has them all
	}
	switch {
	case missing(bit, sure) != "":
		v.block(q, split.DeadLettersLeave, "to "+missing(bit, sure))
	case missing(bit, maybe) != "":
		v.note(q, split.DeadLettersMayLeave, "to "+missing(bit, maybe))
	case !exists:
		v.note(q, split.DeadLettersVanish, fmt.Sprintf("exchange %q", exchange))
	}
}

// policies compares what is in force on a queue with what will be.
func (v *vhost) policies(q *split.Queue, has *broker.Queue) {
	next, known := v.nextHome(q, has)
	if has.EffectiveDefinition == nil || !known {
		v.note(q, split.PolicyUnknown, "")
		return
	}
	effective := broker.MergeOperator(split.DefinitionOf(next.Policy), split.DefinitionOf(next.OperatorPolicy))
	was, will := broker.WithArguments(has.Type, has.Arguments, has.EffectiveDefinition), broker.WithArguments(q.TargetType, q.Arguments, effective)
	if lost := definitions.Lost(was, will, q.TargetType); lost != "" {
		v.block(q, split.LosesPolicy, lost)
	}
	if drops := definitions.Dropped(has, was, will); drops != "" {
		v.block(q, split.DropsOnArrival, drops)
	}
	v.judgeReplicas(q, has, effective)
	v.defaultDeliveryLimit(q, next, will)
}

// defaultDeliveryLimit reports a queue that would get the default limit of its target. will are its settings there.
func (v *vhost) defaultDeliveryLimit(q *split.Queue, next movable.Home, will map[string]any) {
	limit := next.DefaultLimit()
	_, deadLetters := will["dead-letter-exchange"]

	switch {
	case limit == movable.NoDefaultLimit || movable.HasDefaultLimit(q.Type, v.has.Capabilities):
	case v.checksDeliveryLimit(q) && v.awaitsApproval(q):
		v.block(q, split.DeliveryLimitChecked, v.consumerOf(q))
	case limit == movable.LiftLocked:
		v.block(q, split.OperatorPoliciesLocked, "the default delivery-limit on "+v.plan.Targets[q.TargetIndex].Name)
	case limit == movable.LiftMasked && v.awaitsApproval(q):
		v.block(q, split.GainsDeliveryLimit, "operator policy "+next.OperatorPolicy.Name)
	case !deadLetters:
		v.note(q, split.DeliveryLimit, "")
	}
}
