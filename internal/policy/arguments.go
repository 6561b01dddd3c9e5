package policy

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/topology"
)

// ownArgument is the queue's own value for a policy key; nil if it has none.
func ownArgument(queue *broker.Queue, key string) any { return queue.Arguments["x-"+key] }

// combiningKeys are the keys that an exemption can change.
var combiningKeys = []string{keyRoutingKey, keyDeliveryLimit, "max-length", "max-length-bytes", keyOverflow}

func hasOwnLimit(queue *broker.Queue) bool {
	return ownArgument(queue, "max-length") != nil || ownArgument(queue, "max-length-bytes") != nil
}

// changesOwnOverflow reports whether a write can change what a queue does at its own limit. The safety checks then need its length.
func changesOwnOverflow(want Rendered, v *topology.Vhost) bool {
	return slices.ContainsFunc(v.Queues, func(queue broker.Queue) bool {
		return hasOwnLimit(&queue) && (queue.EffectiveDefinition == nil || !same(queue.EffectiveDefinition, want.Policy.Definition, keyOverflow))
	})
}

// dropsAtOwnLimit reports whether a queue's arguments limit its length and keep the newest messages, and a policy can change that.
func dropsAtOwnLimit(queue *broker.Queue) bool {
	if !hasOwnLimit(queue) || queue.Type == broker.Stream {
		return false
	}

	overflow := ownArgument(queue, keyOverflow)
	if queue.Type == broker.Quorum {
		// The overflow of a policy takes precedence on a quorum queue, and that of the argument on a classic queue.
		return overflow != rejectPublish
	}
	return overflow == nil
}

// keepsRoutingKeys reports whether a queue dead-letters to an exchange of its own choice, with the routing key of each message.
func keepsRoutingKeys(queue *broker.Queue) bool {
	return ownArgument(queue, keyExchange) != nil && ownArgument(queue, keyRoutingKey) == nil
}

// belowOwnLimits reports whether a length limit of the definition can be reached before the queue's own.
func belowOwnLimits(queue *broker.Queue, definition map[string]any) bool {
	return slices.ContainsFunc(lengthKeys, func(key string) bool {
		own := ownArgument(queue, key)
		return definition[key] != nil && (own == nil || lowerOf(definition[key], own))
	})
}

// lowersDeliveryLimit reports whether the definition allows fewer deliveries than the queue's argument. A negative limit is none.
func lowersDeliveryLimit(queue *broker.Queue, definition map[string]any) bool {
	own, declared := ownArgument(queue, keyDeliveryLimit).(int64)
	limit, given := definition[keyDeliveryLimit].(int64)
	if !declared || !given || limit < 0 {
		return false
	}
	return own < 0 || limit < own
}

// argumentGuard decides what a queue gets of a definition, so that no key that Warren has added changes what the queue's arguments do.
type argumentGuard struct {
	object *v1alpha1.QueuePolicy
	want   Rendered
	vhost  *topology.Vhost

	// userOverflow and userDeliveryLimit are true if the user wrote these keys.
	userOverflow, userDeliveryLimit bool
	// rejecting are the other policies in which a user wrote an overflow that rejects messages.
	rejecting []broker.Policy
	// exchangeInUse is true if deadLetter.exchange routes more than the names of dead-letter queues.
	exchangeInUse bool
}

// newArgumentGuard prepares the decisions for one vhost. neighbours are its other QueuePolicies.
func newArgumentGuard(p *v1alpha1.QueuePolicy, want Rendered, v *topology.Vhost, neighbours []*v1alpha1.QueuePolicy) argumentGuard {
	guard := argumentGuard{
		object: p, want: want, vhost: v,
		userOverflow:      specifies(p, keyOverflow) || want.Policy.Definition[keyStrategy] == atLeastOnce,
		userDeliveryLimit: specifies(p, keyDeliveryLimit),
		exchangeInUse:     want.collects() && routesOtherKeys(want.DeadLetter, v),
	}

	addedBy := map[string]bool{want.Policy.Name: true}
	for _, neighbour := range neighbours {
		if !specifies(neighbour, keyOverflow) {
			addedBy[neighbour.BrokerPolicyName()] = true
		}
	}
	for _, policy := range v.Policies {
		overflow := policy.Definition[keyOverflow]
		if overflow != nil && overflow != dropHead && !addedBy[rootName(policy.Name)] {
			guard.rejecting = append(guard.rejecting, policy)
		}
	}
	return guard
}

// collects reports whether the policy dead-letters through a collector.
func (r Rendered) collects() bool { return r.DeadLetter != nil && r.DeadLetter.Collector != nil }

