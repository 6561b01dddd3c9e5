package traffic

import (
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// ReportStrays reports the applications that take messages from a copy which gets only those of its own cluster.
func (r *Result) ReportStrays(v *snapshot.VHost, out *effects.List) {
	for _, q := range v.Queues {
		for _, s := range v.Sites {
			_, watched := r.Memory.histories[s.Place(q.Name)]
			if watched && q.Relayed(s) && q.Settled() {
				r.reportUsersOfRelay(q, s, out)
			}
		}

		if q.Reach == split.LocalCopies && q.Home.Consumed(q.Name) {
			out.Warn("delay queue %s has consumers, which get only messages of their own cluster", q)
		}
	}
}

func (r *Result) reportUsersOfRelay(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	if consumers := s.Applications(q.Name); len(consumers) > 0 {
		report := out.Warn
		if q.Home.Readable() && !q.Home.Consumed(q.Name) {
			report = out.Problem // no consumer gets the other messages
		}
		report("user %s consumes from the relay of %s on %s, and gets only messages that are published there", consumers[0].User, q, s.Name)
	}

	if r.Polled(q, s) {
		out.Problem("the relay of %s on %s is polled by %s, but its link takes the messages to %s: connect the application there",
			q, s.Name, s.DescribePoller(q.Name), q.Home.Name)
	}
}
