package budget

import (
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// Delayed messages that stay on a previous home are on its disk already. They must not be rejected when they expire into its relays,
// where no publisher would learn of it, nor take the budget when a link fetches them after all.

// noteDelayed remembers the copies of a site that have such messages, until their links have emptied them. It returns those that wait.
func (r *Result) noteDelayed(s *snapshot.Site) (waiting backlog) {
	for _, q := range s.Parent.Queues {
		place := s.Place(q.Name)
		listed := q.On(s)
		drained := listed == nil || snapshot.IsZero(listed.Ready)

		switch {
		case q.ExpiresOn(s):
			r.Memory.delayed[place] = true
			waiting.exists = true
			waiting.unplanned = waiting.unplanned || q.Planned == nil
			waiting.messages += snapshot.OrZero(listed.Messages)
			waiting.bytes += snapshot.OrZero(listed.MessageBytes)
		case r.previous.delayed[place] && q.Relayed(s) && !drained:
			r.Memory.delayed[place] = true
		}
	}
	return waiting
}

// backlog is the delayed messages of a site.
type backlog struct {
	exists          bool
	messages, bytes int64
	// unplanned: some are in a queue that was declared after the approval.
	unplanned bool
}

// peak returns the largest size of a backlog that still exists. What has left it may now be in a relay.
func (b backlog) peak(previous backlog) backlog {
	if !b.exists {
		return backlog{}
	}
	return backlog{exists: true, messages: max(b.messages, previous.messages), bytes: max(b.bytes, previous.bytes)}
}

// room is what the backlog takes of a limit, rounded up so that it seldom changes a policy.
func (b backlog) room(cost int64) int64 { return 2 * split.RoundDown(max(b.bytes, b.messages*cost), 1) }

// reaching returns the backlog if it can expire into a queue. The plan knows that only if it has both queues.
func (b backlog) reaching(q *snapshot.Queue) backlog {
	if !b.unplanned && q.Planned != nil && !q.Planned.TakesDead {
		return backlog{}
	}
	return b
}
