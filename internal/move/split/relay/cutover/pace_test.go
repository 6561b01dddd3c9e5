package cutover_test

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay/cutover"
)

func TestClosingFollowsWhatTheClustersAccept(t *testing.T) {
	const clients = 5000
	for name, c := range map[string]struct{ delay, acceptedPerSecond, leastSeconds, mostSeconds int }{
		"clients return at once":    {1, 1000, 25, 25},
		"clients return after 10 s": {10, 1000, 40, 60},
		"the target accepts slowly": {1, 20, 75, 95},
		"the clients never return":  {1, 0, 1000, 1000},
	} {
		var pace cutover.Pace
		var closed, waiting, returned, second int
		waves := map[int]int{}

		for ; closed < clients && second < 1000; second++ {
			waiting += waves[second-c.delay]
			accepted := min(waiting, c.acceptedPerSecond)
			waiting -= accepted
			returned += accepted

			pace = pace.With(clients-closed+returned, time.Unix(int64(second), 0))
			waves[second] = pace.Wave()
			closed += waves[second]
			pace = pace.After(waves[second])
		}

		if second < c.leastSeconds || second > c.mostSeconds {
			t.Errorf("%s: the closing takes %d simulated seconds", name, second)
		}
	}
}
