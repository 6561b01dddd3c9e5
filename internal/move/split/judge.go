package split

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// judge finds what would go wrong with queues that could be made on their targets.
func (v *vhost) judge() {
	for i, q := range v.queues {
		has := &v.has.Queues[i]
		v.judgeMirrors(q, has)
		v.judgeLocks(q, has)
		if v.judgeHomes(q, has); q.TargetType == "" {
			continue
		}
		if shovel := v.shovels[q.Name]; shovel != "" {
			v.block(q, HasShovel, "shovel "+shovel)
		}
		if key := federated(has.EffectiveDefinition); key != "" {
			v.block(q, HasFederation, "policy "+q.Policy)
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
func (v *vhost) singleActive(q *Queue) {
	switch {
	case q.Relay == SharedCopies:
		v.block(q, TwoActiveConsumers, "in sharedQueues")
	case v.plan.Relays != nil:
		v.note(q, ConsumersLeaveFirst, "")
	case !v.strict(q):
		v.block(q, TwoActiveConsumers, "")
	}
}

// strict tells whether the class of a queue keeps the order of messages over the move, by one reader at a time.
func (v *vhost) strict(q *Queue) bool {
	return slices.ContainsFunc(v.in.Classes, func(c Class) bool { return c.Name == q.Class && c.Strict })
}

func federated(definition map[string]any) string {
	for key := range definition {
		if strings.HasPrefix(key, "federation-upstream") {
			return key
		}
	}
	return ""
}

// deadLetters must find their queue on the target.
func (v *vhost) deadLetters(q *Queue, has *broker.Queue) {
	exchange, _, given := deadLetters(has)
	if !given {
		return
	}
	var sure, maybe []*Queue
	exists := false
	for _, r := range v.deadRoutes(has) {
		v.takesDead(r)
		sure, maybe, exists = firsts(sure, r.sure...), firsts(maybe, r.maybe...), exists || r.exists
	}
	bit := uint64(1) << q.target
	if v.plan.Relays != nil {
		bit = 0 // every cluster has them all
	}
	switch {
	case missing(bit, sure) != "":
		v.block(q, DeadLettersLeave, "to "+missing(bit, sure))
	case missing(bit, maybe) != "":
		v.note(q, DeadLettersMayLeave, "to "+missing(bit, maybe))
	case !exists:
		v.note(q, DeadLettersVanish, fmt.Sprintf("exchange %q", exchange))
	}
}

// policies compares what is in force on a queue with what will be.
func (v *vhost) policies(q *Queue, has *broker.Queue) {
	then := *has
	then.Type, then.Arguments = q.TargetType, q.Arguments
	user, known := v.rankings[q.target][0].OnQueue(&then)
	operator, sure := v.rankings[q.target][1].OnQueue(&then)
	if has.EffectiveDefinition == nil || !known || !sure {
		v.note(q, PolicyUnknown, "")
		return
	}
	effective := broker.MergeOperator(definitionOf(user), definitionOf(operator))
	was, will := broker.WithArguments(has.Type, has.Arguments, has.EffectiveDefinition), broker.WithArguments(then.Type, then.Arguments, effective)
	if lost := definitions.Lost(was, will, q.TargetType); lost != "" {
		v.block(q, LosesPolicy, lost)
	}
	if drops := definitions.Dropped(has, was, will); drops != "" {
		v.block(q, DropsOnArrival, drops)
	}
	v.judgeReplicas(q, has, effective)
	v.defaultDeliveryLimit(q, will, operator)
}

// defaultDeliveryLimit reports a queue that would get the default limit of its target, given its settings and operator policy there.
func (v *vhost) defaultDeliveryLimit(q *Queue, will map[string]any, operator *broker.Policy) {
	target := v.in.Targets[q.Target]
	_, dead := will["dead-letter-exchange"]
	_, limited := will["delivery-limit"]
	_, argument := q.Arguments["x-delivery-limit"]
	isNew := q.Type == broker.Classic || v.has.Capabilities.DefaultDeliveryLimit == nil
	switch {
	case q.TargetType != broker.Quorum || target.Capabilities.DefaultDeliveryLimit == nil || !isNew || limited || argument:
	case v.checksDeliveryLimit(q) && v.awaitsApproval(q):
		v.block(q, DeliveryLimitChecked, v.consumerOf(q))
	case target.Capabilities.OperatorPoliciesLocked:
		v.block(q, OperatorPoliciesLocked, "the default delivery-limit on "+v.plan.Targets[q.target].Name)
	case operator != nil && v.awaitsApproval(q):
		v.block(q, GainsDeliveryLimit, "operator policy "+operator.Name)
	case !dead:
		v.note(q, DeliveryLimit, "")
	}
}
