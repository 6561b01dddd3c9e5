package retirement

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// site is what decides the closure of one vhost of the source.
type site struct {
	*snapshot.Site
	snap   *snapshot.Snapshot
	copies *copies.Result
	// idle: all vhosts of the source were read, and their relays are unused.
	idle bool
}

func (s site) now() time.Time { return s.snap.Now.Truncate(time.Second).UTC() }

func (s site) hasRelays() bool {
	return slices.ContainsFunc(s.Parent.Queues, func(q *snapshot.Queue) bool { return q.Relayed(s.Site) && q.On(s.Site) != nil })
}

// closedForNow reports whether a hold or a conversion has closed the vhost.
func (s site) closedForNow() bool { return len(closure.Of(s.Exchanges)) > 0 }

// needed reports whether applications or links have to connect. A restart of the operator, which resets idle, is no reason.
func (s site) needed() bool {
	hasBacklog := func(q *snapshot.Queue) bool { return q.Relayed(s.Site) && s.HoldsMessages(q.Name) }
	return !s.Retired || slices.ContainsFunc(s.Parent.Queues, hasBacklog)
}

// usedByOthers reports whether the vhost has a queue of an application, or takes part in another split.
func (s site) usedByOthers() bool {
	ofAnotherSplit := func(e broker.Exchange) bool {
		return ownership.OfName(e.Name) == ownership.Split && !s.Parent.Names.Owns(e.Name)
	}
	return slices.ContainsFunc(s.Queues, s.ofApplication) || slices.ContainsFunc(s.Exchanges, ofAnotherSplit)
}

func (s site) ofApplication(listed broker.Queue) bool {
	q := s.Parent.Queue(listed.Name)
	switch {
	case split.Internal(listed.Name):
		return false
	case snapshot.HasMessages(&listed):
		return true
	case q != nil && (q.Class != nil || q.Relayed(s.Site)):
		return false
	}
	return definitions.Nature(&listed) == "" && ownership.OfQueue(&listed) != ownership.QueuePolicy
}
