package relay

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/split"
)

// Exclusive and auto-delete queues come and go too fast for relays. On their cluster, the exchange gets a helper: an exchange of the same
// type that federation feeds from the original on every other cluster. The original stays as it is, so relays get no duplicates.
//
// The management API cannot unbind an exclusive queue. So the copies of a subscriber's bindings lead from helpers to its tap, an auto-delete
// fanout exchange that is bound to the queue once.

const (
	helperSuffix, tapSuffix = "-helper", "-tap"
	// MostHelpers is how many helpers one vhost of a cluster can have. Each has a connection to every other cluster.
	MostHelpers = 500
	// subscribesWithin is how long the bindings of a subscriber may stay uncopied before that is reported.
	subscribesWithin = time.Minute
)

// subscription is a binding of a queue that comes and goes with its application.
type subscription struct {
	broker.Binding
	exchange *broker.Exchange
}

// subscriptions returns those of a site. A queue with x-expires counts too.
func (s *site) subscriptions() (out []subscription) {
	for _, b := range s.Bindings {
		q, e := s.queues[b.Destination], s.exchanges[b.Source]
		if b.ToExchange || q == nil || e == nil || split.Internal(q.Name) || split.Internal(e.Name) ||
			strings.HasPrefix(e.Name, "amq.rabbitmq.") { // events, logs and traces are those of one cluster
			continue
		}
		if definitions.Nature(q) != "" || q.Arguments["x-expires"] != nil {
			out = append(out, subscription{b, e})
		}
	}
	return out
}

// helperName differs between clusters, so federation tells apart clusters that have the same name.
func (v *vhost) helperName(s *site, e *broker.Exchange) string {
	return v.fixtureName(helperSuffix, s.Key, e.Name, e.Type)
}

// findHelpers decides which helpers and taps a site has. A helper stays as long as its exchange, so later subscribers wait for no link.
func (v *vhost) findHelpers(s *site) {
	s.helpers, s.taps = map[string]*broker.Exchange{}, newFixtures(tapSuffix, "a subscriber gets the messages of all clusters")
	if v.leaving || s.retired {
		return
	}
	for _, e := range s.exchanges {
		if name := v.helperName(s, e); s.Federation && (s.exchanges[name] != nil || v.expects(s, e)) {
			s.helpers[name] = e
		}
	}
	for _, sub := range s.subscriptions() {
		helper := v.helperName(s, sub.exchange)
		switch why := s.unfederable(sub); {
		case v.entries[queueID(sub.Destination)] != nil: // it has relays
		case why != "" && !v.forwards(sub):
			v.warn("the subscribers of exchange %s on %s get only messages that are published there: %s", v.named(sub.Source), s.Cluster.Name, why)
		case why != "":
		case s.helpers[helper] == nil && len(s.helpers) >= MostHelpers:
			v.problem("the subscribers of exchange %s on %s get only messages that are published there: its vhost has subscribers on more "+
				"than %d exchanges", v.named(sub.Source), s.Cluster.Name, MostHelpers)
		default:
			s.helpers[helper] = sub.exchange
			v.tap(s, sub, helper)
		}
	}
}

// expects reports whether subscribers of an exchange may be about to arrive on a site with their class. Their helper then runs before they do.
func (v *vhost) expects(s *site, e *broker.Exchange) bool {
	return !e.AutoDelete && slices.ContainsFunc(v.classes, func(c *class) bool {
		subscribed := func(key string) bool { return v.at(key).exchanges[v.helperName(v.at(key), e)] != nil }
		return !c.settled() && slices.Contains(c.clusters(c.want), s.Key) && slices.ContainsFunc(c.clusters(c.other(c.want)), subscribed)
	})
}

func (s *site) unfederable(sub subscription) string {
	if !s.Federation {
		return "it lacks " + strings.Join(split.FederationPlugins, " or ")
	}
	own, _ := s.rankings[0].OnExchange(sub.Source)
	return split.Unfederable(sub.exchange, sub.Binding, own)
}

// tap adds the copy of a subscription.
func (v *vhost) tap(s *site, sub subscription, helper string) {
	name := v.fixtureName(tapSuffix, sub.Destination)
	s.taps.exchanges[name] = broker.Exchange{VHost: v.name, Name: name, Type: "fanout", Durable: true, AutoDelete: true, Internal: true}
	s.taps.bind(broker.Binding{VHost: v.name, Source: name, Destination: sub.Destination})
	copied := broker.Binding{VHost: v.name, Source: helper, Destination: name, ToExchange: true, RoutingKey: sub.RoutingKey}
	if sub.exchange.Type == "headers" {
		copied.Arguments = sub.Arguments
	}
	s.taps.bind(copied)
	for _, peer := range v.observed() {
		if peer != s && peer.queues[sub.Destination] != nil && !s.queues[sub.Destination].Exclusive {
			v.warn("auto-delete queue %s exists on several clusters, and each copy gets every message: connect its consumers to one cluster",
				v.named(sub.Destination))
		}
	}
}

// upstreams are the links of a helper.
func (v *vhost) upstreams(s *site, helper string) (out []Link) {
	for _, from := range v.members() {
		if from != s {
			out = append(out, Link{Name: v.linkName(helper, from.Key, s.Key), VHost: v.name, From: from.Key, To: s.Key, Federation: true,
				Exchange: s.helpers[helper].Name, Helper: helper})
		}
	}
	return out
}

