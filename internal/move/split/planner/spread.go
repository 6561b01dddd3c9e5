package planner

import (
	"cmp"
	"slices"
)

// replicated is what a queue needs on each of the nodes that have a copy of it.
type replicated struct {
	bytes  float64
	copies int
}

// fullestNode returns the bytes on the fullest node if each queue, from the largest down, goes to the emptiest nodes. An average would
// be too low, because a queue cannot be divided among nodes.
func fullestNode(queues []replicated, nodes int) float64 {
	largestFirst := slices.SortedFunc(slices.Values(queues), func(a, b replicated) int {
		return cmp.Or(cmp.Compare(b.bytes, a.bytes), cmp.Compare(b.copies, a.copies))
	})

	used := make([]float64, nodes)
	for _, queue := range largestFirst {
		for i := range min(queue.copies, nodes) {
			used[i] += queue.bytes
		}
		slices.Sort(used)
	}
	return used[nodes-1]
}
