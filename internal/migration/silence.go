package migration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
)

const (
	// enoughLooks at an empty queue: one may have been between two messages.
	enoughLooks = 3
	// longestGap between two looks that say something of the time between them.
	longestGap = 45 * time.Second
)

// Silence is how long an old queue has held nothing while nothing came to it. It is kept by the running program and not recorded: what
// nobody listened to is not silence.
type Silence struct {
	// Since the first and until the last look; zero when the last one was no silence.
	Since, Last time.Time
	Looks       int
	published   int64
	// held is how many messages nobody acknowledges, and heldSince since when nothing at all has become of the queue, which has ready ones besides.
	held, ready int64
	heldSince   time.Time
	revived     revived
	ebb         ebb
	// fetched is when the last portion of its messages was ordered; zero when none was.
	fetched time.Time
	tally   tally
}

// hear adds a look at a queue, which was asked for at a time, to the silence so far.
func (s Silence) hear(q *broker.Queue, at time.Time) Silence {
	if at.Equal(s.Last) {
		return s
	}
	out := s.quiet(q, at)
	out.ebb, out.fetched, out.revived, out.tally = s.ebb.look(q, at), s.fetched, s.revived, s.tally
	return out
}

// quiet is the silence after another look.
func (s Silence) quiet(q *broker.Queue, at time.Time) Silence {
	published, known := publishedTo(q)
	if !empty(q) || !known {
		out := Silence{Last: at, published: published}
		if q.Ready != nil && q.Unacknowledged != nil && *q.Unacknowledged > 0 {
			out.held, out.ready, out.heldSince = *q.Unacknowledged, *q.Ready, at
			if s.held == out.held && s.ready == out.ready && s.published == published {
				out.heldSince = s.heldSince
			}
		}
		return out
	}
	if s.Since.IsZero() || at.Sub(s.Last) > longestGap || published != s.published {
		return Silence{Since: at, Last: at, Looks: 1, published: published}
	}
	s.Last = at
	s.Looks++
	return s
}

// unattended adds a look at a queue that may have no consumers to the time for which it had none.
func (s Silence) unattended(q *broker.Queue, at time.Time) Silence {
	switch {
	case at.Equal(s.Last):
		return s
	case !isZero(q.Consumers):
		return Silence{Last: at}
	case s.Since.IsZero() || at.Sub(s.Last) > longestGap:
		return Silence{Since: at, Last: at, Looks: 1}
	}
	s.Last = at
	s.Looks++
	return s
}

// lasted tells whether it was silent for so long.
func (s Silence) lasted(long time.Duration) bool {
	return !s.Since.IsZero() && s.Looks >= enoughLooks && s.Last.Sub(s.Since) >= long
}

// hoarded tells whether messages have been unacknowledged for so long, while none came and none went.
func (s Silence) hoarded(long time.Duration) bool {
	return s.held > 0 && s.Last.Sub(s.heldSince) >= long
}

// mostHoarded is how many queues' consumers are asked for in a pass.
const mostHoarded = 3

// Hoarded are queues whose last messages somebody has and does not acknowledge, as far as was heard: the first few.
func Hoarded(heard map[string]Silence) (queues []string) {
	for _, name := range slices.Sorted(maps.Keys(heard)) {
		if heard[name].hoarded(hoard) && len(queues) < mostHoarded {
			queues = append(queues, name)
		}
	}
	return queues
}

// Holders in words: by these people find them.
func Holders(consumers []broker.Consumer) string {
	var out []string
	for _, c := range consumers {
		if !definitions.OfWarren(c.User) { // its own shovel
			out = append(out, fmt.Sprintf("%s of user %s, connection %s", c.Tag, c.User, c.Connection))
		}
	}
	switch {
	case len(out) == 0:
		return ""
	case len(out) > mostHoarded:
		out = append(out[:mostHoarded], fmt.Sprintf("%d others", len(out)-mostHoarded))
	}
	return " (" + strings.Join(out, "; ") + ")"
}

// empty tells whether the broker surely says that a queue holds nothing. One without a leader says 0 of everything.
func empty(q *broker.Queue) bool {
	return q.State == "running" && isZero(q.Ready) && isZero(q.Unacknowledged) && isZero(q.Messages)
}

func isZero(n *int64) bool { return n != nil && *n == 0 }

// publishedTo is how many messages have come to a queue, by the broker's statistics. They have no such number for a queue that none ever
// came to, and then still tell its consumers.
func publishedTo(q *broker.Queue) (n int64, known bool) {
	if q.Published != nil {
		return *q.Published, true
	}
	return 0, q.Consumers != nil
}
