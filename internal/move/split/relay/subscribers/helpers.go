package subscribers

import (
	"cmp"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/links"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Exclusive and auto-delete queues come and go too fast for relays. On their cluster, the exchange gets a helper: an exchange of the same
// type that federation feeds from the original on every other cluster. The original stays as it is, so relays get no duplicates.
//
// The management API cannot unbind an exclusive queue. So the copies of a subscriber's bindings lead from helpers to its tap, an auto-delete
// fanout exchange that is bound to the queue once.

const (
	// mostHelpers is how many helpers one vhost of a cluster can have. Each has a connection to every other cluster.
	mostHelpers = 500
	// subscribesWithin is how long the bindings of a subscriber may stay uncopied before that is reported.
	subscribesWithin = time.Minute

	whySubscribed = "a subscriber gets the messages of all clusters"
)

// FindHelpers decides which helpers and taps a readable site has.
func (r *Result) FindHelpers(s *snapshot.Site, out *effects.List) {
	r.helpers[s] = map[string]*broker.Exchange{}
	r.taps[s] = newFixtures(s, snapshot.TapSuffix, whySubscribed)
	if r.snap.Dismantles(s) {
		return
	}

	// A helper stays as long as its exchange, so later subscribers wait for no link.
	for _, e := range s.ExchangesByName() {
		if s.Federation && (hasHelper(s, e) || r.expectsSubscribers(s, e)) {
			r.helpers[s][helperName(s, e)] = e
		}
	}

	for _, sub := range subscriptions(s) {
		hasRelays := r.wanted.Tracks(s.Parent, sub.Destination)
		if !hasRelays {
			r.serve(s, sub, out)
		}
	}
}

func helperName(s *snapshot.Site, e *broker.Exchange) string { return s.Parent.Names.Helper(s.Key, e) }

func hasHelper(s *snapshot.Site, e *broker.Exchange) bool { return s.Exchange(helperName(s, e)) != nil }

// expectsSubscribers reports whether subscribers of an exchange may be about to arrive on a site with their class. Their helper then
// runs before they do.
func (r *Result) expectsSubscribers(s *snapshot.Site, e *broker.Exchange) bool {
	if e.AutoDelete {
		return false
	}

	subscribedOn := func(cluster string) bool { return hasHelper(s.Parent.Site(cluster), e) }
	return slices.ContainsFunc(r.snap.Classes, func(c *snapshot.Class) bool {
		arriving := !c.Settled() && slices.Contains(c.ClustersAt(c.Want), s.Key)
		return arriving && slices.ContainsFunc(c.ClustersBefore(c.Want), subscribedOn)
	})
}

// serve gives a subscription its helper and its tap, or reports why that is not possible.
func (r *Result) serve(s *snapshot.Site, sub subscription, out *effects.List) {
	const unserved = "the subscribers of exchange %s on %s get only messages that are published there: "
	v := s.Parent

	if why := unfederable(s, sub); why != "" {
		switch {
		case r.replies[v].forwards(sub):
		case missesMessages(s, sub):
			out.Problem(unserved+"%s", v.Describe(sub.Source), s.Name, why)
		default:
			out.Warn(unserved+"%s", v.Describe(sub.Source), s.Name, why)
		}
		return
	}
	// Federation repeats the key on the other clusters. One that rejects it would stop the link for all subscribers of the exchange.
	if at := slices.IndexFunc(v.Observed(), func(other *snapshot.Site) bool { return other.Rejects(sub.Binding) }); at >= 0 {
		out.Fail("a subscriber on %s misses the messages of other clusters, because %s rejects its binding %s. %s %s",
			s.Name, v.Observed()[at].Name, v.Describe(sub.Route()), broker.WildcardRule, broker.WildcardRemedy)
		return
	}
	helper := helperName(s, sub.exchange)
	if r.helpers[s][helper] == nil && len(r.helpers[s]) >= mostHelpers {
		out.Problem(unserved+"its vhost has subscribers on more than %d exchanges", v.Describe(sub.Source), s.Name, mostHelpers)
		return
	}

	r.helpers[s][helper] = sub.exchange
	r.taps[s].addTap(sub, helper)

	hasNamesake := func(other *snapshot.Site) bool { return other != s && other.Queue(sub.Destination) != nil }
	if !s.Queue(sub.Destination).Exclusive && slices.ContainsFunc(v.Observed(), hasNamesake) {
		out.Warn("auto-delete queue %s exists on several clusters, and each copy gets every message: connect its consumers to one cluster",
			v.Describe(sub.Destination))
	}
}

// missesMessages reports whether an application on another cluster publishes to the exchange of an unserved subscription.
func missesMessages(s *snapshot.Site, sub subscription) bool {
	publishes := func(u *split.Use) bool {
		if u.Detailed {
			return slices.Contains(u.Exchanges, sub.Source)
		}
		// Without its exchanges, a publisher counts only where a plugin would remove all doubt.
		return u.Published > 0 && !s.Federation
	}
	return s.Parent.AnySite(func(other *snapshot.Site) bool { return other != s && slices.ContainsFunc(other.Uses, publishes) })
}

// addTap adds the copy of a subscription.
func (f *fixtures) addTap(sub subscription, helper string) {
	tap := f.name(sub.Destination)
	f.addExchange(broker.Exchange{Name: tap, Type: "fanout", AutoDelete: true, Internal: true})
	f.addBinding(broker.Binding{Source: tap, Destination: sub.Destination})

	copied := broker.Binding{Source: helper, Destination: tap, ToExchange: true, RoutingKey: sub.RoutingKey}
	if sub.exchange.Type == "headers" {
		copied.Arguments = sub.Arguments
	}
	f.addBinding(copied)
}

// Subscribe maintains the helpers of a readable site with their links, and its taps.
func (r *Result) Subscribe(s *snapshot.Site, linker *links.Result, out *effects.List) {
	r.maintainUpstreams(s, linker, out)
	r.dropBuffers(s, out)
	r.writeHelpers(s, out)
	r.writeTaps(s, out)
}

func (r *Result) writeHelpers(s *snapshot.Site, out *effects.List) {
	helpers := newFixtures(s, snapshot.HelperSuffix, whySubscribed)
	for name, e := range r.helpers[s] {
		helpers.addExchange(broker.Exchange{Name: name, Type: e.Type})
	}

	for _, action := range helpers.actions() {
		if action.Verb != broker.Unbind { // the bindings of a helper belong to the taps
			out.Write(s, action)
		}
	}
}

// writeTaps also reports a binding that stays missing, because nothing else waits for these writes.
func (r *Result) writeTaps(s *snapshot.Site, out *effects.List) {
	for _, action := range r.taps[s].actions() {
		out.WriteUnawaited(s, action)
		if action.Verb != broker.Bind && action.Verb != broker.BindExclusive {
			continue
		}

		place := s.Place(record.BindingID(action.Binding))
		since := cmp.Or(r.previous.uncopied[place], r.snap.Now)
		r.Memory.uncopied[place] = since
		if r.snap.Age(since) >= subscribesWithin {
			out.Problem("a subscriber on %s misses the messages of other clusters: the write of %s has no effect; check that cluster's log",
				s.Name, broker.Subject(action))
		}
	}
}
