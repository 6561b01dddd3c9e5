package split

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Notes about delay queues. The operator decides from the brokers which queues those are, so they do not enter the hash.
const (
	DelaysKept      Code = "DelaysKept"
	DelayMayRestart Code = "DelayMayRestart"
)

func init() { maps.Copy(meanings, delayMeanings) }

var delayMeanings = map[Code]meaning{
	DelaysKept: {queues, Notes, "While these delay queues have no consumers, their messages expire on the cluster that has them, and so " +
		"keep their delay. Keep the previous home running for the named time after its last publisher has moved. The longest time comes first. " +
		"If one is a work queue whose consumers are scaled to zero, start a consumer once, so that its backlog moves."},
	DelayMayRestart: {queues, Notes, "These queues dead-letter and have no consumers, but for the named cause a shovel moves their messages, " +
		"which restarts each TTL. If they are delay queues, use relays, and list those that are still named here in sharedQueues."},
}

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

func orZero[T int64 | float64](n *T) T { return *cmp.Or(n, new(T)) }

// Undelivered counts the published messages that have left a queue without a delivery.
func Undelivered(q *broker.Queue) int64 {
	return orZero(q.Published) - orZero(q.Delivered) - orZero(q.Messages)
}

// HasExpiredMessages reports whether messages have left a queue by themselves. That is the only sign of a per-message TTL.
func HasExpiredMessages(q *broker.Queue) bool {
	uncounted := int64(orZero(q.PublishRate) * statisticsSeconds)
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
	return orZero(q.Delivered)-orZero(q.Polled) > max(0, Undelivered(q))
}

// mayDelay reports whether a queue dead-letters, and shows no consumer.
func mayDelay(q *broker.Queue) bool { return orZero(q.Consumers) == 0 && DelayOf(q).DeadLetters }

// keepsDelayed reports whether a queue on target number i can be a previous home, whose messages are left to expire. On a cluster that
// is new to the split, it belongs to another application.
func (p *planner) keepsDelayed(i int, q *broker.Queue) bool {
	layout := p.in.Layout
	member := layout == nil || (layout.Approved != nil && slices.Contains(layout.Approved.Members(), p.plan.Targets[i].Key))
	return p.in.Relayed && member && mayDelay(q)
}

// delayNote is what a plan reports of one delay queue.
type delayNote struct {
	code   Code
	detail string
	ttl    time.Duration
}

// delays reports for how long the delay queues that move need their previous home.
func (p *planner) delays() {
	var notes []delayNote
	for _, v := range p.vhosts {
		for i, q := range v.queues {
			has := &v.has.Queues[i]
			if q.stays() || !mayDelay(has) || WasConsumed(has) {
				continue
			}
			if note := judgeDelay(q, has); note.code != "" {
				note.detail = v.named(q.Name) + " (" + note.detail + ")"
				notes = append(notes, note)
			}
		}
	}

	// A finding has only a few examples.
	slices.SortStableFunc(notes, func(a, b delayNote) int { return cmp.Compare(b.ttl, a.ttl) })
	for _, note := range notes {
		p.find(note.code, note.detail)
	}
}

func judgeDelay(q *Queue, has *broker.Queue) delayNote {
	delay := DelayOf(has)
	local := q.Relay == LocalCopies || (delay.TTL != nil && Expiry(has.Arguments) > 0)
	expires := delay.TTL != nil || local || HasExpiredMessages(has)

	switch {
	case !expires && orZero(has.Messages) == 0:
		return delayNote{}
	case !expires:
		return delayNote{code: DelayMayRestart, detail: "no known TTL"}
	case q.Relay == "":
		return delayNote{code: DelayMayRestart, detail: "no relays"}
	case delay.QueueExpires && !local:
		return delayNote{code: DelayMayRestart, detail: "it expires"}
	case delay.TTL == nil:
		return delayNote{code: DelaysKept, detail: "per-message TTL", ttl: longestLasts}
	}
	return delayNote{code: DelaysKept, detail: delay.TTL.String(), ttl: *delay.TTL}
}
