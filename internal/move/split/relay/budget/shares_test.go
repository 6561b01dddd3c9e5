package budget

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// Some of 1,000 queues fill as far as their shares let them. The shares never exceed the budget, and seldom change.
func TestSharesStayWithinTheBudgetAndUseMostOfIt(t *testing.T) {
	const budget = 3 << 30
	for _, filling := range []int{1, 7, 500, 1000} {
		random, all, rates := rand.New(rand.NewPCG(1, uint64(filling))), make([]*claim, 1000), make([]int64, 1000)
		for i := range all {
			if all[i] = (&claim{}); i < filling {
				rates[i] = (1 + random.Int64N(9)) * budget / int64(filling) / 2000
			}
		}
		changes, used := 0, int64(0)
		for range 3000 {
			var before, after []int64
			for _, c := range all {
				before = append(before, c.share)
			}
			divide(budget, all)
			sum := int64(0)
			used = 0
			for i, c := range all {
				if c.share < c.used {
					t.Fatalf("%d queues: a share is less than its queue holds: %+v", filling, c)
				}
				c.used = min(c.share, c.used+rates[i])
				after, sum, used = append(after, c.share), sum+c.share, used+c.used
			}
			if !slices.Equal(before, after) {
				changes++
			}
			if sum > budget {
				t.Fatalf("%d queues: the shares are %d", filling, sum)
			}
		}
		if t.Logf("%d queues use %d%% after %d changes", filling, 100*used/budget, changes); used < budget/5*4 || changes > 60 {
			t.Errorf("%d queues use too little, or their shares change too often", filling)
		}
	}
}

func TestSharesKeepWhatExceedsTheBudget(t *testing.T) {
	all := []*claim{{used: 5000}, {}, {fixed: true}}
	if divide(1000, all); all[0].share < 5000 || all[1].share == 0 || all[2].share != 0 {
		t.Errorf("the shares are %+v, %+v and %+v", all[0], all[1], all[2])
	}
}

func TestWhenSharesChange(t *testing.T) {
	for _, c := range []struct {
		name    string
		before  claim
		changes bool
	}{
		{"much room", claim{share: 400, used: 10}, false},
		{"little room", claim{share: 100, used: 90}, true},
		{"beyond the budget", claim{share: 5000}, true},
		{"more messages than the budget", claim{share: 900, used: 2000}, false},
	} {
		after := c.before
		divide(1000, []*claim{&after})
		if (after != c.before) != c.changes {
			t.Errorf("%s: %+v becomes %+v", c.name, c.before, after)
		}
	}
}

func TestARateIsMeasuredOverTheLagOfStatistics(t *testing.T) {
	start := time.Unix(0, 0)
	var g gauge
	for _, c := range []struct {
		after time.Duration
		value int64
		rate  float64
	}{{0, 100, 0}, {time.Second, 150, 0}, {10 * time.Second, 200, 10}} {
		g = g.after(c.value, start.Add(c.after))
		if g.rate != c.rate {
			t.Errorf("%+v: the rate is %v", c, g.rate)
		}
	}
}

func TestAQueueAboveItsShareGetsRoomInOneStep(t *testing.T) {
	c := &claim{share: 100, used: 800}

	divide(1000, []*claim{c})

	if c.share <= c.used || c.share > 1000 {
		t.Errorf("its share is %d", c.share)
	}
}
