//go:build broker

package load_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/test/brokers"
)

// wantDanger waits until the broker's statistics show what must be seen, or no longer do: after a storm 3.10 goes on telling of
// connections that are gone, for the two minutes until it cleans up.
func wantDanger(t *testing.T, client api, want string, production bool, scenarios ...bench.Scenario) {
	t.Helper()
	deadline := time.Now().Add(150 * time.Second)
	for {
		dangers, err := load.Dangers(t.Context(), client, scenarios)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range dangers {
			if want != "" && strings.Contains(d.Reason, want) && d.Production == production {
				return
			}
		}
		if want == "" && len(dangers) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("got %+v, want %q", dangers, want)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// provoked runs one scenario, with what happens meanwhile.
func provoked(t *testing.T, at *brokers.Broker, s bench.Scenario, change func(*load.Benchmark)) bench.Run {
	t.Helper()
	b, err := benchmark(at, s)
	if err != nil {
		t.Fatal(err)
	}
	if change != nil {
		change(&b)
	}
	results, err := b.Do(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	run := results[0].Runs[0]
	t.Logf("%s: %.0f %s, %s by %v, besides %v; valid %v %v", s.Name, run.Figures.Throughput, run.Figures.ThroughputUnit,
		run.Verdict.Bottleneck, rowsOf(run.Verdict), run.Verdict.Others, run.Validity.Valid, run.Validity.Reasons)
	return run
}

func rowsOf(v bench.Verdict) (rows []string) {
	for _, e := range v.Evidence {
		rows = append(rows, e.Series)
	}
	return rows
}

// wantVerdict sees that a rule holds, with the rows that speak for it, and that it is the verdict unless a rule that comes first
// holds as well: on a machine whose cores others use, those of the generator and of the broker's CPU do.
func wantVerdict(t *testing.T, run bench.Run, want bench.Bottleneck, rows ...string) {
	t.Helper()
	v := run.Verdict
	if v.Bottleneck != want && slices.Contains(v.Others, want) && (v.Bottleneck == bench.GeneratorBound || v.Bottleneck == bench.BrokerCPUBound) {
		t.Logf("%s comes before %s: others use the cores of this machine", v.Bottleneck, want)
		return
	}
	if v.Bottleneck != want {
		t.Errorf("the verdict is %s by %v, besides %v; want %s. Missing are %v", v.Bottleneck, rowsOf(v), v.Others, want, v.Missing)
		return
	}
	for _, row := range rows {
		if !slices.Contains(rowsOf(v), row) {
			t.Errorf("%s is not among the evidence %v", row, rowsOf(v))
		}
	}
	if v.CounterExperiment == "" {
		t.Error("nothing would refute it")
	}
}

func seconds(n int) bench.Duration { return bench.Duration(time.Duration(n) * time.Second) }
