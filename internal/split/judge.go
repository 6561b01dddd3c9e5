package split

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
)

// judge finds what would go wrong with queues that could be made on their targets.
func (v *vhost) judge() {
	for i, q := range v.queues {
		if q.TargetType == "" {
			continue
		}
		has := &v.has.Queues[i]
		if shovel := v.shovels[q.Name]; shovel != "" {
			v.block(q, HasShovel, "shovel "+shovel)
		}
		if key := federated(has.EffectiveDefinition); key != "" {
			v.block(q, HasFederation, "policy "+q.Policy)
		}
		if definitions.SingleActive(has) && !v.strict(q) {
			v.block(q, TwoActiveConsumers, "")
		}
		v.deadLetters(q, has)
		v.policies(q, has)
		v.declarations(q)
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
	exchange, key, given := deadLetters(has)
	if !given {
		return
	}
	sure, maybe := v.dying(q, exchange, key)
	for _, name := range slices.Concat(sure, maybe) {
		if at, there := v.at[name]; there {
			v.queues[at].TakesDead = true
		}
	}
	bit := uint64(1) << q.target
	switch lost := v.missing(bit, sure); {
	case lost != "":
		v.block(q, DeadLettersLeave, "to "+lost)
	case v.missing(bit, maybe) != "":
		v.note(q, DeadLettersMayLeave, "to "+v.missing(bit, maybe))
	case !v.exist(sure) && !v.exist(maybe):
		v.note(q, DeadLettersVanish, fmt.Sprintf("exchange %q", exchange))
	}
}

// dying messages of a queue that keep their routing key have one by which they came: the queue's name, or that of a binding.
func (v *vhost) dying(q *Queue, exchange string, key *string) (sure, maybe []string) {
	if key != nil {
		return v.routes(exchange, key)
	}
	if v.anyKey[q.Name] {
		sure, maybe = v.routes(exchange, nil)
		if pattern, bound := v.pattern[q.Name]; bound { // read as a routing key, a topic pattern matches itself
			matched, _ := v.routes(exchange, &pattern)
			sure = slices.Concat(sure, matched)
		}
		return sure, maybe
	}
	for _, own := range append([]string{q.Name}, v.keys[q.Name]...) {
		to, perhaps := v.routes(exchange, &own)
		sure, maybe = append(sure, to...), append(maybe, perhaps...)
	}
	return sure, maybe
}

func (v *vhost) exist(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { _, there := v.at[name]; return there })
}

// route of dead letters. Thousands of queues have the same one.
type route struct {
	exchange, key string
	any           bool
}

func (v *vhost) routes(exchange string, key *string) (sure, maybe []string) {
	of := route{exchange: exchange, any: key == nil}
	if key != nil {
		of.key = *key
	}
	known, done := v.known[of]
	if !done {
		known[0], known[1] = v.router.Routes(exchange, key)
		v.known[of] = known
	}
	return known[0], known[1]
}

// policies compares what is in force on a queue with what will be.
func (v *vhost) policies(q *Queue, has *broker.Queue) {
	target := v.in.Targets[q.Target]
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
	_, dead := will["dead-letter-exchange"]
	_, limited := will["delivery-limit"]
	_, argument := then.Arguments["x-delivery-limit"]
	isNew := q.Type == broker.Classic || v.has.Capabilities.DefaultDeliveryLimit == nil
	if q.TargetType == broker.Quorum && target.Capabilities.DefaultDeliveryLimit != nil && isNew && !dead && !limited && !argument {
		v.note(q, DeliveryLimit, "")
	}
}
