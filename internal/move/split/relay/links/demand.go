package links

import (
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// IdleAfter is how long a relay has to be unused to count as idle. It then loses a link that was started on demand.
const IdleAfter = time.Hour

// inDemand reports whether a relay is to have a link now. One that nothing is expected to use gets it with its first message.
func (r *Result) inDemand(q *snapshot.Queue, s *snapshot.Site) bool {
	// Without the operator, nothing would start the link.
	if q.ExpectedOn(s) || r.snap.Unattended() {
		return true
	}

	relay := q.On(s)
	if relay == nil {
		return q.HasLink(s, q.Home)
	}

	// A message with an expiration can be gone before the next reading.
	used := snapshot.HasMessages(relay) || r.in.Traffic.ArrivedWithin(q, s, IdleAfter)
	lingers := q.HasLink(s, q.Home) && r.in.Traffic.UnusedFor(q, s) < IdleAfter
	return used || lingers || cannotWait(relay)
}

// cannotWait reports whether the arguments of a relay would act on the messages that wait for its link, or on its consumers.
func cannotWait(relay *broker.Queue) bool {
	hasTimers := relay.Arguments["x-message-ttl"] != nil || relay.Arguments["x-expires"] != nil
	return hasTimers || split.LimitsLength(relay) || definitions.SingleActive(relay)
}
