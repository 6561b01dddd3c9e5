package policy

import (
	"fmt"
	"slices"
	"sync"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A dead letter that is sent at most once has no publisher to reject. At its length limit, a classic queue therefore drops it, and a
// quorum queue takes it all the same.

// MayLimitDeadLetters reports whether the decisions about a length limit depend on where the dead letters of a vhost go.
func (r Rendered) MayLimitDeadLetters(v *topology.Vhost) bool {
	if !limitsLength(r.Policy.Definition) && !limitsLength(r.operator()) {
		return false
	}
	return slices.ContainsFunc(v.Queues, func(q broker.Queue) bool {
		return q.EffectiveDefinition[keyExchange] != nil || ownArgument(&q, keyExchange) != nil
	})
}

// unconfirmedReceivers are the queues that can get dead letters at most once, by name.
func unconfirmedReceivers(v *topology.Vhost) map[string]bool {
	type route struct {
		exchange, key string
		hasKey        bool
	}
	routes := map[route]bool{}
	for i := range v.Queues {
		q := &v.Queues[i]
		settings := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
		exchange, deadLetters := settings[keyExchange].(string)
		confirmed := q.Type == broker.Quorum && settings[keyStrategy] == atLeastOnce && settings[keyOverflow] == rejectPublish
		if deadLetters && !confirmed && !ofSplit(q) {
			key, hasKey := settings[keyRoutingKey].(string)
			routes[route{exchange, key, hasKey}] = true
		}
	}
	if len(routes) == 0 {
		return nil
	}

	receivers, router := map[string]bool{}, topology.NewRouter(*v)
	visited := topology.Visited{}
	for r := range routes {
		var key *string
		if r.hasKey {
			key = &r.key
		}
		for name := range visited.Queues(router.Possible(r.exchange, key)) {
			receivers[name] = true
		}
	}
	return receivers
}

// rejectsByLength reports whether a definition has a length limit at which its queues reject messages.
func rejectsByLength(definition map[string]any) bool {
	return limitsLength(definition) && rejectsAtLimit(definition)
}

// addDroppedDeadLetters names the classic queues that drop dead letters at the limit of the policy.
func (a *assessment) addDroppedDeadLetters(dangers *Dangers) {
	definition := broker.MergeOperator(a.want.Policy.Definition, a.want.operator())
	if !rejectsByLength(definition) {
		return
	}

	// Following every route of the vhost is worth it only if the policy applies to a classic queue.
	receivers := sync.OnceValue(func() map[string]bool { return unconfirmedReceivers(&a.v) })
	for _, key := range lengthKeys {
		if definition[key] == nil {
			continue
		}
		a.addConflict(dangers, conflict{
			key: key, silentLoss: true,
			affects: func(queue *broker.Queue, _ map[string]any) bool {
				passesOn := definition[keyOverflow] == rejectPublishDLX && definition[keyExchange] != nil
				return queue.Type == broker.Classic && !passesOn && receivers()[queue.Name]
			},
			effect: "drops the dead letters that reach %s above the limit, because they have no publisher to reject",
			remedy: "exclude those queues from the pattern, dead-letter from quorum queues with strategy AtLeastOnce",
		}, definition)
	}
}

// unlimitedByDeadLetters reports a quorum queue whose length limit does not hold.
func (j judge) unlimitedByDeadLetters(q *broker.Queue) (reason, message string) {
	if q.Type != broker.Quorum || !j.receivers[q.Name] || !rejectsByLength(q.EffectiveDefinition) {
		return "", ""
	}
	return v1alpha1.ReasonUnsupportedForType, fmt.Sprintf("a quorum queue takes dead letters above its length limit, unless they are sent %s: "+
		"set deadLetter.strategy AtLeastOnce for the queues that send them, or exclude the queue from the pattern", atLeastOnce)
}
