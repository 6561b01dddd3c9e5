// Package simulation generates what applications, nodes and operators do to a split, and compares the outcome with one untouched broker.
// Its own test runs the sequences against a model, and test/migration runs them against real brokers.
package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Source is the name of the cluster that is split.
const Source = "old"

// Clusters are the source and the targets. Each target is the home of the class with its name, whose queues begin with that name.
var Clusters = []string{Source, "a", "b"}

// Verb is what happens in an event.
type Verb string

// The verbs of applications. Declare deletes an object first if it exists with other arguments.
const (
	DeclareExchange Verb = "declares exchange"
	DeleteExchange  Verb = "deletes exchange"
	DeclareQueue    Verb = "declares queue"
	DeleteQueue     Verb = "deletes queue"
	Bind            Verb = "binds"
	Unbind          Verb = "unbinds"
	// Connect and Disconnect concern a publisher on the source that sends nothing.
	Connect    Verb = "connects"
	Disconnect Verb = "disconnects"
)

// The verbs of the operator and of the infrastructure.
const (
	Poll Verb = "is polled"
	// Read begins a reconcile whose writes follow at the next poll, and Kill ends the operator after some writes.
	Read Verb = "is read"
	Kill Verb = "loses the operator"
	// NodeDown and Unreadable last until the split settles.
	NodeDown   Verb = "loses a node"
	Restart    Verb = "restarts"
	Unreadable Verb = "is unreadable"
	CutOver    Verb = "gets its class"
	RollBack   Verb = "returns its class"
	// Retire moves all classes and ends sourceRetention. Remove takes the retired source away for good.
	Retire Verb = "retires"
	Remove Verb = "is removed"
	// LoseVolume has a node rejoin without its classic queues. Only the model has it.
	LoseVolume Verb = "loses a volume"
	// Deploy gives the queue To its consumers. Only the model has it.
	Deploy Verb = "deploys the consumers of"
	// Rearrange edits the classes. Only the model has it.
	Rearrange Verb = "gets another layout"
)

// Event is one step of a sequence. The name of an object tells whether it is transient, auto-delete or a subscriber's queue.
type Event struct {
	Cluster string
	Verb    Verb
	// Name is the object, or the source of a binding that leads To a queue or an exchange.
	Name, To, Key string
	// Variant selects the arguments of a declaration, a node, or a number of writes.
	Variant int
}

func (e Event) String() string {
	return strings.Join(strings.Fields(fmt.Sprintf("%s %s %s %s %s (%d)", e.Cluster, e.Verb, e.Name, e.To, e.Key, e.Variant)), " ")
}

// Exchange returns the exchange that the event declares.
func (e Event) Exchange() broker.Exchange {
	return broker.Exchange{Name: e.Name, Type: types[e.Variant%3],
		Durable: !strings.Contains(e.Name, "transient"), AutoDelete: autoDelete(e.Name)}
}

// Queue returns the queue that the event declares.
func (e Event) Queue() broker.Queue {
	q := broker.Queue{Name: e.Name, Type: broker.Classic, Durable: !strings.Contains(e.Name, "transient"), AutoDelete: subscriber(e.Name)}
	if e.Variant%3 > 0 {
		q.Arguments = map[string]any{"x-max-length": int64(1000 + e.Variant%3)}
	}
	return q
}

// Binding returns the binding that the event adds or removes.
func (e Event) Binding() broker.Binding {
	return broker.Binding{Source: e.Name, Destination: e.To, ToExchange: slices.Contains(exchanges, e.To), RoutingKey: e.Key}
}

var (
	types     = []string{"direct", "fanout", "topic"}
	exchanges = []string{"x.durable.0", "x.durable.1", "x.transient", "x.auto", "x.auto.transient"}
	queues    = []string{"a.durable.0", "a.durable.1", "b.durable", "b.transient"}
	// Keys are all routing keys.
	Keys = []string{"one", "two"}
)

// Stays is a queue without a class, whose home is the source.
const Stays = "old.durable"

// subscriber reports whether a queue is an auto-delete queue, which exists only on the cluster of its application.
func subscriber(queue string) bool { return strings.HasPrefix(queue, "subscriber.") }

func autoDelete(exchange string) bool { return strings.Contains(exchange, "x.auto") }

// Sequence is a topology on the source, and what happens after its split has been approved.
type Sequence struct{ Topology, Events []Event }

func (s Sequence) String() string {
	var out strings.Builder
	for _, e := range s.Topology {
		fmt.Fprintln(&out, "before the split:", e)
	}
	for _, e := range s.Events {
		fmt.Fprintln(&out, e)
	}
	return out.String()
}

// generator tracks the untouched broker, so that most events have an effect.
type generator struct {
	*rand.Rand
	Broker
	queues  []string
	cluster string
	// reversed: bindings lead from transient and auto-delete exchanges to durable ones.
	reversed bool
}

// events is the least number of events in a sequence.
const events = 30

