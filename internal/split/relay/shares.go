package relay

import "github.com/warren-mq/warren/internal/split"

// RabbitMQ limits each queue by itself, so a budget is enforced as shares whose sum is at most the budget. docs/design/relays.md has the
// reasons for how they are chosen.

// claim is what one queue needs of a budget, in bytes.
type claim struct {
	// share is its limit; 0 for none yet.
	share int64
	// used is what it holds, and flow what it has lately received in a minute.
	used, flow int64
	// fixed: its length is unknown, so its share must not change.
	fixed bool
}

// kept is the least share with which a queue keeps what it holds.
func (c *claim) kept() int64 {
	rounded := split.RoundDown(c.used+c.used/8, 4)
	if c.share > 0 {
		return min(c.share, rounded)
	}
	return rounded
}

// divide sets the shares of a budget. They change only if a queue has at most half the room that it is due, or if their sum is too large.
func divide(budget int64, all []*claim) {
	due := dueShares(budget, all)
	var had, needed, either int64
	short := false
	for i, c := range all {
		had, needed, either = had+c.share, needed+due[i], either+max(c.share, due[i])
		short = short || (due[i] > c.share && (c.share == 0 || 2*(c.share-c.used) <= due[i]-c.used))
	}
	if !short && (had <= budget || needed >= had) {
		return
	}
	for i, c := range all {
		if either > budget || due[i] > c.share {
			c.share = due[i]
		}
	}
}

// dueShares spreads half of what is free evenly, and the rest by how much each queue holds or receives.
func dueShares(budget int64, all []*claim) []int64 {
	free := budget
	for _, c := range all {
		free -= max(c.kept(), c.used)
	}
	even := max(1, split.RoundDown(max(free/2, budget/split.ReserveDivisor)/int64(max(1, len(all))), 2))
	due, wants := make([]int64, len(all)), make([]float64, len(all))
	pool, wanted := budget, 0.0
	for i, c := range all {
		if due[i] = c.share; !c.fixed {
			due[i] = max(even, c.kept())
			wants[i] = float64(max(0, c.kept()+2*max(c.used, c.flow)-due[i]))
		}
		pool, wanted = pool-max(due[i], c.used), wanted+wants[i]
	}
	for i := 0; i < len(all) && pool > 0 && wanted > 0; i++ {
		due[i] = coarse(due[i], int64(wants[i]*min(1, float64(pool)/wanted)))
	}
	return due
}

// coarse adds at least half of extra to a share, and prefers a round sum: queues with equal shares have one policy.
func coarse(share, extra int64) int64 {
	for digits := 1; digits <= 6; digits++ {
		if sum := split.RoundDown(share+extra, digits); sum-share >= extra/2 {
			return sum
		}
	}
	return share
}
