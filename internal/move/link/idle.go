package link

import (
	"math"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	// StatisticsRounds is how many of a broker's statistics intervals a wait covers. The shortest waits, of 15 s, are that many of
	// RabbitMQ's default.
	StatisticsRounds = 3
	// enoughLooks at an empty queue: one may have been between two messages.
	enoughLooks = 3
	// usualGap between two looks is never an interruption.
	usualGap = 45 * time.Second
)

// Patience extends a wait that relies on the statistics of a vhost to their real interval. It has no end while that is unknown.
func Patience(v *topology.Vhost, wait time.Duration) time.Duration {
	if v.StatisticsUnmeasured {
		return math.MaxInt64
	}
	return max(wait, StatisticsRounds*v.SlowStatistics)
}

// Empty reports whether a queue is known to hold nothing. One without a leader reports 0 for everything.
func Empty(q *broker.Queue) bool {
	zero := func(n *int64) bool { return n != nil && *n == 0 }
	return q.State == "running" && zero(q.Ready) && zero(q.Unacknowledged) && zero(q.Messages)
}

// Idle is how long a queue has been seen unused. It is not stored: a time that nobody observed does not count.
type Idle struct {
	// Since is the first of the consecutive Looks that found it unused; zero if the Last one did not.
	Since, Last time.Time
	Looks       int
	events      int64
	// longestGap between two looks shows how slow the readings are.
	longestGap time.Duration
}

// Observe adds a look at a queue. It is unused if it is empty, and its statistics count no new publish or delivery.
func (i Idle) Observe(q *broker.Queue, at time.Time) Idle {
	known := q.Published != nil || q.Consumers != nil // the statistics have no counters before the first message
	return i.add(known && Empty(q), count(q.Published)+count(q.Delivered), at)
}

// Unchanged adds a look at a queue that may hold messages. It is unused if none has come or gone.
func (i Idle) Unchanged(q *broker.Queue, at time.Time) Idle {
	known := q.State == "running" && q.Messages != nil
	return i.add(known, count(q.Messages)+count(q.Published)+count(q.Delivered), at)
}

// While adds a look for which the caller has decided whether the queue is unused.
func (i Idle) While(unused bool, at time.Time) Idle { return i.add(unused, 0, at) }

func (i Idle) add(unused bool, events int64, at time.Time) Idle {
	switch {
	case !unused:
		return Idle{Last: at}
	case at.Equal(i.Last) && events == i.events:
		return i
	case i.Since.IsZero():
		return Idle{Since: at, Last: at, Looks: 1, events: events}
	}

	// A gap is an interruption only if it is unusual. Readings that are always slow begin the wait again once, and then count.
	gap := at.Sub(i.Last)
	interrupted := gap > max(usualGap, 2*i.longestGap)

	next := Idle{Since: i.Since, Last: at, Looks: i.Looks + 1, events: events, longestGap: max(i.longestGap, gap)}
	if interrupted || events != i.events {
		next.Since = at
		next.Looks = 1
	}
	return next
}

// ReadUntil notes when the reading of the last look ended. A first look may have taken place that late, so the wait counts from then.
func (i Idle) ReadUntil(end time.Time) Idle {
	if i.Looks == 1 && end.After(i.Since) {
		i.Since = end
	}
	return i
}

// Failed notes a reading that has failed. A long gap with a failure in it is an outage, however slow the readings were before.
func (i Idle) Failed() Idle {
	i.longestGap = 0
	return i
}

// For is how long the queue has been unused.
func (i Idle) For() time.Duration {
	if i.Since.IsZero() {
		return 0
	}
	return max(0, i.Last.Sub(i.Since))
}

// Lasted reports whether the queue has been unused for so long, in enough looks.
func (i Idle) Lasted(long time.Duration) bool { return i.Looks >= enoughLooks && i.For() >= long }

func count(n *int64) int64 {
	if n == nil {
		return 0
	}
	return *n
}
