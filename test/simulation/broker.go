package simulation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Broker is the topology of one vhost, with RabbitMQ's rules for changing it.
type Broker struct {
	Exchanges []broker.Exchange
	Queues    []broker.Queue
	Bindings  []broker.Binding
}

func (b *Broker) clone() *Broker {
	return &Broker{slices.Clone(b.Exchanges), slices.Clone(b.Queues), slices.Clone(b.Bindings)}
}

func (b *Broker) exchange(name string) *broker.Exchange {
	if at := slices.IndexFunc(b.Exchanges, func(e broker.Exchange) bool { return e.Name == name }); at >= 0 {
		return &b.Exchanges[at]
	}
	return nil
}

func (b *Broker) queue(name string) *broker.Queue {
	if at := slices.IndexFunc(b.Queues, func(q broker.Queue) bool { return q.Name == name }); at >= 0 {
		return &b.Queues[at]
	}
	return nil
}

// Conflicts reports whether the broker has the object of a declaration with other arguments.
func (b *Broker) Conflicts(e Event) bool {
	q, x := b.queue(e.Name), b.exchange(e.Name)
	return (e.Verb == DeclareQueue && q != nil && describeQueue(*q) != describeQueue(e.Queue())) ||
		(e.Verb == DeclareExchange && x != nil && describeExchange(*x) != describeExchange(e.Exchange()))
}

// Do performs the event of an application. A binding without both ends is ignored.
func (b *Broker) Do(e Event) {
	if e.Verb == DeleteQueue || e.Verb == DeleteExchange || b.Conflicts(e) {
		b.remove(e.Name)
	}
	switch {
	case e.Verb == DeclareExchange && b.exchange(e.Name) == nil:
		b.Exchanges = append(b.Exchanges, e.Exchange())
	case e.Verb == DeclareQueue && b.queue(e.Name) == nil:
		b.Queues = append(b.Queues, e.Queue())
	case e.Verb == Bind:
		b.bind(e.Binding())
	case e.Verb == Unbind:
		b.unbind(same(e.Binding()))
	}
}

func same(a broker.Binding) func(broker.Binding) bool {
	return func(b broker.Binding) bool {
		return a.Source == b.Source && a.Destination == b.Destination && a.RoutingKey == b.RoutingKey
	}
}

func (b *Broker) bind(one broker.Binding) bool {
	ends := b.exchange(one.Source) != nil && (b.exchange(one.Destination) != nil || b.queue(one.Destination) != nil)
	if ends && !slices.ContainsFunc(b.Bindings, same(one)) {
		b.Bindings = append(b.Bindings, one)
	}
	return ends
}

// remove deletes a queue or an exchange, with its bindings.
func (b *Broker) remove(name string) {
	b.Queues = slices.DeleteFunc(b.Queues, func(q broker.Queue) bool { return q.Name == name })
	b.Exchanges = slices.DeleteFunc(b.Exchanges, func(e broker.Exchange) bool { return e.Name == name })
	b.unbind(func(one broker.Binding) bool { return one.Source == name || one.Destination == name })
}

// unbind deletes bindings, and each auto-delete exchange that loses its last one.
func (b *Broker) unbind(gone func(broker.Binding) bool) {
	var sources []string
	b.Bindings = slices.DeleteFunc(b.Bindings, func(one broker.Binding) bool {
		if gone(one) {
			sources = append(sources, one.Source)
		}
		return gone(one)
	})
	for _, name := range sources {
		used := slices.ContainsFunc(b.Bindings, func(one broker.Binding) bool { return one.Source == name })
		if e := b.exchange(name); e != nil && e.AutoDelete && !used {
			b.remove(name)
		}
	}
}

// Route returns the queues that a message reaches, sorted. No key has a wildcard.
func (b *Broker) Route(exchange, key string) (queues []string) {
	if exchange == "" && b.queue(key) != nil {
		return []string{key}
	}
	e := b.exchange(exchange)
	for _, one := range b.Bindings {
		switch {
		case one.Source != exchange || (e.Type != "fanout" && one.RoutingKey != key):
		case one.ToExchange:
			queues = append(queues, b.Route(one.Destination, key)...)
		default:
			queues = append(queues, one.Destination)
		}
	}
	slices.Sort(queues)
	return slices.Compact(queues)
}

// Address is where a message is published to.
type Address struct{ Exchange, Key string }

// Addresses are all that reach a queue, or might.
func (b *Broker) Addresses() (all []Address) {
	for _, e := range b.Exchanges {
		for _, key := range Keys {
			all = append(all, Address{e.Name, key})
		}
	}
	for _, q := range b.Queues {
		all = append(all, Address{Key: q.Name})
	}
	return all
}

func describeQueue(q broker.Queue) string {
	return fmt.Sprint("queue ", q.Name, " durable=", q.Durable, " max-length=", q.Arguments["x-max-length"])
}

func describeExchange(e broker.Exchange) string {
	return fmt.Sprint("exchange ", e.Name, " ", e.Type, " durable=", e.Durable, " auto-delete=", e.AutoDelete)
}

func describeBinding(b broker.Binding) string {
	return "binding " + b.Source + " " + b.Destination + " " + b.RoutingKey
}

// objects describes what applications have declared, with the names that each depends on. It leaves out the subscribers of other
// clusters than this one; "" keeps all.
func (b *Broker) objects(cluster string) map[string][]string {
	out := map[string][]string{}
	own := func(name string) bool {
		return !split.Internal(name) && name != "" && !strings.HasPrefix(name, "amq.") && local(name, cluster)
	}
	for _, e := range b.Exchanges {
		if own(e.Name) {
			out[describeExchange(e)] = []string{e.Name}
		}
	}
	for _, q := range b.Queues {
		if own(q.Name) {
			out[describeQueue(q)] = []string{q.Name}
		}
	}
	for _, one := range b.Bindings {
		if own(one.Source) && own(one.Destination) {
			out[describeBinding(one)] = []string{one.Source, one.Destination}
		}
	}
	return out
}

// local reports whether a cluster has a queue or an exchange of the untouched broker. The cluster "" has all.
func local(name, cluster string) bool {
	return cluster == "" || !subscriber(name) || name == "subscriber."+cluster
}

// difference returns the objects that only one side has.
func difference(a, b map[string][]string) map[string][]string {
	out := map[string][]string{}
	for _, sides := range [][2]map[string][]string{{a, b}, {b, a}} {
		for object, names := range sides[0] {
			if sides[1][object] == nil {
				out[object] = names
			}
		}
	}
	return out
}

// Compare returns an error if a cluster lacks something of the untouched broker, or has more. The cluster "" is another untouched broker.
func (b *Broker) Compare(cluster string, has *Broker) error {
	want := b.objects(cluster)
	var wrong []string
	for object := range difference(want, has.objects(cluster)) {
		if want[object] != nil {
			wrong = append(wrong, "lacks "+object)
		} else {
			wrong = append(wrong, "has "+object)
		}
	}
	if slices.Sort(wrong); len(wrong) > 0 {
		return fmt.Errorf("cluster %q %s", cluster, strings.Join(wrong, ", and "))
	}
	return nil
}

// Reached returns the queues of the untouched broker that a message has to reach when it is published on a cluster.
func (b *Broker) Reached(cluster string, to Address) []string {
	return slices.DeleteFunc(b.Route(to.Exchange, to.Key), func(queue string) bool { return !local(queue, cluster) })
}
