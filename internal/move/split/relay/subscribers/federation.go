package subscribers

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/links"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// upstreams are the links of the helpers of a site.
func (r *Result) upstreams(s *snapshot.Site) (all []snapshot.Link) {
	v := s.Parent
	for _, helper := range slices.Sorted(maps.Keys(r.helpers[s])) {
		for _, from := range v.Members() {
			if from != s {
				all = append(all, snapshot.Link{Name: v.Names.Link(helper, from.Key, s.Key), VHost: v.Name, From: from.Key, To: s.Key,
					Federation: true, Exchange: r.helpers[s][helper].Name, Helper: helper})
			}
		}
	}
	return all
}

// federates reports whether a federation link runs: its user then consumes on the upstream cluster. The list of links would show that
// too, but it reads every channel, and RabbitMQ 3 can crash on it while any link starts.
func (r *Result) federates(v *snapshot.VHost, l snapshot.Link) bool {
	return v.Site(l.To).HasUpstream(l.Name) && r.consuming[v.Site(l.From).Place(l.Name)]
}

func (r *Result) maintainUpstreams(s *snapshot.Site, linker *links.Result, out *effects.List) {
	v := s.Parent
	for _, l := range r.upstreams(s) {
		// A new link waits until its upstream cluster has the exchange.
		from := v.Site(l.From)
		if !s.HasUpstream(l.Name) && !r.wanted.WillHaveExchange(l.Exchange, from) {
			continue
		}

		linker.Keep(v, l.Name)
		if from.Readable() {
			linker.MaintainFederation(v, l, r.federates(v, l), out)
		}
	}

	if len(r.legacyPolicies(s)) > 0 {
		for _, from := range v.Members() {
			linker.Keep(v, v.Names.Link("", from.Key, s.Key))
		}
	}
}

// helperPolicies returns the policies that federate the helpers of a site.
func (r *Result) helperPolicies(s *snapshot.Site) (all []broker.Policy) {
	v := s.Parent
	for _, helper := range slices.Sorted(maps.Keys(r.helpers[s])) {
		all = append(all, broker.Policy{VHost: v.Name, Name: helper, Pattern: "^" + helper + "$", ApplyTo: broker.ApplyToExchanges,
			Priority: link.Priority, Definition: map[string]any{"federation-upstream-pattern": "^" + v.Names.LinkPrefix(helper)}})
	}
	return all
}

// legacyPolicies returns those with which earlier releases federated the exchanges themselves. They and their upstreams stay until the
// links of all helpers run.
func (r *Result) legacyPolicies(s *snapshot.Site) (kept []broker.Policy) {
	notRunning := func(l snapshot.Link) bool { return !r.federates(s.Parent, l) }
	for _, p := range s.Policies {
		legacy := s.Parent.Names.Owns(p.Name) && p.Definition["federation-upstream-set"] != nil
		if legacy && slices.ContainsFunc(r.upstreams(s), notRunning) {
			kept = append(kept, p)
		}
	}
	return kept
}

// dropBuffers deletes the queues and exchanges in which federation collects the messages of a site for helpers that no longer exist.
func (r *Result) dropBuffers(s *snapshot.Site, out *effects.List) {
	const why = "its helper was removed"
	for i := range s.Queues {
		if r.abandonedBuffer(s, s.Queues[i].Name) {
			out.Write(s, broker.Action{Verb: broker.DropQueue, Queue: s.Queues[i], Why: why})
		}
	}
	for _, e := range s.Exchanges {
		if r.abandonedBuffer(s, e.Name) {
			out.Write(s, broker.Action{Verb: broker.DropExchange, Exchange: e, Why: why})
		}
	}
}

func (r *Result) abandonedBuffer(s *snapshot.Site, name string) bool {
	helper := s.Parent.Names.HelperOfBuffer(name)
	if helper == "" {
		return false
	}

	// A queue whose helper is on a cluster that cannot be read expires by itself.
	mayHaveHelper := func(other *snapshot.Site) bool { return !other.Readable() || r.helpers[other][helper] != nil }
	return s.Retired || !slices.ContainsFunc(s.Parent.Members(), mayHaveHelper)
}
