package snapshot

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Queue is a queue of the split, with all its copies.
type Queue struct {
	Name  string
	VHost *VHost
	// Planned is nil for a queue that was declared after the approval.
	Planned *split.Queue
	// Class is nil for a queue that stays where it was declared.
	Class *Class
	Reach split.Reach
	// Apart: a class matches it, but it has a home of its own, and so no Class.
	Apart bool
	// Stream: it is one at home. It cannot move, and its relays are quorum queues.
	Stream bool
	// From is the key of the cluster that it comes from.
	From string
	// Home is where it is consumed. Away is the other cluster of its move; nil without a class.
	Home, Away *Site
	// Usual is its home unless it visits its consumers on another cluster.
	Usual *Site
	// Unconsumed: it dead-letters and has no consumer, so with a TTL it is a delay queue.
	Unconsumed bool

	// linked are the clusters that have one of its relays or links.
	linked []string
	// expiresOn are the sites on which its messages are left to expire.
	expiresOn []*Site
}

// String names the queue in a message.
func (q *Queue) String() string { return q.VHost.Describe(q.Name) }

// Object identifies the queue from one snapshot to the next.
func (q *Queue) Object() split.Object { return split.Object{VHost: q.VHost.Name, Name: q.Name} }

// On returns its copy on a site, or nil.
func (q *Queue) On(s *Site) *broker.Queue { return s.Queue(q.Name) }

// AtHome returns its copy at home, or nil.
func (q *Queue) AtHome() *broker.Queue { return q.On(q.Home) }

// AnyCopy returns the copy at home, or else the first other one; nil for none.
func (q *Queue) AnyCopy() *broker.Queue {
	if home := q.AtHome(); home != nil {
		return home
	}
	for _, s := range q.VHost.Sites {
		if other := q.On(s); other != nil {
			return other
		}
	}
	return nil
}

// ConsumersUnknown reports whether a site lists the queue without its consumers.
func (q *Queue) ConsumersUnknown(s *Site) bool { return q.On(s) != nil && q.On(s).Consumers == nil }

// LengthUnknown reports whether its copy on a site, or the outbox there, may hold messages that the broker does not report.
func (q *Queue) LengthUnknown(s *Site) bool { return LengthUnknown(cmp.Or(q.On(s), s.Outbox(q.Name))) }

// Moves reports whether it changes its cluster when its class does.
func (q *Queue) Moves() bool { return q.Class != nil && q.From != q.Class.Target && !q.Visiting() }

// Visiting reports whether its messages go to consumers on another cluster than its usual home.
func (q *Queue) Visiting() bool { return q.Home != q.Usual }

// Settled reports whether it is not in a cutover.
func (q *Queue) Settled() bool { return !q.Moves() || q.Class.Settled() }

// Reclassified reports whether it comes from another class, whose Service its consumers may still use.
func (q *Queue) Reclassified() bool { return q.Planned != nil && q.Planned.Reclassified }

// Target is the site that its class moves to.
func (q *Queue) Target() *Site { return q.VHost.Site(q.Class.Target) }

// SiteAt is the site that it is on when its class has this home.
func (q *Queue) SiteAt(home v1alpha1.SplitHome) *Site {
	if home == v1alpha1.HomeTarget {
		return q.Target()
	}
	return q.VHost.Site(q.From)
}

// Relayed reports whether the copy on a site is a relay.
func (q *Queue) Relayed(s *Site) bool { return q.RelayedTo(s, q.Home) && !q.ExpiresOn(s) }

// RelayedTo is Relayed for the time when the queue has this home.
func (q *Queue) RelayedTo(s, home *Site) bool {
	switch {
	case s.Former:
		return slices.Contains(q.linked, s.Key)
	case s == home || q.Reach == split.LocalCopies:
		return false
	case q.Reach == split.SharedCopies:
		return !s.hosts || (q.Class != nil && s.Key == q.Class.Target)
	}
	return true
}

// MayLackPolicies reports whether only the plan tells its idle relays from other queues.
func (q *Queue) MayLackPolicies() bool {
	return q.Planned != nil && len(q.VHost.planned) > split.ManyQueues
}

// BackloggedRelays counts its relays that hold messages.
func (q *Queue) BackloggedRelays() int {
	return len(q.VHost.SitesWhere(func(s *Site) bool { return q.Relayed(s) && HasMessages(q.On(s)) }))
}

// LinkName names its link between two sites. Within one site, that is the intake of its outbox.
func (q *Queue) LinkName(from, to *Site) string { return q.VHost.Names.Link(q.Name, from.Key, to.Key) }

// HasLink reports whether some part of its link between two sites exists.
func (q *Queue) HasLink(from, to *Site) bool { return q.VHost.HasLink(q.LinkName(from, to)) }

// OutboxName names its outbox.
func (q *Queue) OutboxName() string { return q.VHost.Names.Outbox(q.Name) }
