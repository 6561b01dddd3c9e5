package snapshot

import (
	"math/bits"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// RabbitMQ deletes the classic queues of a node that it forgets, which it also does before a node rejoins without its data. The markers
// survive that on the other nodes. Only a stopped node can be forgotten, and only a stopped cluster can be restored from snapshots. So
// the evidence that an application has removed an object is that a node which kept it has run without interruption.

// continuity is what two readings show of the nodes of a cluster.
type continuity struct {
	// next is the part of the next Record.
	next map[string]record.Node
	// interrupted are the nodes that may have lost their queues.
	interrupted map[record.Host]bool
	// allStopped: no node has run throughout.
	allStopped bool
}

// checkNodes gives each site the continuity of its cluster.
func (b Builder) checkNodes() {
	next := map[string]map[string]record.Node{}
	for _, c := range b.Clusters {
		found := compareNodes(c, b.Record, b.Booted[c.Key])
		for _, v := range b.VHosts {
			v.Site(c.Key).continuity = found
		}
		if len(found.next) > 0 {
			next[c.Key] = found.next
			b.Nodes = next
		}
	}
}

// compareNodes takes the starts of the nodes as compareBoots has estimated them.
func compareNodes(c *Cluster, previous record.Record, booted map[string]time.Time) continuity {
	recorded := previous.Nodes[c.Key]
	if c.Unreadable != "" {
		return continuity{next: recorded}
	}

	out := continuity{next: map[string]record.Node{}, interrupted: map[record.Host]bool{}, allStopped: len(c.Nodes) > 0}
	unreachable := nodesWithDownQueues(c)
	bare := hostsWithoutSurvivors(c, previous)
	for _, node := range c.Nodes {
		stopped := hasStopped(node, previous.Booted[c.Key][node.Name], booted[node.Name])
		out.allStopped = out.allStopped && stopped
		if len(c.Nodes) == 1 {
			break
		}

		next := compareCounter(node, recorded[node.Name], bare[record.HostOf(node.Name)])
		lostVolume := unreachable[node.Name] || slices.Contains(c.Refilling, node.Name)
		next.Interrupted = next.Interrupted || stopped || lostVolume
		out.next[node.Name] = next
	}

	for name := range previous.Booted[c.Key] {
		if _, member := booted[name]; !member {
			out.next[name] = record.Node{Interrupted: true}
		}
	}

	// The nodes are read after the queues, so an interruption can precede its loss by one reading.
	out.noteInterrupted(recorded)
	out.noteInterrupted(out.next)
	return out
}

func (c continuity) noteInterrupted(nodes map[string]record.Node) {
	for name, node := range nodes {
		if node.Interrupted {
			c.interrupted[record.HostOf(name)] = true
		}
	}
}

// hasStopped reports whether a node is down, or may have started again since its recorded start.
func hasStopped(node broker.Node, recorded, estimated time.Time) bool {
	if !node.Running {
		return true
	}
	return !recorded.IsZero() && (node.Uptime == nil || estimated.After(recorded))
}

// compareCounter finds a reset within the Erlang VM. The counter is rounded down to a power of two, so that the Record seldom changes.
// It counts only the declarations of the node's own clients, and may be 0. So a node that is bare of its queues has been reset, unless
// the counter shows otherwise.
func compareCounter(node broker.Node, previous record.Node, bare bool) record.Node {
	if node.QueuesCreated == nil {
		return record.Node{Created: previous.Created, Interrupted: bare || previous.Created > 0}
	}

	created := *node.QueuesCreated
	var next record.Node
	if created > 0 {
		next.Created = 1 << (bits.Len64(uint64(created)) - 1)
	}

	continues := created > 0 && next.Created == previous.Created
	next.Interrupted = created < previous.Created || (bare && !continues)
	return next
}

// hostsWithoutSurvivors are the nodes that had classic queues at the previous reading, and have none of those now.
func hostsWithoutSurvivors(c *Cluster, previous record.Record) map[record.Host]bool {
	if len(c.Nodes) < 2 {
		return nil
	}

	bare := map[record.Host]bool{}
	for _, entries := range previous.VHosts {
		for _, entry := range entries {
			if entry != nil {
				bare[entry.Copies[c.Key].Host] = true
			}
		}
	}

	for name, v := range c.VHosts {
		for i := range v.Queues {
			q := &v.Queues[i]
			host := record.HostOf(q.Node)
			entry := previous.VHosts[name][record.QueueID(q.Name)]
			if entry != nil && entry.Copies[c.Key].Host == host {
				delete(bare, host)
			}
		}
	}
	return bare
}

// nodesWithDownQueues includes a node that has formed a separate cluster, which RabbitMQ 4.3 reports as running.
func nodesWithDownQueues(c *Cluster) map[string]bool {
	nodes := map[string]bool{}
	for _, v := range c.VHosts {
		for i := range v.Queues {
			if q := &v.Queues[i]; q.Type == broker.Classic && q.State == "down" {
				nodes[q.Node] = true
			}
		}
	}
	return nodes
}

// Down reports whether a queue is listed, and known to have no process.
func Down(q *broker.Queue) bool {
	return q != nil && slices.Contains([]string{"down", "stopped", "crashed"}, q.State)
}

// HostOf returns the node that a listed queue would be deleted with. A cluster of one node needs no record of that.
func (s *Site) HostOf(q *broker.Queue) record.Host {
	switch {
	case len(s.Nodes) < 2:
		return ""
	case q.Type != broker.Classic:
		return record.Replicated
	case q.Node == "":
		return ""
	}
	return record.HostOf(q.Node)
}

// MayHaveLost reports whether an object with this host can have vanished since the last reading without an application's doing.
func (s *Site) MayHaveLost(host record.Host) bool {
	switch {
	case s.continuity.allStopped:
		return true
	case host == "":
		return len(s.continuity.interrupted) > 0
	}
	return s.continuity.interrupted[host]
}
