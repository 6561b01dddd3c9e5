package split

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// reservePercent of a node's memory limit is not spent on links, since its applications' use varies.
const reservePercent = 5

// SpareMemory returns the bytes that links may take on the fullest running node, and that node. The bytes are nil if a node does not
// report its memory.
func SpareMemory(nodes []broker.Node) (bytes *int64, fullest string) {
	for _, n := range nodes {
		if !n.Running {
			continue
		}
		if n.MemoryLimit == nil || n.MemoryUsed == nil {
			return nil, ""
		}
		if left := max(0, *n.MemoryLimit-(*n.MemoryLimit/100*reservePercent)-*n.MemoryUsed); bytes == nil || left < *bytes {
			bytes, fullest = &left, n.Name
		}
	}
	return bytes, fullest
}