// SourceVersion is the RabbitMQ version of the source for a seed. The targets run 4.3.
func SourceVersion(seed uint64) string { return []string{"3.10.8", "3.10.8", "4.3.6"}[seed/4%3] }

// Generate returns the sequence of a seed.
func Generate(seed uint64) (s Sequence) {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), queues: queues, cluster: Source, reversed: seed%3 == 0}
	if seed%4 == 3 {
		g.queues = append(slices.Clone(queues), Stays)
	}
	s.Topology = g.do(Event{Verb: DeclareQueue, Name: queues[0]}, Event{Verb: DeclareQueue, Name: queues[2]})
	for range 3 + g.IntN(4) {
		s.Topology = append(s.Topology, g.bind(g.queues)...)
	}
	for len(s.Events) < events {
		if g.IntN(3) == 0 { // applications often do several things in a row
			g.cluster = pick(g, Clusters)
		}
		switch n := g.IntN(10); {
		case n < 6:
			s.Events = append(s.Events, g.application()...)
		case n < 8:
			s.Events = append(s.Events, Event{Cluster: Source, Verb: pick(g, []Verb{Poll, Poll, Poll, Read, Kill}), Variant: g.IntN(5)})
		default:
			s.Events = append(s.Events, g.infrastructure())
		}
	}
	return s
}

func pick[T any](g *generator, all []T) T { return all[g.IntN(len(all))] }

func (g *generator) do(all ...Event) []Event {
	for i := range all {
		if all[i].Cluster = g.cluster; all[i].Name == Stays {
			all[i].Cluster = Source
		}
		g.Do(all[i])
	}
	return all
}

func (g *generator) application() []Event {
	switch n := g.IntN(12); {
	case n < 3:
		return g.bind(g.queues)
	case n < 4:
		return g.bind([]string{"subscriber." + g.cluster})
	case n < 7 && len(g.Bindings) > 0:
		b := pick(g, g.Bindings)
		return g.do(Event{Verb: Unbind, Name: b.Source, To: b.Destination, Key: b.RoutingKey})
	case n < 8:
		return g.do(Event{Verb: DeleteQueue, Name: pick(g, append(slices.Clone(g.queues), "subscriber."+g.cluster))})
	case n < 9:
		return g.do(Event{Verb: DeleteExchange, Name: pick(g, exchanges)})
	case n < 10:
		return g.do(Event{Verb: DeclareExchange, Name: pick(g, exchanges), Variant: g.IntN(3)})
	}
	name := pick(g, g.queues)
	all := []Event{{Verb: DeclareQueue, Name: name, Variant: g.IntN(3)}}
	for _, b := range g.Bindings {
		if b.Destination == name && g.IntN(3) > 0 {
			all = append(all, Event{Verb: Bind, Name: b.Source, To: name, Key: b.RoutingKey})
		}
	}
	return g.do(all...)
}

// bind declares the ends of a binding that are missing, and then the binding. Bindings between exchanges form no cycle.
func (g *generator) bind(to []string) (all []Event) {
	at := g.IntN(len(exchanges))
	b := Event{Verb: Bind, Name: exchanges[at], To: pick(g, to), Key: pick(g, Keys)}
	ends := []Event{{Verb: DeclareExchange, Name: b.Name}, {Verb: DeclareQueue, Name: b.To}}
	if other := g.IntN(3 * len(exchanges)); other < len(exchanges) && other != at {
		b.Name, b.To = exchanges[min(at, other)], exchanges[max(at, other)]
		if g.reversed {
			b.Name, b.To = b.To, b.Name
		}
		ends = []Event{{Verb: DeclareExchange, Name: b.Name}, {Verb: DeclareExchange, Name: b.To}}
	}
	for _, end := range ends {
		if end.Variant = g.IntN(3); g.exchange(end.Name) == nil && g.queue(end.Name) == nil {
			all = append(all, end)
		}
	}
	return g.do(append(all, b)...)
}

func (g *generator) infrastructure() Event {
	verb := pick(g, []Verb{NodeDown, NodeDown, Restart, Restart, Unreadable, Unreadable, CutOver, CutOver, RollBack, Retire, Remove,
		Connect, Disconnect})
	switch verb {
	case CutOver, RollBack:
		return Event{Cluster: pick(g, Clusters[1:]), Verb: verb}
	case Retire, Remove, Connect, Disconnect:
		return Event{Cluster: Source, Verb: verb}
	}
	return Event{Cluster: pick(g, Clusters), Verb: verb, Variant: g.IntN(2)}
}

// Shortest removes events from a sequence for as long as it still fails.
func Shortest(s Sequence, fails func(Sequence) bool) Sequence {
	for shorter := true; shorter; {
		shorter = false
		for _, part := range []*[]Event{&s.Events, &s.Topology} {
			for i := len(*part) - 1; i >= 0; i-- {
				whole := *part
				if *part = slices.Delete(slices.Clone(whole), i, i+1); fails(s) {
					shorter = true
				} else {
					*part = whole
				}
			}
		}
	}
	return s
}
