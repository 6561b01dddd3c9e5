package bench_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/benchtest"
)

func TestAVerdictThatMissingMetricsCouldOverturnIsUnknown(t *testing.T) {
	noCgroup := func(s *bench.Sample) { s.CPUSecondsTotal, s.CPULimitCores = nil, nil }
	noCPU := func(s *bench.Sample) { noCgroup(s); s.RuntimeTotal, s.Schedulers = nil, nil }
	noDisk := func(s *bench.Sample) {
		s.DiskBusySecondsTotal, s.IOPressureSecondsTotal, s.DiskWriteSecondsTotal = nil, nil, nil
	}
	noCommits := func(s *bench.Sample) {
		s.DiskBusySecondsTotal, s.IOPressureSecondsTotal, s.RaftCommitLatencySeconds = nil, nil, nil
	}
	slowWrites := func(s *bench.Sample) { noCommits(s); *s.DiskWriteSecondsTotal *= 100 }
	noLink := func(s *bench.Sample) { s.NetworkLimitBytesPerSecond = nil }
	for _, test := range []struct {
		name, scenario string
		remove         func(*bench.Sample)
		unmeasured     string // empty if the verdict stands
	}{
		{"no samples", "Classic", func(s *bench.Sample) { *s = bench.Sample{} }, "CPU or disk"},
		{"no CPU", "Classic", noCPU, "CPU"},
		{"CPU by the schedulers", "Classic", noCgroup, ""},
		{"no disk", "Classic", noDisk, "disk"},
		{"no disk, and no writes", "Transient", noDisk, ""},
		{"no disk, and fast commits", "Quorum", noDisk, ""},
		{"no commit latency, and fast writes", "Quorum", noCommits, ""},
		{"no commit latency, and slow writes", "Quorum", slowWrites, "disk"},
		{"no link speed, and little traffic", "Classic", noLink, ""},
		{"no link speed, and over a gigabit", "LargeMessages", noLink, "network"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s, load := builtin(t, test.scenario), benchtest.Healthy(20000)
			load.WindowUse, load.WindowWait = 1, 0.95
			run := benchtest.Run(s, 1, load)
			for i := range run.Broker {
				test.remove(&run.Broker[i])
			}
			v := bench.Judge(s, run)
			if test.unmeasured == "" {
				if v.Bottleneck != bench.ConfirmWindowBound {
					t.Errorf("%s: %s", v.Bottleneck, v.Summary)
				}
				return
			}
			if v.Bottleneck != bench.UnknownBound || !slices.Equal(v.Others, []bench.Bottleneck{bench.ConfirmWindowBound}) ||
				!strings.Contains(v.Summary, "the broker's "+test.unmeasured+", which") || v.CounterExperiment == "" {
				t.Errorf("%+v", v)
			}
		})
	}
}
