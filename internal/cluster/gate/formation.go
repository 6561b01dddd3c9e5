package gate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Standing is what a node that serves says of the cluster that it is in.
type Standing struct {
	Node string
	// Members of that cluster, the node itself among them.
	Members []string
	// Queues that it has.
	Queues int
}

// Stray is a node that has formed a cluster of its own.
type Stray struct {
	Standing
	// Through is a node of the cluster that it should be in.
	Through string
}

// United tells whether each of the nodes counts all others among the members of its cluster, whether it sees them or not.
func United(all []Standing) bool {
	for _, s := range all {
		for _, other := range all {
			if !s.lists(other) {
				return false
			}
		}
	}
	return true
}

// Strays finds the nodes that are not in the cluster. Of several clusters the one with queues is the right one, then the largest, then that of
// the node that comes first. But who does not know nodes that still list it has lost its disk, unless they are fewer: then they were forgotten.
func Strays(all []Standing) (out []Stray) {
	if len(all) == 0 {
		return nil
	}
	right := slices.MaxFunc(all, func(a, b Standing) int {
		return cmp.Or(min(a.Queues, 1)-min(b.Queues, 1), a.side(all)-b.side(all), len(a.Members)-len(b.Members))
	})
	if i := slices.IndexFunc(all, func(s Standing) bool { return s.lists(right) && !right.lists(s) && s.side(all) >= right.side(all) }); i >= 0 {
		right = all[i]
	}
	for _, s := range all {
		if !s.lists(right) || !right.lists(s) {
			out = append(out, Stray{Standing: s, Through: right.Node})
		}
	}
	return out
}

// Joined reports whether a node's own list of members has another node, and all that were asked.
func (s Standing) Joined(all []Standing) bool {
	return len(s.Members) > 1 && !slices.ContainsFunc(all, func(other Standing) bool { return !s.lists(other) })
}

func (s Standing) lists(other Standing) bool { return slices.Contains(s.Members, other.Node) }

// side is how many of all are in one cluster with s, by their word and by its own.
func (s Standing) side(all []Standing) (n int) {
	for _, other := range all {
		if s.lists(other) && other.lists(s) {
			n++
		}
	}
	return n
}

// Says what is done about it.
func (s Stray) Says() string {
	if s.Queues == 0 {
		return fmt.Sprintf("node %s has formed a separate cluster, which is empty: it will be reset and join the others, unless a client declares a "+
			"queue there first", s.Node)
	}
	return fmt.Sprintf("node %s has formed a separate cluster, which has %d queues: it is kept out of the Service until you have checked them", s.Node, s.Queues)
}

// Serves tells whether the cluster sees a node run.
func Serves(nodes []broker.Node, name string) bool {
	return slices.ContainsFunc(nodes, func(n broker.Node) bool { return n.Name == name && n.Running })
}
