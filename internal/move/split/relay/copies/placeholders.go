package copies

import (
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// NeedsPlaceholder reports whether a late publisher could send to a queue on a site that has no relay for it any more.
// A closed vhost is no exception, because its limit stops no shovel, and a user can remove it.
func (r *Result) NeedsPlaceholder(q *snapshot.Queue, s *snapshot.Site) bool {
	// A placeholder would outlive a queue that expires.
	lasting := r.entry(q).Wanted() && !r.leases.Expires(q)
	return lasting && s != q.Home
}

// RemoveRelay deletes a relay that is empty and unused.
func (r *Result) RemoveRelay(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	const why = "the relay is empty and unused"
	if r.NeedsPlaceholder(q, s) {
		r.displace(q, s, why, out)
	} else {
		r.DeleteQueue(q, s, why, out)
	}
}

// removeOutdated leaves a placeholder if another declaration is to follow, so that a message in between is rejected.
func (r *Result) removeOutdated(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	replaced := r.entry(q).Wanted() && !r.leases.Expires(q) && !s.Retired
	if replaced {
		r.displace(q, s, whyRemoved, out)
	} else {
		r.DeleteQueue(q, s, whyRemoved, out)
	}
}

func (r *Result) displace(q *snapshot.Queue, s *snapshot.Site, why string, out *effects.List) {
	out.Write(s, broker.Action{Verb: broker.DisplaceQueue, Queue: *q.On(s), Why: why})
	r.graphs[q.VHost].announceDeletion(s, r.entry(q))
}

// writePlaceholders covers the queues and bindings that are newer than the removal of a site's relays, and repairs an interrupted one.
func (r *Result) writePlaceholders(s *snapshot.Site, out *effects.List) {
	if !r.snap.Dismantles(s) {
		return
	}
	g := r.graphs[s.Parent]
	hasExchange := func(name string) bool { return s.Exchange(name) != nil }

	for _, q := range s.Parent.Queues {
		if q.On(s) != nil || !r.NeedsPlaceholder(q, s) {
			continue
		}

		var bindings []broker.Binding
		for _, b := range g.attached[r.entry(q)] {
			if b.Wanted() && !s.Rejects(b.Binding) {
				bindings = append(bindings, b.Binding)
			}
		}
		out.Write(s, s.CompletePlaceholder(q.Name, bindings, hasExchange)...)
	}
}
