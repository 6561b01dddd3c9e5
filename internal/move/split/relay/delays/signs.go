package delays

import (
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// pollCounts is how long a poll counts as a consumer. It may have come from the management UI, unless another follows later.
	pollCounts = 10 * time.Minute
	// expiryCounts bridges the readings in which a burst hides that messages have expired.
	expiryCounts = 2 * time.Minute
	// longestOwnTTL is how long messages wait for their own TTL while none expires. Those that left earlier may have been purged.
	longestOwnTTL = 24 * time.Hour
	// overdueAfter is how long after the TTL of their queue messages count as having none. A policy gives it only to later messages.
	overdueAfter = 5 * time.Minute
)

// history is what has happened to one copy.
type history struct {
	// read is when it had these counters.
	read                                 time.Time
	published, delivered, polled, length int64
	// lastLinked is when a link may last have consumed from it, and lastExpiry when its counters last showed expired messages.
	lastArrival, lastPoll, lastLinked, lastExpiry time.Time
	// undelivered is the most messages that it has lost without a delivery, and lastLoss when that last grew.
	undelivered int64
	lastLoss    time.Time
}

// signs are what the copies of a queue show of its use.
type signs struct{ consumed, polled, expiring bool }

// observe adds this reading to the history of each copy of a queue.
func (r *Result) observe(q *snapshot.Queue) (found signs) {
	for _, s := range q.VHost.Sites {
		place := s.Place(q.Name)
		previous := r.previous.copies[place]
		next := previous
		if q.On(s) != nil && !q.ConsumersUnknown(s) {
			next = previous.after(s.WithDefinition(q.On(s)), hasLink(q, s), r.snap.Now)
		}
		r.Memory.copies[place] = next

		visited := next.consumedSince(previous, s) || next.polledAgain(previous)
		found.consumed = found.consumed || s.Consumed(q.Name) || visited
		found.polled = found.polled || r.snap.Age(next.lastPoll) < pollCounts
		found.expiring = found.expiring || r.snap.Age(next.lastExpiry) < expiryCounts
	}
	return found
}

func (h history) after(q *broker.Queue, linked bool, now time.Time) history {
	first := h.read.IsZero()
	next := h
	next.read = now
	next.published = snapshot.OrZero(q.Published)
	next.delivered = snapshot.OrZero(q.Delivered)
	next.polled = snapshot.OrZero(q.Polled)
	next.length = snapshot.OrZero(q.Messages)

	if first || next.published != h.published || next.length > h.length {
		next.lastArrival = now
	}
	if q.PolledLately || (!first && next.polled > h.polled) {
		next.lastPoll = now
	}
	if first || linked {
		next.lastLinked = now
	}
	if !linked && split.HasExpiredMessages(q) {
		return next.afterExpiry(split.Undelivered(q), now)
	}
	return next
}

func (h history) afterExpiry(undelivered int64, now time.Time) history {
	if undelivered > h.undelivered {
		h.undelivered = undelivered
		h.lastLoss = now
	}
	if now.Sub(h.lastLoss) < longestOwnTTL {
		h.lastExpiry = now
	}
	return h
}

// polledAgain reports whether a poller has returned after a pause, as a periodic job does.
func (h history) polledAgain(previous history) bool {
	return !previous.lastPoll.IsZero() && h.lastPoll.Sub(previous.lastPoll) >= pollCounts
}

// overdue reports whether a copy still had messages long after the last one should have expired.
func (h history) overdue(ttl time.Duration) bool {
	return h.length > 0 && h.read.Sub(h.lastArrival)-overdueAfter > ttl
}

// consumedSince reports whether a consumer has come and gone between two readings. The last deliveries to a link are counted late.
func (h history) consumedSince(previous history, s *snapshot.Site) bool {
	deliveredToConsumer := h.delivered-previous.delivered > max(0, h.polled-previous.polled)
	return deliveredToConsumer && previous.read.Sub(h.lastLinked) >= link.Patience(s.Vhost, link.StalledAfter)
}
