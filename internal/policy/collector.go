package policy

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A collector is the fanout exchange through which a policy reaches its dead-letter queue without a routing key. RabbitMQ would combine
// a policy's routing key with a queue's own x-dead-letter-exchange, where it matches no binding.

const (
	// longestName is the limit of an exchange name in bytes.
	longestName = 255
	// collectorKey marks the bindings of a collector that Warren manages. A fanout exchange ignores it.
	collectorKey = "warren"
)

// CollectorName is the name of the collector between a dead-letter exchange and its queue.
func CollectorName(exchange, queue string) string {
	name := exchange + ".to." + queue
	reserved := strings.HasPrefix(name, "amq.")
	if reserved || len(name) > longestName {
		return "dead-letters.to." + shortHash(name)
	}
	return name
}

// hashDigits is the length of a shortHash.
const hashDigits = 12

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])[:hashDigits]
}

func usesCollector(dead *v1alpha1.DeadLetterSpec) bool {
	return dead != nil && dead.Queue != "" && dead.RoutingKey == ""
}

// planCollector plans the collector and its bindings.
func (d deadPlanner) planCollector() {
	collector := *d.want.DeadLetter.Collector
	present := d.router.Exchange(collector.Name)
	if present != nil && present.Type != "fanout" {
		d.plan.refuse(v1alpha1.ReasonDeadLetterUnusable, "Warren needs a fanout exchange named %q, but it exists with the type %s: "+
			"set deadLetter.routingKey, or choose another exchange or queue", collector.Name, present.Type)
		return
	}
	if present == nil {
		d.plan.Actions = append(d.plan.Actions, broker.Action{Verb: broker.DeclareExchange, Exchange: collector, Absent: true,
			Why: "dead-lettered messages must reach their queue with any routing key"})
	}

	wanted := d.wantedCollectorBindings()
	existing := collectorBindings(d.v, collector.Name)
	for _, binding := range missingFrom(existing, wanted) {
		d.plan.Actions = append(d.plan.Actions, broker.Action{Verb: broker.Bind, Binding: binding, Absent: true,
			Why: "the dead-letter exchange routes to this destination"})
	}
	for _, binding := range missingFrom(wanted, existing) {
		d.plan.Actions = append(d.plan.Actions, broker.Action{Verb: broker.Unbind, Binding: binding,
			Why: "the dead-letter exchange no longer routes to this destination"})
	}

	d.checkRoutingKeyUnused(wanted)
}

// wantedCollectorBindings lead wherever deadLetter.exchange routes the name of the dead-letter queue, so that the user's own
// bindings, such as that of an audit queue, receive the messages too.
func (d deadPlanner) wantedCollectorBindings() []broker.Binding {
	dead := d.want.DeadLetter
	var wanted []broker.Binding
	add := func(destination string, toExchange bool) {
		binding := broker.Binding{VHost: dead.Collector.VHost, Source: dead.Collector.Name, RoutingKey: collectorKey,
			Destination: destination, ToExchange: toExchange}
		wanted = append(wanted, missingFrom(wanted, []broker.Binding{binding})...)
	}
	add(dead.Queue.Name, false)

	exchange := d.router.Exchange(dead.Exchange.Name)
	if exchange == nil {
		return wanted
	}
	if !routesByKey(exchange) {
		add(exchange.Name, true)
		return wanted
	}

	for _, binding := range d.v.Bindings {
		if binding.Source == exchange.Name && topology.Surely(exchange.Type, binding, d.key) {
			add(binding.Destination, binding.ToExchange)
		}
	}
	return wanted
}

func routesByKey(e *broker.Exchange) bool { return e.Type == "direct" || e.Type == "topic" }

