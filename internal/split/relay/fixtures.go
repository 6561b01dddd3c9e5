package relay

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
)

// fixtures are exchanges, queues and bindings that Warren keeps on a site for one purpose. Their names end with the same suffix.
type fixtures struct {
	suffix, why string
	exchanges   map[string]broker.Exchange
	queues      map[string]broker.Queue
	bindings    map[string]broker.Binding
}

func newFixtures(suffix, why string) *fixtures {
	return &fixtures{suffix: suffix, why: why, exchanges: map[string]broker.Exchange{}, queues: map[string]broker.Queue{},
		bindings: map[string]broker.Binding{}}
}

// fixtureName names a fixture after what it serves.
func (v *vhost) fixtureName(suffix string, parts ...string) string {
	return v.policyName(digest(8, parts...)) + suffix
}

func (v *vhost) isFixture(name, suffix string) bool {
	return strings.HasPrefix(name, v.owner) && strings.HasSuffix(name, suffix)
}

// bind adds a binding.
func (f *fixtures) bind(b broker.Binding) { f.bindings[bindingID(b)] = b }

// install returns the writes after which a site has these fixtures and no others of their kind. Queues are bound before exchanges, so
// that no message enters a path before it is complete.
func (v *vhost) install(s *site, f *fixtures) (out []broker.Action) {
	add := func(a broker.Action) { a.Why = f.why; out = append(out, a) }
	missing := maps.Clone(f.bindings)
	for _, b := range s.Bindings {
		if !v.isFixture(b.Source, f.suffix) && !(strings.HasPrefix(b.Source, v.owner) && v.isFixture(b.Destination, f.suffix)) {
			continue
		}
		_, wanted := f.bindings[bindingID(b)]
		if delete(missing, bindingID(b)); !wanted && !v.leavesWithItsExchange(b, f) {
			add(broker.Action{Verb: broker.Unbind, Binding: b})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f.exchanges)) {
		if s.exchanges[name] == nil {
			add(broker.Action{Verb: broker.DeclareExchange, Exchange: f.exchanges[name]})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f.queues)) {
		if s.queues[name] == nil {
			add(broker.Action{Verb: broker.DeclareQueue, Queue: f.queues[name]})
		}
	}
	for _, a := range slices.Concat(s.bindAll(missing), v.uninstall(s, f)) {
		add(a)
	}
	return out
}

func (v *vhost) leavesWithItsExchange(b broker.Binding, f *fixtures) bool {
	return slices.ContainsFunc([]string{b.Source, b.Destination}, func(name string) bool {
		_, kept := f.exchanges[name]
		return !kept && v.isFixture(name, f.suffix) && (name == b.Source || b.ToExchange)
	})
}

// bindAll returns the writes of these bindings. Those of exclusive queues take one request together.
func (s *site) bindAll(bindings map[string]broker.Binding) []broker.Action {
	var toQueues, toExchanges []broker.Action
	exclusive := broker.Action{Verb: broker.BindExclusive}
	for _, id := range slices.Sorted(maps.Keys(bindings)) {
		switch b := bindings[id]; {
		case b.ToExchange:
			toExchanges = append(toExchanges, broker.Action{Verb: broker.Bind, Binding: b})
		case s.queues[b.Destination] != nil && s.queues[b.Destination].Exclusive:
			exclusive.Binding, exclusive.Bindings = b, append(exclusive.Bindings, b)
		default:
			toQueues = append(toQueues, broker.Action{Verb: broker.Bind, Binding: b})
		}
	}
	if exclusive.Bindings != nil {
		toQueues = append(toQueues, exclusive)
	}
	return append(toQueues, toExchanges...)
}

// uninstall returns the deletions of the fixtures that are no longer wanted. A queue stays until it is empty and unused.
func (v *vhost) uninstall(s *site, f *fixtures) (out []broker.Action) {
	for _, e := range s.Exchanges {
		if _, wanted := f.exchanges[e.Name]; !wanted && v.isFixture(e.Name, f.suffix) {
			out = append(out, broker.Action{Verb: broker.DropExchange, Exchange: e})
		}
	}
	for i := range s.Queues {
		q := &s.Queues[i]
		if _, wanted := f.queues[q.Name]; !wanted && v.isFixture(q.Name, f.suffix) {
			if v.wait("queue %s on %s to be empty and unused", v.named(q.Name), s.Cluster.Name); vacant(q) {
				out = append(out, broker.Action{Verb: broker.DeleteQueue, Queue: *q})
			}
		}
	}
	return out
}

// actAll adds writes to a cluster.
func (v *vhost) actAll(s *site, all []broker.Action) {
	for _, a := range all {
		v.act(s, a)
	}
}
