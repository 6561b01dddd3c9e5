package desired

import "github.com/warren-mq/warren/internal/cluster/nodeops"

// HandOver moves the classic queues of a split off a node. It fails for a queue that its link does not empty, and has to be retried.
func HandOver(from string, queues []Replica) Action {
	return moving("relays", from, nodeops.HandOver(queues))
}
