package budget

import (
	"time"

	"github.com/warren-mq/warren/internal/move/split"
)

// Strict shares would reject messages for which the budget has room. So they apply only to the classes that fill a budget, and only
// while it is filled. All other holders have one common limit, which needs one policy for each class.

// easesAfter is how long a use stays low before its limits are raised again.
const easesAfter = time.Minute

// latch closes when a use reaches a threshold, and opens when that has been below half of it for some time.
type latch struct {
	closed bool
	// lastHigh is when the use was last at half the threshold or above.
	lastHigh time.Time
}

func (l latch) after(used, threshold int64, now time.Time) latch {
	switch {
	case used >= threshold || (l.closed && used >= threshold/2):
		return latch{closed: true, lastHigh: now}
	case now.Sub(l.lastHigh) < easesAfter:
		return l
	}
	return latch{}
}

// pressure is whether the budget of a cluster is divided, and which classes are then held to their shares.
type pressure struct {
	divided latch
	classes map[string]latch
	// rewritten: the decision has changed a limit of the divided budget.
	rewritten bool
}

func (p pressure) after(a account, now time.Time) pressure {
	var total int64
	byClass := map[string]int64{}
	for _, h := range a.holders {
		total += h.known
		byClass[h.class] += h.known
	}

	next := pressure{divided: p.divided.after(total, a.bytes/2, now), classes: map[string]latch{}}
	if !next.divided.closed {
		return next
	}

	// A class gets its shares before it reaches the reserve. However many classes stay below that, they hold less than half the budget.
	threshold := min(a.reserve()/4*3, a.bytes/2/int64(len(byClass)))
	for class, used := range byClass {
		next.classes[class] = p.classes[class].after(used, threshold, now)
	}
	return next
}

// openLimit is that of every holder while the budget is not divided. Two holders that reach it between two readings, at twice their
// size on disk, stay below the disk alarm of a cluster with the default budget.
func (a account) openLimit() int64 { return a.bytes / 4 * 3 }

// fillsQuickly reports whether the holders would take more than two open limits within a minute, if their links stopped now.
func (a account) fillsQuickly() bool {
	var expected int64
	for _, h := range a.holders {
		expected += min(h.flow, h.limit)
	}
	return expected > 2*a.openLimit()
}

// reserve is the least limit in a class that holds little, while others fill the budget.
func (a account) reserve() int64 { return a.bytes / split.ReserveDivisor }

// limits returns those of the holders, in their order.
func (a account) limits() []int64 {
	all := make([]int64, len(a.holders))
	for i, h := range a.holders {
		all[i] = h.limit
	}
	return all
}

// setLimits gives each holder of an account its limit.
func (p pressure) setLimits(a account) {
	if !p.divided.closed {
		for _, h := range a.holders {
			h.share = a.openLimit()
			h.setLimit(h.share)
		}
		return
	}

	claims := make([]*claim, len(a.holders))
	for i, h := range a.holders {
		if h.fixed {
			// It may have filled since its last report. Counting all of an open limit would leave nothing for the others.
			h.share = min(h.share, max(h.known, a.bytes/int64(len(a.holders))))
			h.used = h.share
		}
		claims[i] = &h.claim
	}
	divide(a.bytes, claims)

	for _, h := range a.holders {
		if p.classes[h.class].closed {
			h.setLimit(h.share)
		} else {
			h.setLimit(max(h.share, a.reserve()))
		}
	}
}

// setLimit changes the limit of a holder as far as that drops no message. A holder that rejects keeps what it has under any limit.
func (h *holder) setLimit(wanted int64) {
	wanted += h.delayed.room(h.cost)

	switch {
	case h.fixed && h.limit == 0:
		// It could hold more than any limit.
	case h.fixed:
		h.limit = max(h.limit, wanted)
	case wanted < h.limit && !rejecting(h.definition):
		// Its length is some seconds old, so the limit leaves room for what arrives until the policy is in effect.
		expected := h.used + h.used/4 + h.flow/4
		roundedUp := split.RoundDown(expected+expected/4, 3)
		h.limit = min(h.limit, max(wanted, roundedUp))
	default:
		h.limit = wanted
	}
}
