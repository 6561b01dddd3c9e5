package links

import (
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

const (
	// IdleAfter is how long a relay has to be unused to count as idle. It then loses a link that was started on demand.
	IdleAfter = time.Hour
	// crowdedAfter takes its place in a split that has no room for all its links.
	crowdedAfter = 5 * time.Minute
)

// inDemand reports whether a relay is to have a link now. One that nothing is expected to use gets it with its first message.
func (r *Result) inDemand(q *snapshot.Queue, s *snapshot.Site) bool {
	// Without the operator, nothing would start the link.
	if r.snap.Expects(q, s) || r.snap.Unattended() {
		return true
	}

	relay := q.On(s)
	if relay == nil {
		return q.HasLink(s, q.Home)
	}

	idleAfter := IdleAfter
	if r.snap.Plan.Relays.OnDemand {
		idleAfter = crowdedAfter
	}

	// A message with an expiration can be gone before the next reading.
	used := snapshot.HasMessages(relay) || r.in.Traffic.ArrivedWithin(q, s, idleAfter)
	lingers := q.HasLink(s, q.Home) && r.in.Traffic.UnusedFor(q, s) < idleAfter
	return used || lingers || split.CannotWait(relay)
}
