package traffic

import (
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A queue counts as polled for twice the time between its last two polls, within these bounds.
const leastPolled, mostPolled = 15 * time.Second, 10 * time.Minute

// polls is what was seen of basic.get on the copy of a queue.
type polls struct {
	seen  bool
	count int64
	// last is when the counter last grew, and gap how long after the time before.
	last time.Time
	gap  time.Duration
}

func (p polls) after(q *broker.Queue, now time.Time) polls {
	count := snapshot.OrZero(q.Polled)
	grown := p.seen && count > p.count
	if grown || q.PolledLately {
		if !p.last.IsZero() {
			p.gap = now.Sub(p.last)
		}
		p.last = now
	}

	p.seen = true
	p.count = count
	return p
}

// Polled reports whether an application polls the copy of a queue away from its home.
func (r *Result) Polled(q *snapshot.Queue, s *snapshot.Site) bool {
	return r.byApplication(r.history(q, s).polls, q, s)
}

// PolledAtHome reports whether an application polls a queue at its home.
func (r *Result) PolledAtHome(q *snapshot.Queue) bool {
	return r.byApplication(r.Memory.homePolls[q.Home.Place(q.Name)], q, q.Home)
}

// byApplication reports whether an application is still making these polls.
func (r *Result) byApplication(p polls, q *snapshot.Queue, s *snapshot.Site) bool {
	if p.last.IsZero() {
		return false
	}

	age := r.snap.Age(p.last)
	least := link.Patience(s.Vhost, leastPolled)
	if len(s.Pollers(q.Name)) == 0 {
		// A single poll without a connection is a user of the management UI.
		return p.gap > 0 && age < least
	}
	return age < max(least, min(2*p.gap, mostPolled))
}
