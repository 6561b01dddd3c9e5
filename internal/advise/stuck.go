package advise

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
)

const (
	// minRequeueRate is in redeliveries per second.
	minRequeueRate = 10
	// minRequeueRounds is how often the unacknowledged messages return during a sample. After a consumer's restart they return once.
	minRequeueRounds = 3
	// maxRetryShare is how many redeliveries for each acknowledgement can be retries that succeed.
	maxRetryShare = 1
	// minAlarmBytes is the size from which a short or intended backlog, such as that of a dead-letter queue, may explain an alarm.
	minAlarmBytes = 100 * mebi
	// A backlog of minSlowBacklog messages is slow if a message waits longer than maxWaitSeconds, and the backlog lasts longer than
	// maxDrainSeconds.
	minSlowBacklog, maxWaitSeconds, maxDrainSeconds = 10_000, 60, 900
	// minOvertaken is how many messages each other consumer of a queue acknowledges, on average, while a stalled one gets none.
	minOvertaken = 100
)

// held is the number of unacknowledged messages in both readings.
func (q *queue) held() (before, after float64) {
	return max(q.before.Messages.Value-q.before.Ready.Value, 0), max(q.Messages.Value-q.Ready.Value, 0)
}

// handedOut is the number of deliveries during the sample that need an acknowledgement.
func (q *queue) handedOut() float64 {
	return increase(q.before.Stats.Delivered, q.Stats.Delivered) + increase(q.before.Stats.Got, q.Stats.Got)
}

func (q *queue) acknowledged() float64 {
	return increase(q.before.Stats.Acknowledged, q.Stats.Acknowledged)
}

// requeueRate is the rate at which the same messages are delivered again and again; 0 if they are not.
func (q *queue) requeueRate() float64 {
	before, after := q.held()
	requeued := min(increase(q.before.Stats.Redelivered, q.Stats.Redelivered), q.handedOut()-q.acknowledged())
	least := max(minRequeueRounds*max(before, after), maxRetryShare*q.acknowledged())
	if rate := q.rate(Number{}, broker.Known(requeued)); rate >= minRequeueRate && requeued > least {
		return rate
	}
	return 0
}

func requeueLoop(c *check) {
	var subjects []Subject
	for _, q := range c.queues {
		if rate := q.requeueRate(); rate > 0 && !broker.OfRelay(q.Policy) {
			subjects = append(subjects, q.subject(rate, "%s redeliveries without an acknowledgement", perSecond(rate)))
		}
	}
	c.report(Finding{
		Severity: c.causeOf(anyAlarm), Title: "Consumers requeue the same messages again and again", Subjects: subjects,
		Evidence: "Messages of " + count(len(subjects), "queue") + " are redelivered continuously, and are not acknowledged.",
		Effect:   "The messages behind them are consumed, and the loop no longer takes CPU on the broker and the consumers.",
		Remedy: Remedy{Text: "Fix the error in the handler. If a message can never be handled, first give the queue a dead-letter " +
			"exchange that leads to a queue, and then reject the message with requeue=false. " +
			"A larger prefetch only makes the loop faster."},
	})
}

// backlogs visits the queues that held minBacklog messages, or minAlarmBytes, in both readings. A stream keeps what was consumed, and
// splits and migrations report the backlogs of their own queues.
func (c *check) backlogs(visit func(*queue)) {
	for _, q := range c.configured() {
		switch {
		case q.Type == broker.Stream || q.ofWarren():
		case !q.Messages.Known || !q.before.Messages.Known || !q.Consumers.Known || !q.before.Consumers.Known:
			c.skip("the broker did not report the length of some queues in both readings")
		case min(q.before.Messages.Value, q.Messages.Value) >= minBacklog, min(q.before.Bytes.Value, q.Bytes.Value) >= minAlarmBytes:
			visit(q)
		}
	}
}

func reached(used, limit Number) bool { return used.Known && limit.Known && used.Value >= limit.Value }

func memoryAlarm(n node) bool { return reached(n.MemoryUsed, n.MemoryLimit) }
func diskAlarm(n node) bool   { return reached(n.DiskFreeLimit, n.DiskFree) }
func anyAlarm(n node) bool    { return memoryAlarm(n) || diskAlarm(n) }

// outOfRoom reports whether a node has no memory or no file descriptor for another connection or queue.
func outOfRoom(n node) bool { return memoryAlarm(n) || reached(n.FilesUsed, n.FilesLimit) }

// causeOf is the severity of a finding that can cause a symptom. While a node has that symptom, its cause is critical too, and so ranks
// above it.
func (c *check) causeOf(symptom func(node) bool) Severity {
	if slices.ContainsFunc(c.nodes, symptom) {
		return Critical
	}
	return Warning
}

// severityOfBacklogs is that of causeOf, except that small backlogs do not explain an alarm while another queue holds a large one.
func (c *check) severityOfBacklogs(subjects []Subject) Severity {
	large := func(q *queue) bool { return q.Bytes.Value >= minAlarmBytes }
	if slices.ContainsFunc(c.queues, large) &&
		!slices.ContainsFunc(subjects, func(s Subject) bool { return large(c.queueByName[key{s.VHost, s.Name}]) }) {
		return Warning
	}
	return c.causeOf(anyAlarm)
}

