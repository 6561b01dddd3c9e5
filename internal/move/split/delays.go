package split

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// statisticsSeconds is how much older one counter of a queue may be than another.
const statisticsSeconds = 10

// Delay is how a queue passes on the messages that expire in it.
type Delay struct {
	// DeadLetters: they go to Exchange.
	DeadLetters bool
	Exchange    string
	// TTL is nil if only their own expiration applies.
	TTL *time.Duration
	// QueueExpires: the queue is deleted with its messages once it is unused.
	QueueExpires bool
}

// DelayOf reads the arguments and the effective policy of a queue.
func DelayOf(q *broker.Queue) (delay Delay) {
	settings := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	delay.Exchange, delay.DeadLetters = settings["dead-letter-exchange"].(string)
	delay.QueueExpires = settings["expires"] != nil
	if milliseconds, given := settings["message-ttl"].(int64); given {
		delay.TTL = new(time.Duration(milliseconds) * time.Millisecond)
	}
	return delay
}

// Undelivered counts the published messages that have left a queue without a delivery.
func Undelivered(q *broker.Queue) int64 {
	return ptr.Deref(q.Published, 0) - ptr.Deref(q.Delivered, 0) - ptr.Deref(q.Messages, 0)
}

// HasExpiredMessages reports whether messages have left a queue by themselves. That is the only sign of a per-message TTL.
func HasExpiredMessages(q *broker.Queue) bool {
	uncounted := int64(ptr.Deref(q.PublishRate, 0) * statisticsSeconds)
	if lengthUnknown(q) || Undelivered(q) <= uncounted {
		return false
	}

	// A length limit removes messages too.
	settings := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	return settings["max-length"] == nil && settings["max-length-bytes"] == nil
}

// WasConsumed reports whether consumers have taken most of the messages that have left a queue. A delay queue that has been a relay
// has some deliveries too.
func WasConsumed(q *broker.Queue) bool {
	return ptr.Deref(q.Delivered, 0)-ptr.Deref(q.Polled, 0) > max(0, Undelivered(q))
}

// Expiry returns how long a queue with these arguments lives without being used; 0 if it does not expire.
func Expiry(arguments map[string]any) time.Duration {
	milliseconds, _ := arguments["x-expires"].(int64)
	return time.Duration(milliseconds) * time.Millisecond
}

// Delays reports whether a queue passes its messages on after a time.
func Delays(q *broker.Queue) bool {
	_, _, passes := DeadLetterRoute(q)
	return passes && q.Arguments["x-message-ttl"] != nil
}
