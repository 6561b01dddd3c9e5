package relay

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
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
	if (p.seen && count(q.Polled) > p.count) || q.PolledLately {
		if !p.last.IsZero() {
			p.gap = now.Sub(p.last)
		}
		p.last = now
	}
	p.seen, p.count = true, count(q.Polled)
	return p
}

// pollers are the connections that may poll a queue. Without details, the broker counts polls by queue and by channel, but not by both.
func (s *site) pollers(queue string) []*split.Use {
	return slices.DeleteFunc(slices.Clone(s.uses()), func(u *split.Use) bool {
		return u.Polls == 0 || (u.Detailed && !slices.Contains(u.Polled, queue))
	})
}

// isPolled reports whether an application polls the copy of a queue away from its home.
func (v *vhost) isPolled(q *queue, s *site) bool { return v.polling(v.traffic(q, s).polls, q, s) }

func (v *vhost) isPolledAtHome(q *queue) bool {
	return v.polling(v.out.Memory.homePolls[place{q.home.Key, v.name, q.name}], q, q.home)
}

// polling reports whether an application makes these polls. A single poll without a connection is a user of the management UI.
func (v *vhost) polling(seen polls, q *queue, s *site) bool {
	if seen.last.IsZero() || !s.readable() {
		return false
	}
	since, least := v.in.Now.Sub(seen.last), link.Patience(s.Vhost, leastPolled)
	if len(s.pollers(q.name)) == 0 {
		return seen.gap > 0 && since < least
	}
	return since < max(least, min(2*seen.gap, mostPolled))
}

// poller names who polls a queue, as far as that is known.
func (s *site) poller(queue string) string {
	switch all := s.pollers(queue); len(all) {
	case 0:
		return "a client that has disconnected since"
	case 1:
		return all[0].Describe()
	default:
		return "one of the polling connections, such as " + all[0].Describe()
	}
}
