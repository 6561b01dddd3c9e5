package snapshot

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
)

// Expects reports whether the link of a relay runs before any message has been seen there.
func (s *Snapshot) Expects(q *Queue, site *Site) bool {
	switch {
	case !q.Reach.HasOneHome():
		return true
	case !s.Plan.Relays.OnDemand:
		return q.Reach == split.Everywhere || q.onItsWay(site)
	}

	// In a cutover, the link keeps a second exclusive consumer out of the relay.
	exclusive := q.Home.Locked(q.Name) || site.Locked(q.Name)
	return q.onItsWay(site) && (exclusive || q.recordsHome())
}

// onItsWay reports whether a site is the source, or one of its homes.
func (q *Queue) onItsWay(s *Site) bool {
	if s.Key == Source {
		return true
	}
	return q.Class != nil && (s.Key == q.Class.Target || s.Key == q.From)
}

// recordsHome reports whether it is the one queue of its class whose link shows the class's home after a restore.
func (q *Queue) recordsHome() bool {
	if !q.Moves() {
		return false
	}
	first := slices.IndexFunc(q.Class.Queues, func(other *Queue) bool { return other.Reach.HasOneHome() })
	return q.Class.Queues[first] == q
}
