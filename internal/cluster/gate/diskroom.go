package gate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// logEntryBytes is about what the log of a quorum queue stores for a message besides its body.
	logEntryBytes = 250
	// defaultSegmentBytes is the size at which RabbitMQ closes a segment of a stream.
	defaultSegmentBytes = 500_000_000
	mebibyte            = 1 << 20
)

// placer chooses the nodes of new members. A disk alarm blocks every publisher of the cluster but does not stop a member that is
// copying its queue, so a member goes only to a node that stays clear of the alarm.
type placer struct {
	nodes []string
	load  broker.Load
	// room is the free disk space of each node above the threshold of its alarm. It lacks the nodes that do not report theirs.
	room map[string]int64
}

func (f ScaleIn) placer(staying []string) placer {
	room := map[string]int64{}
	for _, node := range f.Nodes {
		if node.DiskFree != nil && node.DiskFreeLimit != nil {
			room[node.Name] = *node.DiskFree - *node.DiskFreeLimit
		}
	}
	return placer{nodes: staying, load: broker.LoadOf(f.Queues), room: room}
}

// unreported names what the broker has yet to report before a new member of the queue can be placed; "" if nothing.
func (p placer) unreported(q *broker.Queue) string {
	if _, known := memberBytes(q); !known {
		return fmt.Sprintf("the broker does not report the size of %s %s", noun(q), Name(q))
	}
	for _, node := range p.nodes {
		if _, known := p.room[node]; !known {
			return "the broker does not report the free disk space of node " + node
		}
	}
	return ""
}

// reserve books the space for a new member on the node with the fewest members that has room and is not taken. Without such a node,
// it returns the cause instead.
func (p placer) reserve(q *broker.Queue, taken []string) (node, cause string) {
	if cause := p.unreported(q); cause != "" {
		return "", cause
	}

	size, _ := memberBytes(q)
	withRoom := slices.DeleteFunc(slices.Clone(p.nodes), func(node string) bool { return p.room[node] < size })
	node = p.load.Least(withRoom, taken)
	if node == "" {
		return "", fmt.Sprintf("no remaining node has %d MiB of disk space for %s %s", (size+mebibyte-1)/mebibyte, noun(q), Name(q))
	}

	p.load[node]++
	p.room[node] -= size
	return node, ""
}

// memberBytes estimates the disk space of one member of a quorum queue or stream. The management API has no exact figure.
func memberBytes(q *broker.Queue) (size int64, known bool) {
	if q.Type == broker.Stream {
		if q.Segments == nil {
			return 0, false
		}
		// The last segment may be empty. Counted as full, it would keep every small stream off a small volume.
		closed := max(*q.Segments-1, 0)
		return closed * segmentBytes(q), true
	}

	if q.Messages == nil || q.MessageBytes == nil {
		return 0, false
	}
	return *q.MessageBytes + *q.Messages*logEntryBytes, true
}

// segmentBytes is the size of a closed segment. Unlike with limits, the policy overrides the argument even if it is larger.
func segmentBytes(q *broker.Queue) int64 {
	ofArgument, _ := q.Arguments["x-stream-max-segment-size-bytes"].(int64)
	ofPolicy, _ := q.EffectiveDefinition["stream-max-segment-size-bytes"].(int64)
	return cmp.Or(ofPolicy, ofArgument, defaultSegmentBytes)
}

// judgeRoom places every member that the whole scale-in would add, so that it does not begin what the disks cannot hold.
func (f ScaleIn) judgeRoom(d ScaleDecision) (verdict ScaleDecision, blocked bool) {
	leaving, staying := f.split()
	placer := f.placer(staying)
	for i := range f.Queues {
		q := &f.Queues[i]
		if !q.HasMembers() || among(leaving, q.Members) == 0 {
			continue
		}

		members := slices.Clone(q.Members)
		for range min(kept(q), len(staying)) - among(staying, q.Members) {
			if cause := placer.unreported(q); cause != "" {
				return d.is(ScaleWait, cause), true
			}
			node, cause := placer.reserve(q, members)
			if node == "" {
				return d.is(ScaleRefuse, cause+": increase storage.size, or shorten the queues"), true
			}
			members = append(members, node)
		}
	}
	return d, false
}
