package policy

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// routingKeyFor returns the key without which a queue would lose its dead letters at its own exchange; "" if it needs none.
func (g argumentGuard) routingKeyFor(queue *broker.Queue) string {
	exempt := slices.Contains(queue.Exempt, keyRoutingKey)
	if !keepsRoutingKeys(queue) || (g.want.DeadLetter == nil && !exempt) {
		return ""
	}

	exchange, _ := ownArgument(queue, keyExchange).(string)
	current, _ := definitionOn(queue, g.vhost)[keyRoutingKey].(string)

	if g.want.collects() && exchange == g.want.DeadLetter.Exchange.Name {
		// The exchange was made for the dead-letter queue, which is bound by its name.
		if key := g.want.DeadLetter.Binding.RoutingKey; !g.exchangeInUse || g.delivers(exchange, current) {
			return key
		}
	}

	// Warren does not know the routing keys of the messages, so it never takes away a key that delivers them.
	if g.delivers(exchange, current) {
		return current
	}
	return ""
}

// delivers reports whether an exchange has a binding for exactly this key. It may have one if the bindings were not read.
func (g argumentGuard) delivers(exchange, key string) bool {
	if key == "" {
		return false
	}
	if g.vhost.Exchanges == nil {
		return true
	}

	found := topology.FindExchange(g.vhost.Exchanges, exchange)
	return found != nil && routesByKey(found) && slices.ContainsFunc(g.vhost.Bindings, func(binding broker.Binding) bool {
		return binding.Source == exchange && binding.RoutingKey == key
	})
}

// collects reports whether the policy dead-letters through a collector.
func (r Rendered) collects() bool { return r.DeadLetter != nil && r.DeadLetter.Collector != nil }

// routesOtherKeys reports whether deadLetter.exchange routes more than the names of dead-letter queues.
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
