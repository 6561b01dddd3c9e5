package migration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Silence is how long an old queue has held nothing while nothing came to it. It is kept by the running program and not recorded: what
// nobody listened to is not silence.
type Silence struct {
	link.Idle
	published int64
	// held is how many messages nobody acknowledges, and heldSince since when nothing at all has become of the queue, which has ready ones besides.
	held, ready int64
	heldSince   time.Time
	health      link.Health
	// told: people were told that its shovel is left alone.
	told bool
	ebb  ebb
	// fetched is when the last portion of its messages was ordered; zero when none was.
	fetched time.Time
	tally   tally
}

// hear adds a look at a queue, which was asked for at a time, to the silence so far.
func (s Silence) hear(q *broker.Queue, at time.Time) Silence {
	if at.Equal(s.Last) {
		return s
	}
	published, _ := publishedTo(q)
	var held, ready int64
	if q.Ready != nil && q.Unacknowledged != nil {
		held, ready = *q.Unacknowledged, *q.Ready
	}
	if held != s.held || ready != s.ready || published != s.published {
		s.held, s.ready, s.published, s.heldSince = held, ready, published, at
	}
	s.Idle, s.ebb = s.Observe(q, at), s.ebb.look(q, at)
	return s
}

// unattended adds a look at a queue that may have no consumers to the time for which it had none.
func (s Silence) unattended(q *broker.Queue, at time.Time) Silence {
	return Silence{Idle: s.While(isZero(q.Consumers), at)}
}

// readUntil is link.Idle.ReadUntil.
func (s Silence) readUntil(end time.Time) Silence {
	s.Idle = s.ReadUntil(end)
	return s
}

// AfterFailure returns what was heard, once a reconcile has failed.
func AfterFailure(heard map[string]Silence) map[string]Silence {
	out := make(map[string]Silence, len(heard))
	for name, s := range heard {
		s.Idle = s.Failed()
		s.ebb = ebb{}
		out[name] = s
	}
	return out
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
		if !ownership.OfName(c.User).IsMove() { // its own shovel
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

func isZero(n *int64) bool { return n != nil && *n == 0 }

// publishedTo is how many messages have come to a queue, by the broker's statistics. They have no such number for a queue that none ever
// came to, and then still tell its consumers.
func publishedTo(q *broker.Queue) (n int64, known bool) {
	if q.Published != nil {
		return *q.Published, true
	}
	return 0, q.Consumers != nil
}
