package broker

import (
	"testing"
	"time"
)

// readClock reads a node that collects every interval, from phase on.
func readClock(c StatisticsClock, interval, phase, elapsed time.Duration) StatisticsClock {
	uptime := (phase + elapsed).Truncate(interval).Milliseconds()
	return c.Observe([]Node{{Name: "a", Running: true, Uptime: &uptime}, {Name: "stopped"}}, time.Unix(0, 0).Add(elapsed))
}

func TestAWaitOfThreeIntervalsSeesFreshStatistics(t *testing.T) {
	const s = time.Second
	for _, interval := range []time.Duration{s, 5 * s, 10 * s, 15 * s, 30 * s, 60 * s, 600 * s} {
		for _, gap := range []time.Duration{2 * s, 3 * s, 20 * s, 30 * s} {
			for phase := time.Duration(0); phase < interval; phase += s {
				var clock StatisticsClock
				elapsed := time.Duration(0)
				for reads := 1; ; reads, elapsed = reads+1, elapsed+gap {
					clock = readClock(clock, interval, phase, elapsed)
					got, _ := clock.Interval()
					if (interval <= 5*s && got != 0) || elapsed > 4*(interval+gap)+15*s {
						t.Fatalf("interval %s, read every %s from %s: measured %s after %s", interval, gap, phase, got, elapsed)
					}
					if reads >= 3 && elapsed >= max(15*s, 3*got) {
						break
					}
				}
				if elapsed < interval || (phase+elapsed)/interval < 1 {
					t.Fatalf("interval %s, read every %s from %s: the wait ended after %s", interval, gap, phase, elapsed)
				}
			}
		}
	}
}

func TestAStallOfTheStatisticsIsForgotten(t *testing.T) {
	var clock StatisticsClock
	for _, read := range []struct {
		at, uptime, want time.Duration
		measured         bool
	}{{0, 100, 0, false}, {40, 100, 40, false}, {43, 142, 42, true}, {46, 142, 42, true}, {49, 147, 0, true}, {90, 3, 0, true}} {
		uptime := (read.uptime * time.Second).Milliseconds()
		clock = clock.Observe([]Node{{Name: "a", Running: true, Uptime: &uptime}}, time.Unix(int64(read.at), 0))
		if got, measured := clock.Interval(); got != read.want*time.Second || measured != read.measured {
			t.Errorf("at %d s the interval is %s, measured %t", read.at, got, measured)
		}
	}
}

func TestDistantReadsDoNotMakeSlowStatisticsLookFast(t *testing.T) {
	clock := readClock(readClock(StatisticsClock{}, time.Minute, 0, 0), time.Minute, 0, time.Minute)
	if interval, measured := clock.Interval(); measured && interval < time.Minute {
		t.Errorf("an interval of one minute was measured as %s", interval)
	}
}