func stuckConsumers(c *check) {
	var subjects []Subject
	waiting := false
	c.backlogs(func(q *queue) {
		before, after := q.held()
		switch {
		case before == 0 || after == 0:
		case q.Stats.Delivered.Value < q.before.Stats.Delivered.Value || q.Stats.Acknowledged.Value < q.before.Stats.Acknowledged.Value:
			c.skip("some queues restarted during the sample")
		case q.Stats.Delivered.Value+q.Stats.Got.Value < after:
			c.skip("the broker counts the acknowledgements of a queue only for AMQP 0-9-1 consumers")
		case q.acknowledged() == 0 && q.handedOut() <= 2*(after-before): // more deliveries mean that the consumers reject messages
			subjects = append(subjects, q.subject(q.Messages.Value, "%.0f messages unacknowledged, %.0f waiting", after, q.Ready.Value))
			waiting = waiting || q.Ready.Value > 0
		}
	})
	severity := c.severityOfBacklogs(subjects)
	if !waiting && severity == Warning {
		severity = Notice // Celery's workers hold their scheduled tasks
	}
	c.report(Finding{
		Severity: severity, Title: "Consumers hold messages and acknowledge none", Subjects: subjects,
		Evidence: "The consumers of " + count(len(subjects), "queue") + " with a backlog acknowledged nothing during the sample. " +
			"A handler that takes longer than the sample looks the same.",
		Effect: "The backlog is consumed.",
		Remedy: Remedy{Text: "Acknowledge each message after handling it, on the channel that delivered it. " +
			"Restart a consumer that hangs: its messages return to the queue. If a handler needs more than 30 minutes, " +
			"raise consumer_timeout, or the broker closes its channel."},
	})
}

// unread reports whether a queue had no consumer in either reading, and was not polled in between.
func (q *queue) unread() bool {
	polls := increase(q.before.Stats.GotAutoAck, q.Stats.GotAutoAck) + increase(q.before.Stats.GotEmpty, q.Stats.GotEmpty)
	return q.before.Consumers == broker.Known(0) && q.Consumers == broker.Known(0) && q.handedOut()+polls == 0
}

// ofMQTTSession reports whether the MQTT plugin manages a queue and its consumer. A session may be offline.
func (q *queue) ofMQTTSession() bool { return strings.HasPrefix(q.Name, "mqtt-subscription-") }

func noConsumers(c *check) {
	var subjects []Subject
	c.backlogs(func(q *queue) {
		intended := q.has("message-ttl") || q.keepsNewest() || c.holdsDeadLetters(q) || q.ofMQTTSession() ||
			strings.HasSuffix(q.Name, "_error") || strings.HasSuffix(q.Name, "_skipped") // those of MassTransit
		if !q.unread() || (intended && (q.Bytes.Value < minAlarmBytes || c.causeOf(anyAlarm) != Critical)) {
			return
		}
		detail := count(int(q.Messages.Value), "message")
		if q.Bytes.Known {
			detail += ", " + size(q.Bytes.Value)
		}
		subjects = append(subjects, q.subject(q.Bytes.Value+q.Messages.Value, "%s", detail))
	})
	c.report(Finding{
		Severity: c.severityOfBacklogs(subjects), Title: "Backlogs have no consumer", Subjects: subjects,
		Evidence: "Nothing consumed from " + count(len(subjects), "queue") + " with a backlog during the sample. " +
			"That can be intended for a queue of failed or delayed messages.",
		Effect: "The messages are processed, and no longer take disk space and memory.",
		Remedy: Remedy{Text: "Start the consumers of these queues. If they are running, search the broker's log for a channel error, " +
			"such as an acknowledgement timeout, and make them subscribe again after one. " +
			"If no application needs a queue any more, unbind it, and decide whether to keep its messages."},
	})
}

func slowConsumers(c *check) {
	var subjects []Subject
	c.backlogs(func(q *queue) {
		consumed := q.rate(q.before.Stats.Acknowledged, q.Stats.Acknowledged)
		shrinking := q.rate(q.Ready, q.before.Ready)
		least := max(minSlowBacklog, maxDrainSeconds*shrinking, maxWaitSeconds*consumed)
		if consumed > 0 && q.requeueRate() == 0 && q.Ready.Value >= least {
			subjects = append(subjects, q.subject(q.Ready.Value, "%.0f messages ready, %s acknowledged by %s",
				q.Ready.Value, perSecond(consumed), count(int(q.Consumers.Value), "consumer")))
		}
	})
	c.report(Finding{
		Severity: c.severityOfBacklogs(subjects), Title: "Consumers do not keep up", Subjects: subjects,
		Evidence: "At the rates of the sample, the backlog of " + count(len(subjects), "queue") + " lasts for more than 15 minutes.",
		Effect:   "Messages wait less, and no longer take disk space and memory.",
		Remedy:   Remedy{Text: "Add consumers, or speed up what their handlers wait for, such as a database."},
	})
}

func stalledConsumer(c *check) {
	holding := map[string]float64{}
	for _, ch := range c.channels {
		if !ch.isNew && increase(ch.before.Stats.Delivered, ch.Stats.Delivered) == 0 {
			holding[ch.Name] = min(ch.before.Unacknowledged.Value, ch.Unacknowledged.Value)
		}
	}
	var subjects []Subject
	c.eachConsumer(func(consumer Consumer, q *queue) {
		held := holding[consumer.Channel.Name]
		if held >= consumer.Prefetch.Value && consumer.Prefetch.Value > 0 && q.acknowledged() >= minOvertaken*max(q.Consumers.Value-1, 1) {
			subjects = append(subjects, c.client(consumer.Channel.Connection, q.VHost, consumer.Channel.User, held,
				fmt.Sprintf("holds %s of queue %q", count(int(held), "message"), q.Name)))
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
