package split

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// Replicas returns how many nodes have a copy of a queue. definition is that of its policies.
func Replicas(q *broker.Queue, definition map[string]any, nodes int) int {
	if TypeOf(q) != broker.Classic {
		if len(q.Members) > 0 {
			return len(q.Members)
		}
		if size, given := q.Arguments["x-quorum-initial-group-size"].(int64); given {
			return min(int(size), nodes)
		}
		return min(QuorumCopies, nodes)
	}

	if definition["ha-mode"] == "all" {
		return nodes
	}
	switch parameter := definition["ha-params"].(type) {
	case int64:
		return min(int(parameter), nodes)
	case []any:
		return min(len(parameter), nodes)
	}
	return 1
}

// QuorumCopies of each message, where there are so many nodes.
const QuorumCopies = 3

// Unmirrored reports whether a queue is a durable classic one that none of these policies mirrors. Any ha-mode keeps the queue's record
// while its node is down, even one that selects no other node.
func Unmirrored(q *broker.Queue, user, operator map[string]any) bool {
	return q.Durable && TypeOf(q) == broker.Classic && user["ha-mode"] == nil && operator["ha-mode"] == nil
}
