package expiry

import "github.com/warren-mq/warren/internal/move/split/relay/snapshot"

// A copy lapses if it expires and is declared again before a reading shows that it is gone. It then lacks its bindings, as if an
// application had removed them. The time of a renewal rules nothing out, because its write can be late or fail.

// MayHaveLapsed reports whether a listed copy can have lost its bindings to an expiry that one broker would not have had.
func (r *Result) MayHaveLapsed(q *snapshot.Queue, s *snapshot.Site) bool {
	l := r.leases[q]
	if l == nil || q.On(s) == nil {
		return false
	}

	// A copy that is due can also expire between the listings of the queues and of the bindings.
	return l.doubtful[s.Key] || r.RenewalDue(q, s)
}

// observeLapses finds the copies that may have lapsed since their last reading.
func (l *lease) observeLapses(previous *history) {
	q := l.queue
	l.doubtful = map[string]bool{}
	l.unchecked = map[string]bool{}

	for _, s := range q.VHost.Sites {
		hasConsumer := s.Consumed(q.Name) || q.HasLink(s, s)
		pastUnknown := previous.read.IsZero() && !hasConsumer
		leftToAge := previous.in(local) && l.snap.Age(previous.renewed[s.Key]) >= l.length

		l.doubtful[s.Key] = previous.unchecked[s.Key] || pastUnknown || leftToAge
		l.unchecked[s.Key] = l.doubtful[s.Key] && !s.Readable()
	}
}
