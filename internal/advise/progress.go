package advise

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// minOvertaken is how many messages each other consumer of a queue acknowledges, on average, while a stalled one gets none.
	minOvertaken = 100
	// minHoarded is how many messages a consumer holds while another one is idle.
	minHoarded = 10
)

func anyQueue(*queue) bool { return true }

// loops reports whether the same messages are delivered again and again, at any rate.
func (q *queue) loops() bool {
	return !q.before.At.IsZero() && q.deliveries().Loop()
}

func requeueLoop(c *check) {
	var subjects []Subject
	severity := c.causeOf(anyAlarm)
	c.balanced(anyQueue, func(q *queue) {
		switch {
		case q.loops():
			subjects = append(subjects, q.subject(q.requeued(), "%.0f redeliveries, %.0f acknowledgements, %.0f messages waiting",
				q.requeued(), q.acknowledged(), q.Ready.Value))
			if n, _ := c.overDeliveryLimit(q); (n > 0 && c.discards(q)) || q.overflows() {
				severity = Critical
			}
		case q.requeued() > 0 && q.acknowledged() == 0:
			c.skip("some queues redelivered messages and had no acknowledgement, too rarely to tell a loop from a restart: raise --sample")
		}
	})
	c.report(Finding{
		Severity: severity, Title: "Consumers requeue the same messages again and again", Subjects: subjects,
		Evidence: "Messages of " + count(len(subjects), "queue") + " are redelivered repeatedly, and are not acknowledged. " +
			"Their consumers requeue them, or crash while they handle them.",
		Effect: "The messages behind them are consumed, and the loop no longer takes CPU on the broker and the consumers.",
		Remedy: Remedy{Text: "Fix the error in the handler. If a message can never be handled, first give the queue a dead-letter " +
			"exchange that leads to a queue, and then reject the message with requeue=false. " +
			"A larger prefetch only makes the loop faster."},
	})
}

// surelyFailed reports whether more deliveries have failed than consumers could hold without the statistics showing it yet.
func (q *queue) surelyFailed() bool {
	_, held := q.held()
	most := max(2*held, q.published()+q.before.Messages.Value)
	if q.subscriptions >= max(q.before.Consumers.Value, q.Consumers.Value, 1) && increase(q.before.Stats.Got, q.Stats.Got) == 0 {
		most = min(most, q.prefetch)
	}
	return q.failed() > most
}

// fails reports whether nearly all deliveries of a queue appear to be rejected.
func (q *queue) fails() bool {
	return q.deliveries().MostlyFail() && !q.loops()
}

func failingConsumers(c *check) {
	var subjects []Subject
	rejected, complete := c.counted(func(l broker.Losses) Number { return l.AllRejected })
	c.balanced(anyQueue, func(q *queue) {
		switch {
		case !q.fails() || (complete && rejected == 0):
		case q.surelyFailed() || (2*rejected >= q.failed() && q.failed() > q.slack()):
			detail := fmt.Sprintf("about %.0f rejected, %.0f acknowledged", q.failed(), q.acknowledged())
			if through := c.downstream(q); slices.Contains(through, q) {
				detail += fmt.Sprintf("; they return through queue %q", through[0].Name)
			}
			subjects = append(subjects, q.subject(q.failed(), "%s", detail))
		default:
			c.skip(c.flagged("some deliveries were rejected, or are too recent for the statistics", "set --prometheus for each node, or raise --sample"))
		}
	})
	c.report(Finding{
		Severity: Warning, Title: "Consumers reject nearly every message", Subjects: subjects,
		Evidence: "The consumers of " + count(len(subjects), "queue") + " rejected most deliveries during the sample, without requeueing.",
		Effect:   "The messages are processed, and no longer circle through retry queues or fill dead-letter queues.",
		Remedy: Remedy{Text: "Fix the error in the handler. Limit the retries of a message by the count in its x-death header: " +
			"after the last one, publish it to a queue for failed messages, wait for the confirm, and acknowledge it."},
	})
}

// stuck reports whether the consumers of a queue held messages in both readings and settled none. If the statistics cannot tell, it
// records a gap.
func (c *check) stuck(q *queue) bool {
	switch before, after := q.held(); {
	case q.subscriptions > 0 && q.Consumers.Value == 0:
		c.skip("the statistics of some queues are older than their consumers")
	case q.consumed() > 0 || q.loops() || (q.fails() && q.surelyFailed()):
	case before > 0 && after > 0:
		return true
	case q.Ready.Value > 0 && (after > 0 || q.Consumers.Value > 0):
		c.skip("some consumers acknowledged nothing, and only one reading or none shows them holding messages")
	}
	return false
}

