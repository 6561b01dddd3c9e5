package snapshot

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
)

// declaredOn returns the home of a later queue that no class matches: the site on which an application has declared it. That is the source
// for a queue that is not known to belong to the split's applications.
func (p *placer) declaredOn(q *Queue) *Site {
	v := p.vhost
	source := v.Site(Source)

	// Only the record tells the home from a relay while a cluster does not respond, or has yet to report its policies.
	if entry := p.snap.Record.VHosts[v.Name][record.QueueID(q.Name)]; entry != nil {
		recorded := v.SitesWhere(func(s *Site) bool { return s.Key == entry.Home })
		if entry.Home == Source || (len(recorded) > 0 && !recorded[0].Gone) {
			return v.Site(entry.Home)
		}

		// A relay takes the place of a home that was deleted.
		return firstOr(v.SitesWhere(func(s *Site) bool { return !s.Retired && q.On(s) != nil }), source)
	}

	// One with x-expires is served as a temporary subscriber.
	expires := q.AnyCopy() != nil && split.Expiry(q.AnyCopy().Arguments) > 0
	if expires || !v.Complete() {
		return source
	}

	declared := v.SitesWhere(func(s *Site) bool { return q.On(s) != nil && !s.Protected(q.On(s)) && !s.Former })
	if slices.ContainsFunc(declared, p.hasStrangers) {
		return source
	}
	consumed := slices.DeleteFunc(slices.Clone(declared), func(s *Site) bool { return !s.Consumed(q.Name) })
	return firstOr(slices.Concat(consumed, declared), source)
}

// hasStrangers reports whether other applications than those of the split may declare queues on a target.
func (p *placer) hasStrangers(s *Site) bool {
	inVHost := func(foreign split.Object) bool { return foreign.VHost == p.vhost.Name && s.Queue(foreign.Name) != nil }
	return s.Key != Source && (p.snap.Shared[s.Key] || slices.ContainsFunc(p.snap.Plan.Relays.Foreign, inVHost))
}

func firstOr(sites []*Site, otherwise *Site) *Site {
	if len(sites) == 0 {
		return otherwise
	}
	return sites[0]
}
