package bench_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/benchtest"
)

func TestSlowWritesAreABottleneckOnlyIfClientsWaitForThem(t *testing.T) {
	for name, c := range map[string]struct {
		persistent bool
		backlog    *bench.Backlog
		diskBound  bool
	}{
		"persistent messages": {persistent: true, diskBound: true},
		"transient messages":  {},
		"a draining backlog":  {persistent: true, backlog: &bench.Backlog{Messages: 1000}},
	} {
		t.Run(name, func(t *testing.T) {
			s := builtin(t, "SmallConfirmed")
			load := benchtest.Healthy(1000)
			load.Await = 0.02
			run := benchtest.Run(s, 1, load)

			s.Message.Persistent = c.persistent
			s.Backlog = c.backlog
			if v := bench.Judge(s, run); (v.Bottleneck == bench.DiskBound) != c.diskBound {
				t.Errorf("the verdict is %s by %+v", v.Bottleneck, v.Evidence)
			}
		})
	}
}

func TestTheLatencyOfWritesDoesNotClearTheDiskOfADrainingBacklog(t *testing.T) {
	s := builtin(t, "Prefetch1")
	load := benchtest.Healthy(1000)
	load.Ready = 1e5
	load.PrefetchUse = 1
	run := benchtest.Run(s, 1, load)
	if v := bench.Judge(s, run); v.Bottleneck != bench.PrefetchBound {
		t.Fatalf("with all metrics, the verdict is %s", v.Bottleneck)
	}

	for i := range run.Broker {
		run.Broker[i].DiskBusySecondsTotal = nil
		run.Broker[i].IOPressureSecondsTotal = nil
	}
	if v := bench.Judge(s, run); v.Bottleneck != bench.UnknownBound {
		t.Errorf("the verdict is %s", v.Bottleneck)
	}
}
