package budget

import "github.com/warren-mq/warren/internal/move/split"

// RabbitMQ limits each queue by itself, so a budget that fills is divided into shares whose sum is at most the budget.
// docs/design/relays.md has the reasons for how they are chosen.

// claim is what one queue needs of a budget, in bytes.
type claim struct {
	// share is its part of the budget; 0 for none yet.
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

// short reports whether a queue has no share yet, or at most half the room that it is due.
func (c *claim) short(due int64) bool {
	if due <= c.share {
		return false
	}
	return c.share == 0 || 2*(c.share-c.used) <= due-c.used
}

// divide sets the shares of a budget. They change only if a queue is short of room, or if their sum is too large.
func divide(budget int64, claims []*claim) {
	due := dueShares(budget, claims)

	var currentSum, dueSum, grownSum int64
	anyShort := false
	for i, c := range claims {
		currentSum += c.share
		dueSum += due[i]
		grownSum += max(c.share, due[i])
		anyShort = anyShort || c.short(due[i])
	}

	tooLarge := currentSum > budget && dueSum < currentSum
	if !anyShort && !tooLarge {
		return
	}

	// Each change rewrites a policy, so shares shrink only if the others could not grow otherwise.
	mustShrink := grownSum > budget
	for i, c := range claims {
		if mustShrink || due[i] > c.share {
			c.share = due[i]
		}
	}
}

// dueShares spreads half of what is free evenly, and the rest by how much each queue holds or receives.
func dueShares(budget int64, claims []*claim) []int64 {
	free := budget
	for _, c := range claims {
		free -= max(c.kept(), c.used)
	}
	spreadEvenly := max(free/2, budget/split.ReserveDivisor)
	even := max(1, split.RoundDown(spreadEvenly/int64(max(1, len(claims))), 2))

	due := make([]int64, len(claims))
	extra := make([]float64, len(claims))
	left := budget
	extraSum := 0.0
	for i, c := range claims {
		due[i] = c.share
		if !c.fixed {
			due[i] = max(even, c.kept())
			ideal := c.kept() + 2*max(c.used, c.flow)
			extra[i] = float64(max(0, ideal-due[i]))
		}
		left -= max(due[i], c.used)
		extraSum += extra[i]
	}
	if left <= 0 || extraSum == 0 {
		return due
	}

	granted := min(1, float64(left)/extraSum)
	for i, c := range claims {
		// A queue can hold more than its share, and a share that grew towards that in steps would give it no room.
		taken := max(due[i], c.used)
		if grown := coarse(taken, int64(extra[i]*granted)); grown > taken {
			due[i] = grown
		}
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
