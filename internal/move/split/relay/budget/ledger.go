package budget

import (
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// RabbitMQ counts no rejection. But it counts a message as published to a queue whether or not the queue takes it, so each rejection
// adds one to the gap of a relay: the published messages that are neither acknowledged nor in it. That stays after the relay has drained.

// counters are those of a relay at one reading.
type counters struct {
	published, acknowledged, polled, length int64
	at                                      time.Time
}

func countersOf(q *broker.Queue, now time.Time) counters {
	return counters{
		published:    snapshot.OrZero(q.Published),
		acknowledged: snapshot.OrZero(q.Acknowledged) + snapshot.OrZero(q.AutoAcknowledged),
		polled:       snapshot.OrZero(q.Polled),
		length:       snapshot.OrZero(q.Messages),
		at:           now,
	}
}

func (c counters) gap() int64 { return c.published - c.acknowledged - c.length }

// gapBetween returns bounds for the gap. The broker updates each counter at another time, so a gap can be wrong by as many messages as
// have passed. The bounds are equal when a relay pauses.
func gapBetween(earlier, later counters) (atLeast, atMost int64) {
	growth := later.length - earlier.length
	passed := max(later.published-earlier.published, later.acknowledged-earlier.acknowledged, growth, -growth)
	return min(earlier.gap(), later.gap()) - passed, max(earlier.gap(), later.gap()) + passed
}

// ledger follows the gap of one relay.
type ledger struct {
	last counters
	// explained is the gap that needs no report: it is counted already, or is older than the relay. It is nil until it is measured.
	explained *int64
}

// after returns the ledger with another reading, and the rejections that this proves. lag is how old statistics may be.
func (l ledger) after(now counters, lag time.Duration) (next ledger, rejected int64) {
	restarted := now.published < l.last.published || now.acknowledged < l.last.acknowledged
	switch {
	case l.last.at.IsZero():
		return ledger{last: now, explained: l.explained}, 0
	case restarted || now.polled != l.last.polled: // a poll can take a message without acknowledging it
		return ledger{last: now}, 0
	case now.at.Sub(l.last.at) < lag:
		return l, 0
	}

	// Dead letters arrive without being counted, and lower the gap for good.
	atLeast, explained := gapBetween(l.last, now)
	if l.explained != nil {
		explained = min(explained, *l.explained)
	}

	rejected = max(0, atLeast-explained)
	return ledger{last: now, explained: new(explained + rejected)}, rejected
}
