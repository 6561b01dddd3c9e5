package planner

import (
	"math"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A shovel publishes a message again, which restarts its x-death counts: a retry loop that crossed clusters would never give up.

// mostTiers is how many different delays a retry loop may have.
const mostTiers = 32

// cycles keeps every dead-letter cycle on one cluster. Of a cycle through several classes, the queues with the shortest TTL become real
// queues on every cluster, until no such cycle is left.
func (v *vhost) cycles() {
	for tier := 0; ; tier++ {
		changed, crossing := false, v.crossingCycles()
		for _, cycle := range crossing {
			changed = (tier < mostTiers && v.localize(cycle)) || changed
		}
		if changed {
			continue
		}
		for _, cycle := range crossing {
			for _, q := range cycle {
				v.find(split.DeadLetterCycle, v.named(q.Name))
				v.blockLater(q, split.Reason{Code: split.DeadLetterCycle})
			}
		}
		return
	}
}

// localize turns the delay queues of a cycle into local ones, and reports whether it has any.
func (v *vhost) localize(cycle []*split.Queue) (found bool) {
	delay := func(q *split.Queue) int64 {
		if ttl, given := ttlOf(&v.has.Queues[v.at[q.Name]]); given && q.TargetType != "" {
			return ttl
		}
		return math.MaxInt64
	}
	shortest := int64(math.MaxInt64)
	for _, q := range cycle {
		shortest = min(shortest, delay(q))
	}
	for _, q := range cycle {
		if shortest == math.MaxInt64 || delay(q) != shortest {
			continue
		}
		q.Relay, found = split.LocalCopies, true
		if v.note(q, split.LocalDelayQueue, ""); q.Consumers != nil && *q.Consumers > 0 {
			v.block(q, split.DeadLetterCycle, "it has a TTL, but also consumers")
		}
	}
	return found
}

// hop is a queue, or a part of a dead-letter route. Going through the parts keeps the graph linear.
type hop struct {
	queue *split.Queue
	part  *topology.Reach
}

func (v *vhost) next(from hop) (out []hop) {
	switch {
	case from.queue != nil:
		for _, r := range v.deadRoutes(&v.has.Queues[v.at[from.queue.Name]]) {
			out = append(out, hop{part: r.possible})
		}
	case from.part != nil:
		for _, part := range from.part.Parts {
			out = append(out, hop{part: part})
		}
		for _, q := range v.queuesNamed(from.part.Queues) {
			if q.Relay == split.Everywhere {
				out = append(out, hop{queue: q})
			}
		}
	}
	return out
}

// crossingCycles are the strongly connected components of the dead-letter graph that have queues of several classes (Tarjan).
func (v *vhost) crossingCycles() (out [][]*split.Queue) {
	place, stack := map[hop]int{}, []hop(nil)
	var visit func(hop) int
	visit = func(at hop) int {
		if known, seen := place[at]; seen {
			return known
		}
		own := len(stack)
		place[at], stack = own, append(stack, at)
		lowest := own
		for _, to := range v.next(at) {
			lowest = min(lowest, visit(to))
		}
		if lowest < own {
			return lowest
		}
		var cycle []*split.Queue
		for _, member := range stack[own:] {
			if place[member] = math.MaxInt; member.queue != nil {
				cycle = append(cycle, member.queue)
			}
		}
		stack = stack[:own]
		if slices.ContainsFunc(cycle, func(q *split.Queue) bool { return q.Class != cycle[0].Class }) {
			slices.SortFunc(cycle, func(a, b *split.Queue) int { return v.at[a.Name] - v.at[b.Name] })
			out = append(out, cycle)
		}
		return math.MaxInt
	}
	for _, q := range v.queues {
		if q.Relay == split.Everywhere {
			visit(hop{queue: q})
		}
	}
	slices.SortFunc(out, func(a, b []*split.Queue) int { return v.at[a[0].Name] - v.at[b[0].Name] })
	return out
}
