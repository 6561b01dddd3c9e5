package advise

import (
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	minAbandonedQueues = 1000
	// The log of a node is untruncated if it has more entries than these allow for the node, each quorum queue and each message in one.
	logEntriesOfNode, logEntriesPerQueue, logEntriesPerMessage = 100_000, 20_000, 10
	// minIdleConnections is how many connections without a consumer or traffic one client must hold.
	minIdleConnections = 500
	// minQueueChurn is in queues per second.
	minQueueChurn = 10
	// minDelayed is how many messages an exchange of the delayed-message plugin must hold.
	minDelayed = 10_000
)

func abandonedQueues(c *check) {
	type tally struct {
		all, unread float64
		example     string
	}
	vhosts := map[string]tally{}
	for _, q := range c.configured() {
		t := vhosts[q.VHost]
		t.all++
		if q.unread() && q.Type != broker.Stream && !q.ofMQTTSession() && !q.ofWarren() {
			t.unread, t.example = t.unread+1, q.Name
		}
		vhosts[q.VHost] = t
	}
	var subjects []Subject
	for name, t := range vhosts {
		// An application with a retry queue and a dead-letter queue for each of its queues reads a third of them.
		if t.unread >= minAbandonedQueues && t.unread > 0.75*t.all {
			subjects = append(subjects, Subject{Kind: "vhost", Name: name, weight: t.unread,
				Detail: fmt.Sprintf("%.0f of %.0f queues, such as %.100q", t.unread, t.all, t.example)})
		}
	}
	c.report(Finding{
		Severity: c.causeOf(outOfRoom), Title: "Most queues have no consumer", Subjects: subjects,
		Evidence: fmt.Sprintf("Nothing consumed from %d or more queues of a vhost during the sample. ", minAbandonedQueues) +
			"Applications leave such queues behind if they declare one for each reply, result or restart.",
		Effect: "Frees the memory and the files of each queue, and shortens the start of a node.",
		Remedy: Remedy{Text: "Declare temporary queues as exclusive, or use direct reply-to. " +
			"Then consume the messages that you need, and " +
			"run rabbitmqctl delete_queue -p VHOST QUEUE --if-empty --if-unused for each queue that no application needs. " +
			"A quorum queue rejects those flags: unbind it, and check that it has no messages and no consumers before you delete it."},
	})
}

func untruncatedLog(c *check) {
	queues, messages := 0.0, 0.0
	for _, q := range c.queues {
		if q.Type == broker.Quorum {
			queues, messages = queues+1, messages+max(q.before.Messages.Value, q.Messages.Value)
		}
	}
	if queues == 0 || c.Inputs[Queues].Gap != "" {
		return
	}
	entries := func(m Metrics) float64 { return m.RaftWritten.Value - m.RaftSnapshot.Value }
	var subjects []Subject
	for _, n := range c.nodes {
		least := min(entries(n.before.Metrics), entries(n.Metrics))
		if !n.before.Metrics.RaftSnapshot.Known || !n.Metrics.RaftSnapshot.Known {
			c.skip(c.flagged("only the metrics of RabbitMQ 4.1 and earlier have the length of the quorum queues' logs", "set --prometheus"))
		} else if least > logEntriesOfNode+logEntriesPerQueue*queues+logEntriesPerMessage*messages {
			subjects = append(subjects, n.subject(least, "%.0f log entries for %s", least, count(int(messages), "message")))
		}
	}
	c.report(Finding{
		Severity: c.causeOf(anyAlarm), Title: "Quorum queues do not truncate their logs", Subjects: subjects,
		Evidence: "A quorum queue keeps its log from the oldest message that is not acknowledged, including all later messages.",
		Effect:   "Frees the disk space of the messages that were consumed.",
		Remedy: Remedy{Text: "Find the quorum queue whose unacknowledged messages never fall to 0, and restart the consumer that holds " +
			"one: the message returns to the queue. Do not delete segment files."},
	})
}

// idleConnections counts by peer the AMQP 0-9-1 connections that had no consumer and no traffic during the sample.
func (c *check) idleConnections() map[peer]float64 {
	idle := map[peer]float64{}
	if channels := c.Inputs[Channels]; !channels.Read || channels.Gap != "" || !c.Inputs[Rates].Read {
		return idle
	}
	used := map[string]bool{}
	for _, ch := range c.channels {
		used[ch.Connection.Name] = used[ch.Connection.Name] || !ch.idle()
	}
	for _, connection := range c.connections {
		if connection.Protocol == "AMQP 0-9-1" && !used[connection.Name] {
			idle[peer{connection.VHost, connection.User, connection.Host}]++
		}
	}
	return idle
}

func queueChurn(c *check) {
	if churn := c.churn(func(t Totals) (Number, Number) { return t.Churn.QueuesCreated, t.Churn.QueuesDeleted }); churn >= minQueueChurn {
		c.report(Finding{
			Severity: Warning, Title: "Clients declare and delete queues continuously", Subjects: c.orCluster(nil),
			Evidence: "Queues are created and deleted at " + perSecond(churn) + ".",
			Effect:   "Saves two changes of the metadata on all nodes for each operation.",
			Remedy:   Remedy{Text: "Keep one reply queue for each process, or use direct reply-to."},
		})
	}
}

func streamRetention(c *check) {
	var subjects []Subject
	for _, q := range c.configured() {
		switch {
		case q.Type != broker.Stream || q.has("max-age", "max-length-bytes"):
		case !q.Messages.Known:
			c.skip("the broker did not report the length of some streams")
		case q.Messages.Value >= minBacklog:
			subjects = append(subjects, q.subject(q.Messages.Value, "%s", count(int(q.Messages.Value), "message")))
		}
	}
	severity := Notice
	if c.causeOf(diskAlarm) == Critical { // the broker does not report a stream's size, so any of them can be the cause
		severity = Critical
	}
	c.report(Finding{
		Severity: severity, Title: "Streams have no retention limit", Subjects: subjects,
		Evidence: "A stream keeps its messages after they are consumed, and neither max-age nor max-length-bytes applies to " +
			count(len(subjects), "stream") + ".",
		Effect: "The streams stop growing before they raise the disk alarm, which blocks the publishers of the whole cluster.",
		Remedy: Remedy{Text: "Decide how far back consumers must be able to read, and add max-age or max-length-bytes to the policy " +
			"of each stream. RabbitMQ then deletes older messages, whether or not they were consumed."},
	})
}

func delayedMessages(c *check) {
	var subjects []Subject
	for _, e := range c.After.Exchanges {
		if e.Delayed.Value >= minDelayed {
			subjects = append(subjects, Subject{Kind: "exchange", VHost: e.VHost, Name: e.Name, weight: e.Delayed.Value,
				Detail: count(int(e.Delayed.Value), "delayed message")})
		}
	}
	severity := Notice
	if c.causeOf(memoryAlarm) == Critical {
		severity = Critical
	}
	c.report(Finding{
		Severity: severity, Title: "The delayed-message plugin holds many messages", Subjects: subjects,
		Evidence: "The plugin keeps each delayed message in the memory of one node, without a replica, and no queue shows it. " +
			"The counts are those of the node that answered.",
		Effect: "Waiting messages are stored on disk, and no longer raise the memory alarm.",
		Remedy: Remedy{Text: "Publish new delayed messages to a queue with a message TTL whose dead-letter exchange leads to their " +
			"destination, one queue for each delay, or keep them in a database. Keep the exchange and the plugin until " +
			"the held messages are due on every node: removing either loses them."},
	})
}
