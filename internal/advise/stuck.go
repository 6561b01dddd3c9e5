package advise

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/symptoms"
)

const (
	// minAlarmBytes is the size from which a short or intended backlog, such as that of a dead-letter queue, may explain an alarm.
	minAlarmBytes = symptoms.BacklogBytes
	// A backlog of minSlowBacklog messages is slow if a message waits longer than maxWaitSeconds, and the backlog lasts longer than
	// maxDrainSeconds.
	minSlowBacklog, maxWaitSeconds, maxDrainSeconds = 10_000, 60, 900
)

// backlogs visits the queues that held minBacklog messages, or minAlarmBytes, in both readings. A stream keeps what was consumed, and
// splits and migrations report the backlogs of their own queues.
func (c *check) backlogs(visit func(*queue)) {
	for _, q := range c.configured() {
		switch {
		case q.Type == broker.Stream || q.ofWarren():
		case !q.Messages.Known || !q.before.Messages.Known || !q.Consumers.Known || !q.before.Consumers.Known:
			c.skip(noLength)
		case isBacklog(&q.before) && isBacklog(q.Queue):
			visit(q)
		case isBacklog(q.Queue):
			c.skip("some backlogs are younger than the sample, or the first reading of their queues was out of date")
		}
	}
}

func isBacklog(q *Queue) bool {
	return symptoms.IsBacklog(q.Messages.Value, q.Bytes.Value)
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
// The cause of a backlog is critical too while its queue loses messages at its length limit.
func (c *check) severityOfBacklogs(subjects []Subject) Severity {
	if slices.ContainsFunc(subjects, func(s Subject) bool { return c.queueByName[key{s.VHost, s.Name}].overflows() }) {
		return Critical
	}
	large := func(q *queue) bool { return q.Bytes.Value >= minAlarmBytes }
	if slices.ContainsFunc(c.queues, large) &&
		!slices.ContainsFunc(subjects, func(s Subject) bool { return large(c.queueByName[key{s.VHost, s.Name}]) }) {
		return Warning
	}
	return c.causeOf(anyAlarm)
}

// unread reports whether a queue had no consumer in either reading, and was not polled in between.
func (q *queue) unread() bool {
	polls := increase(q.before.Stats.GotAutoAck, q.Stats.GotAutoAck) + increase(q.before.Stats.GotEmpty, q.Stats.GotEmpty)
	return q.before.Consumers == broker.Known(0) && q.Consumers == broker.Known(0) && q.handedOut()+polls == 0
}

// ofMQTTSession reports whether the MQTT plugin manages a queue and its consumer. A session may be offline.
func (q *queue) ofMQTTSession() bool { return symptoms.OfMQTTSession(q.Name) }

// needsNoConsumer reports whether a queue is configured or named to hold messages that no application consumes.
func (c *check) needsNoConsumer(q *queue) bool {
	// A work queue receives dead letters too, from its delay and retry queues.
	works := q.Stats.Published.Value > 0 && (q.wasConsumed() || slices.Contains(c.downstream(q), q))
	return q.has("message-ttl") || q.keepsNewest() || (c.holdsDeadLetters(q) && !works) || symptoms.NamedToHold(q.Name)
}

func (c *check) reportDelayQueues(subjects []Subject) {
	severity := Notice
	if slices.ContainsFunc(subjects, func(s Subject) bool { return c.queueByName[key{s.VHost, s.Name}].Bytes.Value >= minAlarmBytes }) &&
		c.causeOf(anyAlarm) == Critical {
		severity = Critical
	}
	c.report(Finding{
		Severity: severity, Title: "Backlogs appear to wait in delay queues", Subjects: subjects,
		Evidence: "No consumer has received a message from " + count(len(subjects), "queue") + " whose dead letters lead to a " +
			"consumer. The broker does not report whether the messages have an expiration.",
		Effect: "Delayed messages are processed when they are due.",
		Remedy: Remedy{Text: "A delay queue needs no change, except room on the nodes. Do not consume from it, unbind it or purge it: " +
			"its messages would be processed early, or lost. If the publishers set no expiration, " +
			"it is a work queue that lacks consumers."},
	})
}

func noConsumers(c *check) {
	var subjects, delaying []Subject
	c.backlogs(func(q *queue) {
		explainsAlarm := q.Bytes.Value >= minAlarmBytes && c.causeOf(anyAlarm) == Critical
		if !q.unread() || (c.needsNoConsumer(q) && !explainsAlarm) {
			return
		}
		detail := count(int(q.Messages.Value), "message")
		if q.Bytes.Known {
			detail += ", " + size(q.Bytes.Value)
		}
		if to := c.delaysFor(q); to != nil {
			delaying = append(delaying, q.subject(q.Bytes.Value+q.Messages.Value, "%s, which expire into queue %q", detail, to.Name))
		} else {
			subjects = append(subjects, q.subject(q.Bytes.Value+q.Messages.Value, "%s", detail))
		}
	})
	c.reportDelayQueues(delaying)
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
		if consumed > 0 && !q.loops() && q.Ready.Value >= least {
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
