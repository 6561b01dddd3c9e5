package copies

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// NeedsPlaceholder reports whether a late publisher could send to a queue on a site that has no relay for it any more.
// A closed vhost is no exception, because its limit stops no shovel, and a user can remove it.
func (r *Result) NeedsPlaceholder(q *snapshot.Queue, s *snapshot.Site) bool {
	return r.entry(q).Wanted() && s != q.Home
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
	replaced := r.entry(q).Wanted() && !r.leases.Dormant(q) && !s.Retired
	if replaced {
		r.displace(q, s, whyRemoved, out)
	} else {
		r.DeleteQueue(q, s, whyRemoved, out)
	}
}

func (r *Result) displace(q *snapshot.Queue, s *snapshot.Site, why string, out *effects.List) {
	out.Write(s, broker.Action{Verb: broker.DisplaceQueue, Queue: *q.On(s), Owner: s.Parent.Names.Owner, Why: why})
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
		out.Write(s, s.CompletePlaceholder(q.Name, s.Parent.Names.Owner, bindings, hasExchange)...)
	}
}

// prunePlaceholders lets the placeholders of this split follow their queues. One that stayed would reject messages that are meant for
// other queues alone, and a returning relay would take over its bindings.
func (r *Result) prunePlaceholders(s *snapshot.Site, out *effects.List) {
	v := s.Parent
	if !v.Complete() {
		return
	}

	for _, name := range slices.Sorted(maps.Keys(s.Placeholders)) {
		if s.PlaceholderOwners[name] != v.Names.Owner {
			continue
		}

		q := v.Queue(name)
		// No relay replaces the placeholder of a dormant queue, and an application has to be able to declare that again.
		blocksDeclaration := q != nil && r.leases.Dormant(q) && !r.snap.Dismantles(s)

		switch {
		case r.gone(v, name) || blocksDeclaration:
			placeholder := broker.Placeholder(v.Name, name, v.Names.Owner)
			out.Write(s, broker.Action{Verb: broker.DeleteQueue, Queue: placeholder, Why: "the queue of the placeholder is gone"})
		case q != nil && !r.Deleted(q):
			r.unbindPlaceholder(q, s, out)
		}
	}
}

// gone reports whether a queue was deleted or has expired.
func (r *Result) gone(v *snapshot.VHost, name string) bool {
	movedOn := v.AnySite(func(s *snapshot.Site) bool {
		if !s.Readable() {
			return false
		}
		owner, hasPlaceholder := s.PlaceholderOwners[name]
		return hasPlaceholder && owner != v.Names.Owner
	})
	if movedOn {
		return false
	}

	if q := v.Queue(name); q != nil {
		return r.Deleted(q)
	}
	listed := v.AnySite(func(s *snapshot.Site) bool { return s.Readable() && s.Queue(name) != nil })
	return !listed && !r.Tracks(v, name)
}

// unbindPlaceholder removes the bindings that applications have removed from a queue.
func (r *Result) unbindPlaceholder(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	for _, b := range s.Placeholders[q.Name] {
		entry := r.Entries[q.VHost.Name][record.BindingID(b)]
		removed := entry == nil || entry.Removed()

		// A returning relay would take over a binding whose removal is not decided yet, and that would look like a declaration.
		undecided := !removed && entry.Missing() && !r.snap.Dismantles(s)
		if copied(b) && (removed || undecided) {
			out.Write(s, broker.Action{Verb: broker.Unbind, Binding: b, Why: whyRemoved})
		}
	}
}
