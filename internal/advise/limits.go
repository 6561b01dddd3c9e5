package advise

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// A queue is full from this share of its limit, because its consumers keep making room. A quorum queue that has reached its limit
	// refuses messages until it is below 80 % of it.
	fullClassic, fullQuorum = 0.95, 0.8
	// minRefusedShare of the published messages is more than those in flight, which are unconfirmed too.
	minRefusedShare = 0.05
	// maxLatestValues is the length limit up to which a queue holds the latest values rather than work.
	maxLatestValues = 10
)

// fill is the share of the nearest length limit that a reading of the queue uses; 0 without a limit.
func (q *queue) fill(reading *Queue) (share float64, detail string) {
	if limit, set := q.settings["max-length"].(int64); set && reading.Ready.Known {
		share, detail = 1, fmt.Sprintf("%.0f of %s", reading.Ready.Value, count(int(limit), "message"))
		if limit > 0 {
			share = reading.Ready.Value / float64(limit)
		}
	}
	if limit, set := q.settings["max-length-bytes"].(int64); set && reading.ReadyBytes.Known {
		next := reading.ReadyBytes.Value / max(reading.Ready.Value, 1) // the queue is full if another such message does not fit
		if bytes := (reading.ReadyBytes.Value + next) / max(float64(limit), 1); bytes > share {
			share, detail = bytes, fmt.Sprintf("%.0f of %d bytes", reading.ReadyBytes.Value, limit)
		}
	}
	return share, detail
}

func (q *queue) limited() bool { return q.has("max-length", "max-length-bytes") }

// refuses reports whether a queue rejects new messages at its length limit.
func (q *queue) refuses() bool { return q.limited() && !q.keepsNewest() }

// meantToDrop reports whether a queue drops its oldest messages on purpose: its owner chose drop-head, rather than getting it as the
// default of a length limit, or the queue is temporary, very short, or a store of dead letters, which no client publishes to or consumes.
func (q *queue) meantToDrop() bool {
	limit, set := q.settings["max-length"].(int64)
	store := strings.HasSuffix(q.Name, deadLetterName) || q.Stats.Published.Value+q.Consumers.Value == 0
	return q.keepsNewest() && (q.has("overflow") || store || !q.permanent() || q.ofMQTTSession() || (set && limit <= maxLatestValues))
}

// protectsMessages reports whether a queue at its length limit refuses or drops messages that its owner expects it to keep.
func (q *queue) protectsMessages() bool {
	return q.refuses() || (q.limited() && !q.meantToDrop() && !q.has(deadLetterExchange))
}

// overflowed is the number of messages that did not fit into a full queue.
func (q *queue) overflowed() float64 {
	full := fullClassic
	if q.Type == broker.Quorum && q.refuses() {
		full = fullQuorum
	}
	before, _ := q.fill(&q.before)
	after, _ := q.fill(q.Queue)
	if n := q.undelivered(); n > 0 && q.before.Messages.Known && (after >= 1 || (max(before, after) >= full && n > q.slack())) {
		return n
	}
	return 0
}

// couldFill reports whether a queue received enough messages to reach its limit between the readings.
func (q *queue) couldFill() bool {
	limit, _ := q.settings["max-length"].(int64)
	return q.has("max-length-bytes") || q.before.Messages.Value+q.published() >= float64(limit)
}

func (q *queue) overflows() bool { return q.protectsMessages() && q.overflowed() > 0 }

func (q *queue) lost(n float64, what string) Subject {
	return q.subject(n, "%s about %.0f; %.0f published, %.0f consumed, %.0f in the queue", what, n, q.published(), q.consumed(),
		q.Messages.Value)
}

func refusedMessages(c *check) {
	var subjects []Subject
	var drained []*queue // they may have been full between the readings
	unconfirmed, _ := c.counted(func(l broker.Losses) Number { return l.Unconfirmed })
	c.balanced((*queue).refuses, func(q *queue) {
		if n := q.overflowed(); n > 0 {
			subjects, unconfirmed = append(subjects, q.lost(n, "refused")), unconfirmed-n
		} else if q.undelivered() > q.slack() && q.couldFill() {
			drained = append(drained, q)
		} else if share, _ := q.fill(q.Queue); share >= 1 {
			c.skip("a full queue does not count the dead letters, or the messages of other protocols than AMQP 0-9-1, that it refuses")
		}
	})
	for _, q := range drained {
		if 2*unconfirmed >= q.undelivered() && q.undelivered() > minRefusedShare*q.published() {
			subjects = append(subjects, q.lost(q.undelivered(), "refused"))
		} else {
			c.skip("the counters of some queues with a length limit do not add up, and the queues were not full in either reading")
		}
	}
	c.report(Finding{
		Severity: Critical, Title: "Full queues refuse messages", Subjects: subjects,
		Evidence: "During the sample, " + count(len(subjects), "queue") + " at a length limit rejected new messages. " +
			"A publisher with confirms gets a basic.nack; without confirms, the message is lost.",
		Effect: "The queues accept messages again.",
		Remedy: Remedy{Text: "Start or add consumers, or speed up their handlers, until the queues are below their limits. " +
			"Publish with confirms, and resend each rejected message after a delay."},
	})
}

func queueNearLimit(c *check) {
	var subjects []Subject
	for _, q := range c.configured() {
		switch share, detail := q.fill(q.Queue); {
		case q.Type == broker.Stream || q.ofWarren() || !q.protectsMessages():
		case q.settings["max-length"] == int64(0): // it is closed to publishers, as during a migration
		case !q.Ready.Known:
			c.skip(noLength)
		case share > maxUse && q.Ready.Value > 0:
			if left := timeToLimit(share, 1, q.fillRate()); left != "" {
				detail += "; full in " + left
			}
			subjects = append(subjects, q.subject(share, "%s", detail))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Queues are close to their length limit", Subjects: subjects,
		Evidence: "More than 70 % of the length limit is in use in " + count(len(subjects), "queue") + ".",
		Effect:   "The queues have room for a burst. At its limit, a queue refuses new messages or drops its oldest.",
		Remedy: Remedy{Text: "Start or add consumers, or speed up their handlers. Replay or remove the messages of a dead-letter queue. " +
			"If a queue is meant to keep only its newest messages, add overflow: drop-head to its policy."},
	})
}

// fillRate is the share of its limit that a queue gained per second.
func (q *queue) fillRate() float64 {
	before, known := q.fill(&q.before)
	after, _ := q.fill(q.Queue)
	if known == "" {
		return 0
	}
	return q.rate(broker.Known(before), broker.Known(after))
}
