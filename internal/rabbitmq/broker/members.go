package broker

import "slices"

// Load is how many members of queues each node has.
type Load map[string]int

// LoadOf counts the members of all queues.
func LoadOf(queues []Queue) Load {
	out := Load{}
	for i := range queues {
		for _, node := range queues[i].Members {
			out[node]++
		}
	}
	return out
}

// Least is the node with the fewest of those that are not taken; "" if there is none.
func (l Load) Least(nodes, taken []string) string {
	best := ""
	for _, node := range nodes {
		if !slices.Contains(taken, node) && (best == "" || l[node] < l[best]) {
			best = node
		}
	}
	return best
}

// Whole tells whether all members of a quorum queue or stream are online, as far as the broker says.
func (q *Queue) Whole() bool {
	return len(q.Members) > 0 && !slices.ContainsFunc(q.Members, func(m string) bool { return !slices.Contains(q.Online, m) })
}

// Member is one that a queue is to get, or to lose.
type Member struct {
	Queue *Queue
	Node  string
}

// HasMembers reports whether a queue is a quorum queue or a stream.
func (q *Queue) HasMembers() bool { return q.Type == Quorum || q.Type == Stream }

// HasOneCopy reports whether a durable queue is known to be on its node alone.
func (q *Queue) HasOneCopy() bool {
	if q.HasMembers() {
		return len(q.Members) == 1
	}
	return q.Type == Classic && q.Durable && !q.Exclusive && len(q.Mirrors) == 0
}

// Grow answers the next members for quorum queues and streams that have fewer than wanted, one for each queue, on the nodes with the least
// load, which it adds to. A queue with a member that is away is left alone: it needs that member, not more of them.
func Grow(queues []Queue, nodes []string, load Load, wanted func(*Queue) int) (out []Member) {
	for i := range queues {
		q := &queues[i]
		if !q.HasMembers() || !q.Whole() || len(q.Members) >= wanted(q) {
			continue
		}
		if node := load.Least(nodes, q.Members); node != "" {
			load[node]++
			out = append(out, Member{Queue: q, Node: node})
		}
	}
	return out
}

// UnavailableState reports whether a queue in this state takes and delivers no message.
func UnavailableState(state string) bool {
	return slices.Contains([]string{"down", "crashed", "stopped", "minority"}, state)
}
