package advise

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func partition(c *check) {
	var subjects []Subject
	for _, n := range c.nodes {
		if len(n.Partitions) > 0 {
			subjects = append(subjects, n.subject(float64(len(n.Partitions)), "partitioned from %s", strings.Join(n.Partitions, ", ")))
		}
	}
	c.report(Finding{
		Severity: Critical, Title: "The cluster is partitioned", Subjects: subjects,
		Evidence: "Nodes continued to run while they could not reach each other, and no longer share their metadata.",
		Effect:   "All nodes route by the same queues and bindings again.",
		Remedy: Remedy{Text: "Move the publishers to one side. Let consumers empty the classic queues on the other side, because a " +
			"restart discards what changed there. Then restart the nodes of that other side. To prevent this, run an odd number of nodes " +
			"with cluster_partition_handling = pause_minority."},
	})
}

// stopped lists the members of the cluster that ran in neither reading.
func (c *check) stopped() (names []string) {
	for _, n := range c.After.Nodes {
		if !n.Running && slices.ContainsFunc(c.Before.Nodes, func(was Node) bool { return was.Name == n.Name && !was.Running }) {
			names = append(names, n.Name)
		}
	}
	return names
}

// unavailable lists the queues that could take no message in either reading. RabbitMQ 3.10 reports a quorum queue without a majority
// as running.
func (c *check) unavailable() (subjects []Subject) {
	stopped := c.stopped()
	for _, q := range c.queues {
		running := slices.DeleteFunc(slices.Clone(q.Members), func(member string) bool { return slices.Contains(stopped, member) })
		switch {
		case len(q.Members) > 0 && 2*len(running) <= len(q.Members):
			subjects = append(subjects, q.subject(1, "%d of %s are running", len(running), count(len(q.Members), "member")))
		case broker.UnavailableState(q.State) && broker.UnavailableState(q.before.State):
			subjects = append(subjects, q.subject(0, "state %s, on node %s", q.State, q.Node))
		}
	}
	return subjects
}

func nodeDown(c *check) {
	f := Finding{
		Severity: Warning, Title: "Nodes are not running",
		Evidence: "In both readings, members of the cluster were stopped or unreachable. That is expected during a rolling restart.",
		Effect:   "The queues of these nodes are available, and replicated queues tolerate a failure again.",
		Remedy: Remedy{Text: "Start each node with its data, or repair the network to it. Its log shows why it stopped. " +
			"Do not reset the node: that deletes the messages of its unreplicated queues."},
	}
	for _, name := range c.stopped() {
		f.Subjects = append(f.Subjects, Subject{Kind: "node", Name: name, Detail: "not running"})
	}
	if len(c.unavailable()) > 0 {
		f.Severity = Critical
	}
	c.report(f)
}

func queueDown(c *check) {
	subjects := c.unavailable()
	c.report(Finding{
		Severity: Critical, Title: "Queues are unavailable", Subjects: subjects,
		Evidence: "In both readings, " + count(len(subjects), "queue") + " had no running process, or no majority of members.",
		Effect:   "Applications can publish to these queues and consume from them.",
		Remedy: Remedy{Text: "Start the nodes that are down. If the node of a queue is running, correct the error in its log, " +
			"such as a full disk, and run rabbitmqctl restart_vhost -p VHOST on that node. Do not delete the queues or their files."},
	})
}

func unsynchronisedMirrors(c *check) {
	alone := func(q *Queue) bool {
		return len(q.Mirrors) > 0 && len(q.SynchronisedMirrors) == 0 && q.State != "syncing"
	}
	var subjects []Subject
	for _, q := range c.queues {
		if q.Type == broker.Classic && alone(q.Queue) && alone(&q.before) {
			subjects = append(subjects, q.subject(q.Messages.Value, "none of %s is synchronised", count(len(q.Mirrors), "mirror")))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Mirrored queues have no synchronised mirror", Subjects: subjects,
		Evidence: "In both readings, only the leader had all messages of " + count(len(subjects), "queue") + ".",
		Effect:   "The queues stay available, and keep their messages, when the leader's node stops or fails.",
		Remedy: Remedy{Text: "Before you restart a node, let consumers empty these queues, or run rabbitmqctl sync_queue -p VHOST QUEUE " +
			"at a quiet time. A queue is blocked while it synchronises."},
	})
}
