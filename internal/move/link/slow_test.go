package link

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAnOutageIsNoSilence(t *testing.T) {
	const failure = 0
	for name, c := range map[string]struct {
		gaps []time.Duration // in seconds
		idle bool
	}{
		"slow readings":                 {[]time.Duration{80, 80, 120}, true},
		"a gap in fast readings":        {[]time.Duration{30, 30, 80}, false},
		"a gap in slow readings":        {[]time.Duration{80, 80, 80, 600}, false},
		"a failure among slow readings": {[]time.Duration{80, 80, 80, failure, 80}, false},
	} {
		idle := Idle{}.While(true, began)
		for _, gap := range c.gaps {
			if gap == failure {
				idle = idle.Failed()
			} else {
				idle = idle.While(true, idle.Last.Add(gap*time.Second))
			}
		}

		if idle.Lasted(time.Minute) != c.idle {
			t.Errorf("%s: %+v", name, idle)
		}
	}
}

func TestSlowReadingsShowALinkThatKeepsRestarting(t *testing.T) {
	var h Health
	for i, run := range []int{0, 1, 2, 3, 3} {
		now := began.Add(time.Duration(i) * 80 * time.Second)
		h = h.Observe(Sample{Shovel: Shovel{State: broker.ShovelRunning, Since: fmt.Sprint(run)}}, now)
		if h.Flapping(now) != (i == 3) {
			t.Errorf("reading %d: flapping is %t", i, h.Flapping(now))
		}
	}
}

func TestTheTimeOfAFirstReadingIsNoSilence(t *testing.T) {
	idle := Idle{}.While(true, began).ReadUntil(began.Add(40 * time.Second))
	for _, after := range []time.Duration{41 * time.Second, 42 * time.Second} {
		idle = idle.While(true, began.Add(after)).ReadUntil(began.Add(after))
	}

	if idle.For() != 2*time.Second {
		t.Errorf("the queue counts as unused for %s", idle.For())
	}
}
