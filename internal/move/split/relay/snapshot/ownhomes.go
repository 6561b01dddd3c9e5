package snapshot

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// entry returns what the record has of a queue; nil for nothing.
func (s *Snapshot) entry(v *VHost, queue string) *record.Entry {
	return s.Record.VHosts[v.Name][record.QueueID(queue)]
}

// KeptApart reports whether the links of a queue may lead elsewhere than to the home of its class.
func (s *Snapshot) KeptApart(v *VHost, queue string) bool {
	entry := s.entry(v, queue)
	if entry == nil {
		return false
	}

	travels := entry.Visits != nil || entry.Returning
	return entry.Apart || travels
}

// visited returns the home that the record has given a queue for now, or else its usual one.
func (p *placer) visited(q *Queue) *Site {
	entry := p.snap.entry(p.vhost, q.Name)
	if entry == nil || entry.Visits == nil {
		return q.Usual
	}
	return firstOr(p.vhost.SitesWhere(func(s *Site) bool { return s.Key == *entry.Visits && p.snap.MayVisit(q, s) }), q.Usual)
}

// MayVisit reports whether a site could be the home of a queue for a while.
func (s *Snapshot) MayVisit(q *Queue, site *Site) bool {
	stays := !site.Gone && !site.Former && !s.Dismantles(site)
	return stays && q.Reach.HasOneHome() && !q.Stream
}

// AddressOf names where the clients of a queue connect to reach its usual home.
func (s *Snapshot) AddressOf(q *Queue) string {
	if q.Class != nil && q.Class.Service {
		return "Service " + split.ServiceName(s.Split.Name, q.Class.Name)
	}
	return "cluster " + q.Usual.Name
}

// isStream also holds while the stream's cluster does not respond, and until the relays of a deleted one are gone.
func (p *placer) isStream(q *Queue) bool {
	if q.Planned != nil && q.Planned.Type == broker.Stream {
		return true
	}

	entry := p.snap.entry(p.vhost, q.Name)
	if entry == nil {
		return p.vhost.AnySite(func(s *Site) bool { return q.On(s) != nil && q.On(s).Type == broker.Stream })
	}
	return p.vhost.AnySite(func(s *Site) bool { return entry.Copies[s.Key].Shape == record.AnyShape })
}

// assign gives a queue its class, unless that would take a later queue's messages away from its only consumers.
func (p *placer) assign(q *Queue, class string, shared bool) {
	c := p.snap.Classes[slices.IndexFunc(p.snap.Classes, func(c *Class) bool { return c.Name == class })]
	inClass := *q
	inClass.join(c)

	if apart := p.consumedApart(&inClass); apart != nil && !shared {
		q.Home = apart
		q.Apart = true
		return
	}
	*q = inClass
}

// consumedApart returns the site on which a later queue was consumed from the start; nil once it has consumers at its class's home.
func (p *placer) consumedApart(q *Queue) *Site {
	if q.Home.Consumed(q.Name) {
		return nil
	}

	// The plan of an edit lists the later queues too, so only the record shows which they are.
	entry := p.snap.entry(p.vhost, q.Name)
	sites := p.vhost.SitesWhere(func(s *Site) bool {
		if entry == nil {
			// The consumers of a class in a cutover are on their way.
			laterAndSettled := q.Planned == nil && q.Settled()
			return laterAndSettled && s.Consumed(q.Name) && !s.Protected(q.On(s))
		}

		abandoned := s.Gone || (p.snap.Retires(s.Cluster) && !s.Consumed(q.Name))
		recorded := entry.Apart && s.Key == entry.Home
		return recorded && s != q.Home && !abandoned
	})
	return firstOr(sites, nil)
}

// declaredOn returns the home of a later stream, or of a later queue that no class matches: the site on which an application has declared
// it. That is the source for a queue that is not known to belong to the split's applications.
func (p *placer) declaredOn(q *Queue) *Site {
	v := p.vhost
	source := v.Site(Source)

	// Only the record tells the home from a relay while a cluster does not respond, or has yet to report its policies.
	if entry := p.snap.entry(v, q.Name); entry != nil {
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
	if !q.Apart && slices.ContainsFunc(declared, p.hasStrangers) {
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
