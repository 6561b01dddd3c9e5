package subscribers

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// fixtures are the durable exchanges, queues and bindings that Warren keeps on a site for one purpose. Their names have the same suffix.
type fixtures struct {
	site        *snapshot.Site
	suffix, why string
	exchanges   map[string]broker.Exchange
	queues      map[string]broker.Queue
	bindings    map[string]broker.Binding
}

func newFixtures(s *snapshot.Site, suffix, why string) *fixtures {
	return &fixtures{site: s, suffix: suffix, why: why,
		exchanges: map[string]broker.Exchange{}, queues: map[string]broker.Queue{}, bindings: map[string]broker.Binding{}}
}

func (f *fixtures) name(serves ...string) string {
	return f.site.Parent.Names.Fixture(f.suffix, serves...)
}

func (f *fixtures) ofThisKind(name string) bool { return f.site.Parent.Names.IsFixture(name, f.suffix) }

func (f *fixtures) addExchange(e broker.Exchange) {
	e.VHost = f.site.Parent.Name
	e.Durable = true
	f.exchanges[e.Name] = e
}

func (f *fixtures) addQueue(name string, arguments map[string]any) {
	f.queues[name] = broker.Queue{VHost: f.site.Parent.Name, Name: name, Type: broker.Classic, Durable: true, Arguments: arguments}
}

func (f *fixtures) addBinding(b broker.Binding) {
	b.VHost = f.site.Parent.Name
	f.bindings[record.BindingID(b)] = b
}

// actions returns the writes after which the site has these fixtures, and no others of their kind.
func (f *fixtures) actions() []broker.Action {
	existing := f.existingBindings()
	all := slices.Concat(f.unbindings(existing), f.declarations(), f.newBindings(existing), f.deletions())
	for i := range all {
		all[i].Why = f.why
	}
	return all
}

func (f *fixtures) existingBindings() (existing []broker.Binding) {
	for _, b := range f.site.Bindings {
		if f.site.Parent.Names.Owns(b.Source) && (f.ofThisKind(b.Source) || f.ofThisKind(b.Destination)) {
			existing = append(existing, b)
		}
	}
	return existing
}

func (f *fixtures) unbindings(existing []broker.Binding) (actions []broker.Action) {
	for _, b := range existing {
		_, wanted := f.bindings[record.BindingID(b)]
		goesWithExchange := f.unwantedExchange(b.Source) || (b.ToExchange && f.unwantedExchange(b.Destination))
		if !wanted && !goesWithExchange {
			actions = append(actions, broker.Action{Verb: broker.Unbind, Binding: b})
		}
	}
	return actions
}

func (f *fixtures) declarations() (actions []broker.Action) {
	for _, name := range slices.Sorted(maps.Keys(f.exchanges)) {
		if f.site.Exchange(name) == nil {
			actions = append(actions, broker.Action{Verb: broker.DeclareExchange, Exchange: f.exchanges[name]})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f.queues)) {
		if f.site.Queue(name) == nil {
			actions = append(actions, broker.Action{Verb: broker.DeclareQueue, Queue: f.queues[name]})
		}
	}
	return actions
}

// newBindings binds queues before exchanges, so that no message enters a path before it is complete.
func (f *fixtures) newBindings(existing []broker.Binding) []broker.Action {
	missing := maps.Clone(f.bindings)
	for _, b := range existing {
		delete(missing, record.BindingID(b))
	}

	var toQueues, toExchanges []broker.Action
	var exclusive []broker.Binding
	for _, id := range slices.Sorted(maps.Keys(missing)) {
		b := missing[id]
		queue := f.site.Queue(b.Destination)
		switch {
		case b.ToExchange:
			toExchanges = append(toExchanges, broker.Action{Verb: broker.Bind, Binding: b})
		case queue != nil && queue.Exclusive:
			exclusive = append(exclusive, b)
		default:
			toQueues = append(toQueues, broker.Action{Verb: broker.Bind, Binding: b})
		}
	}

	// The bindings of exclusive queues take one request together. The last one names it.
	if len(exclusive) > 0 {
		toQueues = append(toQueues, broker.Action{Verb: broker.BindExclusive, Binding: exclusive[len(exclusive)-1], Bindings: exclusive})
	}
	return append(toQueues, toExchanges...)
}

// deletions leaves a queue until it is empty and unused.
func (f *fixtures) deletions() (actions []broker.Action) {
	for _, e := range f.site.Exchanges {
		if f.unwantedExchange(e.Name) {
			actions = append(actions, broker.Action{Verb: broker.DropExchange, Exchange: e})
		}
	}
	for _, q := range f.unwantedQueues() {
		if snapshot.Vacant(q) {
			actions = append(actions, broker.Action{Verb: broker.DeleteQueue, Queue: *q})
		}
	}
	return actions
}

func (f *fixtures) unwantedExchange(name string) bool {
	_, wanted := f.exchanges[name]
	return !wanted && f.ofThisKind(name)
}

func (f *fixtures) unwantedQueues() (unwanted []*broker.Queue) {
	for i := range f.site.Queues {
		q := &f.site.Queues[i]
		if _, wanted := f.queues[q.Name]; !wanted && f.ofThisKind(q.Name) {
			unwanted = append(unwanted, q)
		}
	}
	return unwanted
}
