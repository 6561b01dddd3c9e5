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