// federates reports whether a federation link runs: its user then consumes on the upstream cluster. The list of links would show that
// too, but it reads every channel, and RabbitMQ 3 can crash on it while any link starts.
func (v *vhost) federates(l Link) bool {
	from := v.at(l.From)
	if !from.readable() || !v.at(l.To).Upstreams[l.Name] {
		return false
	}
	if from.consuming == nil {
		from.consuming = map[string]bool{}
		for _, all := range from.Consumers {
			for _, c := range all {
				from.consuming[c.User] = true
			}
		}
	}
	return from.consuming[l.Name]
}

// helperPolicies returns the policies that federate the helpers of a site. Earlier releases federated the exchanges themselves: their
// policies and upstreams stay until the links of all helpers run.
func (v *vhost) helperPolicies(s *site) (out []broker.Policy) {
	running := true
	for _, helper := range slices.Sorted(maps.Keys(s.helpers)) {
		out = append(out, broker.Policy{VHost: v.name, Name: helper, Pattern: "^" + helper + "$", ApplyTo: broker.ApplyToExchanges,
			Priority: highest, Definition: map[string]any{"federation-upstream-pattern": "^" + v.linkPrefix(helper)}})
		running = running && !slices.ContainsFunc(v.upstreams(s, helper), func(l Link) bool { return !v.federates(l) })
	}
	for _, earlier := range s.Policies {
		if !running && strings.HasPrefix(earlier.Name, v.owner) && earlier.Definition["federation-upstream-set"] != nil {
			out = append(out, earlier)
			for _, from := range v.members() {
				v.wanted[v.linkName("", from.Key, s.Key)] = true
			}
		}
	}
	return out
}

// helperOfBuffer returns the helper for which federation has declared a queue or an exchange; "" for any other name.
func (v *vhost) helperOfBuffer(name string) string {
	helper, _, _ := strings.Cut(name[strings.LastIndex(name, ":")+1:], " ") // an exchange has a letter after it
	if !strings.HasPrefix(name, "federation: ") || !v.isFixture(helper, helperSuffix) {
		return ""
	}
	return helper
}

// limitBuffers gives the queues of federation and of replies their shares of the budget. They drop their oldest messages: a rejection would fail
// publishers for subscribers that may be gone.
func (v *vhost) limitBuffers(relays groups, s *site) {
	for i := range s.Queues {
		q := &s.Queues[i]
		if v.buffersFor(q.Name) == "" || v.holder(q.Name, s).cost == 0 || v.holder(q.Name, s).share == 0 { // it keeps its policy
			continue
		}
		definition := map[string]any{}
		if !v.holdsReplies(q.Name) {
			maps.Copy(definition, s.base(0, q).Definition)
		}
		maps.DeleteFunc(definition, func(key string, _ any) bool { return key == overflowKey || slices.Contains(deadLetterKeys, key) })
		v.holder(q.Name, s).enforce(definition)
		relays.add(&queue{}, q.Name, broker.ApplyToQueues, definition)
	}
}

// dropBuffers deletes the queues and exchanges in which federation collects the messages of a site for helpers that no longer exist. A
// queue whose helper is on a cluster that cannot be read expires by itself.
func (v *vhost) dropBuffers(s *site) {
	const why = "its helper was removed"
	abandoned := func(name string) bool {
		helper := v.helperOfBuffer(name)
		return helper != "" &&
			(s.retired || !slices.ContainsFunc(v.members(), func(to *site) bool { return !to.readable() || to.helpers[helper] != nil }))
	}
	for i := range s.Queues {
		if abandoned(s.Queues[i].Name) {
			v.act(s, broker.Action{Verb: broker.DropQueue, Queue: s.Queues[i], Why: why})
		}
	}
	for _, e := range s.Exchanges {
		if abandoned(e.Name) {
			v.act(s, broker.Action{Verb: broker.DropExchange, Exchange: e, Why: why})
		}
	}
}

// subscribe maintains the helpers of a site with their links, and its taps.
func (v *vhost) subscribe(s *site) {
	helpers := newFixtures(helperSuffix, s.taps.why)
	for _, name := range slices.Sorted(maps.Keys(s.helpers)) {
		e := s.helpers[name]
		helpers.exchanges[name] = broker.Exchange{VHost: v.name, Name: name, Type: e.Type, Durable: true}
		for _, l := range v.upstreams(s, name) {
			declared, from, x := s.Upstreams[l.Name], v.at(l.From), v.exchanges[e.Name]
			if v.wanted[l.Name] = declared || x == nil || from.holds(x.Entry); v.wanted[l.Name] && from.readable() && !v.federates(l) {
				v.repair(l, "federation link of exchange "+v.named(e.Name), declared)
			}
		}
	}
	v.dropBuffers(s)
	v.out.Subscribed = v.out.Subscribed || (len(s.helpers) > 0 && !s.Events)
	v.actAll(s, slices.DeleteFunc(v.install(s, helpers), func(a broker.Action) bool { return a.Verb == broker.Unbind })) // those are the taps'
	for _, a := range v.install(s, s.taps) {
		v.out.Subscriptions[s.Key] = append(v.out.Subscriptions[s.Key], a)
		if at := (place{s.Key, v.name, bindingID(a.Binding)}); a.Verb == broker.Bind || a.Verb == broker.BindExclusive {
			v.out.Memory.uncopied[at] = cmp.Or(v.in.Memory.uncopied[at], v.in.Now)
			if v.in.Now.Sub(v.out.Memory.uncopied[at]) >= subscribesWithin {
				v.problem("a subscriber on %s misses the messages of other clusters: the write of %s has no effect; check that cluster's log",
					s.Cluster.Name, broker.Subject(a))
			}
		}
	}
}
