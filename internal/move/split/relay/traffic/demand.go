package traffic

import (
	"cmp"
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

// InDemand reports whether a relay is to have a link now. One that nothing is expected to use gets it with its first message.
func (r *Result) InDemand(q *snapshot.Queue, s *snapshot.Site) bool {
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
	used := snapshot.HasMessages(relay) || r.ArrivedWithin(q, s, idleAfter)
	lingers := q.HasLink(s, q.Home) && r.UnusedFor(q, s) < idleAfter
	return used || lingers || split.CannotWait(relay)
}

// Dormant reports whether a relay on a readable site does without its policies until it is used. The broker matches all queues of a vhost
// against all patterns whenever a policy changes, which would take minutes with thousands of names.
func (r *Result) Dormant(q *snapshot.Queue, s *snapshot.Site) bool {
	if !q.MayLackPolicies() {
		return false
	}
	if inUse := r.InDemand(q, s) || q.HasLink(s, q.Home) || s.Consumed(q.Name); inUse {
		return false
	}

	relay := cmp.Or(q.On(s), q.AnyCopy())
	limited := func(kind snapshot.PolicyKind) bool { return split.Limit(s.BasePolicy(kind, relay).Definition) != "" }
	return !split.CannotWait(relay) && !limited(snapshot.Ordinary) && !limited(snapshot.Operator)
}
