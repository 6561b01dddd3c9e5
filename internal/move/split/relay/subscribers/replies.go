package subscribers

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/links"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A reply can be faster than the copy of its caller's binding. So an exchange that carries replies has an alternate exchange, its sieve,
// which passes the keys of callers on to all other clusters. A message that any queue has matched is not unroutable, so none arrives twice.
//
//	exchange -> sieve -> gate -> stamp -> outlet -> a queue for each cluster -> link -> landing -> door -> exchange
//
// The stamp is a queue that dead-letters every message at once, which writes its own name and that of the exchange into headers. By those
// the landing finds the exchange again, and the gate stops a reply that has crossed once. A door names its exchange as its alternate
// exchange, so it can exist before that does.

const (
	// A link that is down has up to mostReplies, each for replyTTL milliseconds: callers do not wait for longer.
	mostReplies = int64(10_000)
	replyTTL    = int64(60_000)

	alternateExchange = "alternate-exchange"
)

func sieveName(v *snapshot.VHost, exchange string) string {
	return v.Names.Fixture(snapshot.ReplySuffix, "sieve", exchange)
}

// ForwardReplies maintains the path of replies on each site of a vhost, and the links between them.
func (r *Result) ForwardReplies(v *snapshot.VHost, linker *links.Result, out *effects.List) {
	patterns := r.replies[v].patterns
	for _, s := range v.Sites {
		path := newFixtures(s, snapshot.ReplySuffix, "a reply reaches its caller on any cluster")
		if len(patterns) > 0 && !s.Retired {
			path.addWayOut(patterns)
			path.addWayIn(patterns)
			path.addLinks(linker, out)
		}
		if !s.Readable() {
			continue
		}

		for _, q := range path.unwantedQueues() {
			out.Wait("queue %s on %s to be empty and unused", v.Describe(q.Name), s.Name)
		}
		out.Write(s, path.actions()...)
	}
}

// addWayOut adds the path from the sieves to the outlet.
func (f *fixtures) addWayOut(patterns map[string][]string) {
	gate := f.name("gate")
	sink := f.name("sink")
	stamp := f.name("stamp")
	outlet := f.name("outlet")

	for exchange, keys := range patterns {
		sieve := sieveName(f.site.Parent, exchange)
		f.addExchange(broker.Exchange{Name: sieve, Type: "topic", Internal: true})
		for _, key := range keys {
			f.addBinding(broker.Binding{Source: sieve, Destination: gate, ToExchange: true, RoutingKey: key})
		}
	}

	// A reply with a stamp ends in the sink. Any other is unroutable at the gate, and so reaches the stamp.
	f.addExchange(broker.Exchange{Name: gate, Type: "headers", Internal: true, Arguments: map[string]any{alternateExchange: stamp}})
	f.addExchange(broker.Exchange{Name: sink, Type: "fanout", Internal: true})
	f.addBinding(broker.Binding{Source: gate, Destination: sink, ToExchange: true,
		Arguments: map[string]any{"x-match": "all-with-x", "x-first-death-queue": stamp}})

	f.addExchange(broker.Exchange{Name: stamp, Type: "fanout", Internal: true})
	f.addQueue(stamp, map[string]any{"x-message-ttl": int64(0), "x-dead-letter-exchange": outlet})
	f.addBinding(broker.Binding{Source: stamp, Destination: stamp})
	f.addExchange(broker.Exchange{Name: outlet, Type: "fanout", Internal: true})
}

// addWayIn adds the landing and the doors. Links publish to the landing, so it is not internal.
func (f *fixtures) addWayIn(patterns map[string][]string) {
	landing := f.name("landing")
	f.addExchange(broker.Exchange{Name: landing, Type: "headers"})

	for exchange := range patterns {
		door := f.name("door", exchange)
		f.addExchange(broker.Exchange{Name: door, Type: "fanout", Internal: true, Arguments: map[string]any{alternateExchange: exchange}})
		f.addBinding(broker.Binding{Source: landing, Destination: door, ToExchange: true,
			Arguments: map[string]any{"x-match": "all-with-x", "x-first-death-queue": f.name("stamp"), "x-first-death-exchange": exchange}})
	}
}

// addLinks adds a queue behind the outlet for each other cluster, and maintains its link.
func (f *fixtures) addLinks(linker *links.Result, out *effects.List) {
	v := f.site.Parent
	for _, to := range v.Members() {
		if to == f.site {
			continue
		}

		queue := f.name("queue", to.Key)
		f.addQueue(queue, map[string]any{"x-message-ttl": replyTTL, "x-max-length": mostReplies})
		f.addBinding(broker.Binding{Source: f.name("outlet"), Destination: queue})

		l := snapshot.Link{Name: v.Names.Link(queue, f.site.Key, to.Key), VHost: v.Name, From: f.site.Key, To: to.Key,
			Out: queue, Exchange: f.name("landing")}
		linker.MaintainReplies(v, l, out)
	}
}

// replyPolicies returns the policies that give exchanges their sieves.
func (r *Result) replyPolicies(v *snapshot.VHost) []broker.Policy {
	exchanges := slices.Sorted(maps.Keys(r.replies[v].patterns))
	if len(exchanges) == 0 {
		return nil
	}

	// This one keeps the policies of users off the queues for replies. The policy with a queue's share of the budget outranks it.
	all := []broker.Policy{{VHost: v.Name, Name: v.Names.Fixture(snapshot.ReplySuffix, "queues"),
		Pattern: "^" + v.Names.Owner + ".*" + snapshot.ReplySuffix + "$", ApplyTo: broker.ApplyToQueues, Priority: link.Priority - 1,
		Definition: link.Unlimited(broker.Classic, broker.Capabilities{})}}

	for _, exchange := range exchanges {
		for _, pattern := range topology.ExactPatterns([]string{exchange}) {
			all = append(all, broker.Policy{VHost: v.Name, Name: v.Names.Policy(pattern, exchange), Pattern: pattern,
				ApplyTo: broker.ApplyToExchanges, Priority: link.Priority, Definition: map[string]any{alternateExchange: sieveName(v, exchange)}})
		}
	}
	return all
}