func routesOtherKeys(dead *DeadLetter, v *topology.Vhost) bool {
	exchange := topology.FindExchange(v.Exchanges, dead.Exchange.Name)
	if exchange == nil {
		return false
	}
	if _, hasAlternate := topology.AlternateOf(*exchange, *v); hasAlternate || !routesByKey(exchange) {
		return true
	}

	return slices.ContainsFunc(v.Bindings, func(binding broker.Binding) bool {
		if binding.Source != exchange.Name {
			return false
		}
		collected := topology.FindExchange(v.Exchanges, CollectorName(exchange.Name, binding.Destination)) != nil
		toDeadLetterQueue := collected || binding.Destination == dead.Queue.Name
		return !toDeadLetterQueue || binding.RoutingKey != binding.Destination
	})
}

// definitionFor returns the definition that a queue gets in place of that of a policy.
func (g argumentGuard) definitionFor(queue *broker.Queue, definition map[string]any) map[string]any {
	adjusted := maps.Clone(definition)

	if definition[keyOverflow] == rejectPublish && g.keepsOwnLimit(queue) {
		// With drop-head, the policy's limits would drop messages that the queue's own limit keeps.
		delete(adjusted, "max-length")
		delete(adjusted, "max-length-bytes")
		adjusted[keyOverflow] = dropHead
	}

	if g.keepsOwnDeliveries(queue, definition) {
		delete(adjusted, keyDeliveryLimit)
	}

	if g.want.collects() && keepsRoutingKeys(queue) {
		key := g.want.DeadLetter.Binding.RoutingKey
		switch {
		case g.needsRoutingKey(queue):
			adjusted[keyRoutingKey] = key
		case definition[keyRoutingKey] == key:
			delete(adjusted, keyRoutingKey)
		}
	}
	return adjusted
}

// operatorDefinitionFor is definitionFor for the operator policy. Its hard limits apply to every queue.
func (g argumentGuard) operatorDefinitionFor(queue *broker.Queue, definition map[string]any) map[string]any {
	adjusted := maps.Clone(definition)
	if definition[keyOverflow] == rejectPublish && g.keepsOwnLimit(queue) {
		// Removing the key would not do: a classic queue keeps its last overflow until its process restarts.
		adjusted[keyOverflow] = dropHead
	}
	return adjusted
}

// keepsOwnLimit reports whether a queue is exempt from the overflow that Warren adds to length limits.
func (g argumentGuard) keepsOwnLimit(queue *broker.Queue) bool {
	if g.userOverflow || !dropsAtOwnLimit(queue) {
		return false
	}

	added := g.want.Policy.Definition[keyOverflow] != nil || g.want.operator()[keyOverflow] != nil
	// While a rollout removes the limits, the previous policy still has the added key.
	if !added && !slices.Contains(queue.Exempt, keyOverflow) {
		return false
	}

	dropsAtHardLimit := belowOwnLimits(queue, g.want.operator())
	if dropsAtHardLimit && !g.object.Spec.AcceptDataLoss {
		return false
	}
	return !g.rejectsAnyway(queue)
}

// rejectsAnyway reports whether a user's policy may make the queue reject messages, so that drop-head would be a change.
func (g argumentGuard) rejectsAnyway(queue *broker.Queue) bool {
	return slices.ContainsFunc(g.rejecting, func(policy broker.Policy) bool {
		matches, known := topology.NewMatcher(policy.Pattern).Match(queue.Name)
		return (matches || !known) && topology.TakesPart(policy, g.vhost.Capabilities, queue)
	})
}

// keepsOwnDeliveries reports whether a queue is exempt from the delivery limit that Warren adds to a dead-letter queue.
func (g argumentGuard) keepsOwnDeliveries(queue *broker.Queue, definition map[string]any) bool {
	added := returnsToDeadLetters(&g.object.Spec) && !g.userDeliveryLimit
	if !added || definition[keyDeliveryLimit] != int64(usualDeliveryLimit) {
		return false
	}

	// Warren cannot vouch for another exchange: it may drop what exceeds the limit.
	deadLettersElsewhere := ownArgument(queue, keyExchange) != nil && !g.needsRoutingKey(queue)
	return deadLettersElsewhere || lowersDeliveryLimit(queue, definition)
}

// needsRoutingKey reports whether a queue names deadLetter.exchange itself, and would lose its dead letters there without Warren's key.
func (g argumentGuard) needsRoutingKey(queue *broker.Queue) bool {
	if !g.want.collects() || !keepsRoutingKeys(queue) || ownArgument(queue, keyExchange) != g.want.DeadLetter.Exchange.Name {
		return false
	}

	// Warren does not know the routing keys of the messages, so it never takes away a key that delivers them.
	hasKey := definitionOn(queue, g.vhost)[keyRoutingKey] == g.want.DeadLetter.Binding.RoutingKey
	return hasKey || !g.exchangeInUse
}