func stuckConsumers(c *check) {
	var backlogs, others []Subject
	waiting := false
	c.balanced(anyQueue, func(q *queue) {
		if !c.stuck(q) {
			return
		}
		_, held := q.held()
		subject := q.subject(q.Messages.Value, "%.0f messages unacknowledged, %.0f waiting", held, q.Ready.Value)
		if isBacklog(q.Queue) {
			backlogs, waiting = append(backlogs, subject), waiting || q.Ready.Value > 0
		} else if q.Ready.Value > 0 {
			others = append(others, subject)
		}
	})
	severity := c.severityOfBacklogs(backlogs)
	switch {
	case slices.ContainsFunc(others, func(s Subject) bool { return c.queueByName[key{s.VHost, s.Name}].overflows() }):
		severity = Critical
	case len(backlogs) == 0, !waiting && severity == Warning: // a long job, or the scheduled tasks that Celery's workers hold
		severity = Notice
	}
	subjects := slices.Concat(backlogs, others)
	c.report(Finding{
		Severity: severity, Title: "Consumers hold messages and acknowledge none", Subjects: subjects,
		Evidence: "The consumers of " + count(len(subjects), "queue") + " acknowledged nothing during the sample. " +
			"A handler that takes longer than the sample looks the same.",
		Effect: "The backlog is consumed.",
		Remedy: Remedy{Text: "Acknowledge each message after handling it, on the channel that delivered it. " +
			"Restart a consumer that hangs: its messages return to the queue. If a handler needs more than 30 minutes, " +
			"raise consumer_timeout, or the broker closes its channel."},
	})
}

// share is what the channel of a consumer did during the sample.
type share struct {
	// least and most are its unacknowledged messages in the two readings.
	least, most float64
	received    bool
}

// shares has the channels that have statistics in both readings.
func (c *check) shares() map[string]share {
	out := map[string]share{}
	for _, ch := range c.channels {
		if before, after := ch.before.Unacknowledged, ch.Unacknowledged; before.Known && after.Known {
			out[ch.Name] = share{min(before.Value, after.Value), max(before.Value, after.Value),
				increase(ch.before.Stats.Delivered, ch.Stats.Delivered) > 0}
		}
	}
	return out
}

func (c *check) holder(consumer Consumer, q *queue, held float64, more string) Subject {
	return c.client(consumer.Channel.Connection, q.VHost, consumer.Channel.User, held,
		fmt.Sprintf("holds %s of queue %q%s", count(int(held), "message"), q.Name, more))
}

func stalledConsumer(c *check) {
	var subjects []Subject
	shares := c.shares()
	c.eachConsumer(func(consumer Consumer, q *queue) {
		s, prefetch := shares[consumer.Channel.Name], consumer.Prefetch.Value
		if !s.received && prefetch > 0 && s.least >= prefetch && q.acknowledged() >= minOvertaken*max(q.Consumers.Value-1, 1) {
			subjects = append(subjects, c.holder(consumer, q, s.least, ""))
		}
	})
	c.report(Finding{
		Severity: Notice, Title: "A consumer holds its messages while the others work", Subjects: subjects,
		Evidence: "During the sample, " + count(len(subjects), "consumer") + " kept a full prefetch unacknowledged. " +
			"A long job looks the same.",
		Effect: "The held messages are processed, and a quorum queue can truncate its log.",
		Remedy: Remedy{Text: "Restart a consumer that hangs: its messages return to the queue."},
	})
}

func unevenConsumers(c *check) {
	var subjects []Subject
	shares, idle := c.shares(), map[*queue]int{}
	c.eachConsumer(func(consumer Consumer, q *queue) {
		s, known := shares[consumer.Channel.Name]
		if known && s.most == 0 && !s.received && q.Arguments["x-single-active-consumer"] != true {
			idle[q]++
		}
	})
	c.eachConsumer(func(consumer Consumer, q *queue) {
		before, after := q.held()
		if held := min(shares[consumer.Channel.Name].least, before, after); held >= minHoarded && idle[q] > 0 {
			subjects = append(subjects, c.holder(consumer, q, held, ", which has "+count(idle[q], "idle consumer")))
		}
	})
	c.report(Finding{
		Severity: Notice, Title: "Some consumers hold the work while others are idle", Subjects: subjects,
		Evidence: "During the sample, " + count(len(subjects), "consumer") + " had prefetched messages that idle consumers could " +
			"have handled. Scheduled tasks look the same.",
		Effect: "All consumers share the work, and the messages wait less.",
		Remedy: Remedy{Text: "If the handlers are slow, set basic.qos prefetch_count to between 2 and 5 for each concurrent handler. " +
			"Then restart the consumers: their messages return to the queue."},
	})
}