// checkRoutingKeyUnused blocks the removal of the routing key from the broker's policy while a later hop depends on that key.
func (d deadPlanner) checkRoutingKeyUnused(bindings []broker.Binding) {
	stored := topology.Find(d.v.Policies, d.want.Policy.Name)
	if stored == nil || stored.Definition[keyRoutingKey] != *d.key {
		return
	}

	for _, exchange := range d.laterHops(bindings) {
		withKey, _ := d.router.Routes(exchange, d.key)
		withAnyKey, _ := d.router.Routes(exchange, nil)
		if exchange != "" && len(withKey) > len(withAnyKey) {
			d.plan.refuse(v1alpha1.ReasonDeadLetterUnusable, "dead-lettered messages would keep their own routing key, but exchange %q routes them on by "+
				"the key %q: set deadLetter.routingKey to that key, or remove that binding", exchange, *d.key)
			return
		}
	}
}

// laterHops are the exchanges that a dead-lettered message passes after the collector, with the same routing key.
func (d deadPlanner) laterHops(bindings []broker.Binding) []string {
	var exchanges []string
	for _, binding := range bindings {
		if binding.ToExchange {
			exchanges = append(exchanges, binding.Destination)
		}
	}

	reached, _ := d.router.Routes(d.want.DeadLetter.Exchange.Name, d.key)
	for _, name := range reached {
		queue := findQueue(d.v.Queues, name)
		if queue == nil {
			continue
		}
		settings := broker.WithArguments(queue.Type, queue.Arguments, definitionOn(queue, &d.v))
		if exchange, deadLetters := settings[keyExchange].(string); deadLetters && settings[keyRoutingKey] == nil {
			exchanges = append(exchanges, exchange)
		}
	}
	return exchanges
}

func findQueue(queues []broker.Queue, name string) *broker.Queue {
	for i := range queues {
		if queues[i].Name == name {
			return &queues[i]
		}
	}
	return nil
}

// collectorBindings are the bindings of a collector that Warren manages.
func collectorBindings(v topology.Vhost, collector string) []broker.Binding {
	var bindings []broker.Binding
	for _, binding := range v.Bindings {
		if binding.Source == collector && binding.RoutingKey == collectorKey {
			bindings = append(bindings, binding)
		}
	}
	return bindings
}

// missingFrom returns the candidates that are not in the list.
func missingFrom(list, candidates []broker.Binding) []broker.Binding {
	return slices.DeleteFunc(slices.Clone(candidates), func(candidate broker.Binding) bool {
		return slices.ContainsFunc(list, func(listed broker.Binding) bool { return sameBinding(listed, candidate) })
	})
}

// collectorUser names a policy, queue or binding that still needs a collector; "" if there is none.
func (d *leaver) collectorUser(collector string) string {
	for _, sender := range d.senders {
		if sender.exchange == collector {
			return sender.who
		}
	}

	for _, binding := range d.v.Bindings {
		foreign := binding.Source == collector && binding.RoutingKey != collectorKey
		incoming := binding.ToExchange && binding.Destination == collector
		if foreign || incoming {
			return "a binding that Warren did not create"
		}
	}
	return ""
}

// leaveCollector plans the removal of the record's collector. It returns false if the collector is in use, and all else has to stay too.
func (d *leaver) leaveCollector() bool {
	collector := d.router.Exchange(CollectorName(d.o.Exchange, d.o.Queue))
	if collector == nil || !made(collector.Arguments) {
		return true
	}
	if user := d.collectorUser(collector.Name); user != "" {
		d.keep("the dead-letter queue %q is kept with its exchanges, because %s uses exchange %q", d.o.Queue, user, collector.Name)
		return false
	}

	const why = "no policy dead-letters to it any longer"
	bindings := collectorBindings(d.v, collector.Name)
	for _, binding := range bindings {
		d.out.Actions = append(d.out.Actions, broker.Action{Verb: broker.Unbind, Binding: binding, Why: why})
	}
	d.out.Actions = append(d.out.Actions, broker.Action{Verb: broker.DeleteExchange, Exchange: *collector, Why: why})

	// The queue and the exchange are judged by the bindings that remain.
	d.v.Bindings = missingFrom(bindings, d.v.Bindings)
	return true
}
