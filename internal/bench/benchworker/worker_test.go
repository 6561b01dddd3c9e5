package benchworker

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/benchtest"
	"github.com/warren-mq/warren/internal/bench/job"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// oneNode is a management API that knows one node.
type oneNode struct{ load.API }

func (oneNode) Nodes(context.Context) ([]broker.Node, error) {
	return []broker.Node{{Name: "rabbit@runtime-0"}}, nil
}

// The pods of a run see a full link when the plan says how fast it is, by the counters inside the broker's pods.
func TestPodsSeeAFullLink(t *testing.T) {
	s, err := bench.Builtin("LargeMessages")
	if err != nil {
		t.Fatal(err)
	}
	for link, want := range map[string]bench.Bottleneck{"20Mbit": bench.NetworkBound, "10Gbit": bench.UnknownBound, "": bench.UnknownBound} {
		told, err := toldOf(t.Context(), oneNode{}, &mailbox{plan: job.Plan{Link: link}})
		if err != nil {
			t.Fatal(err)
		}
		healthy := benchtest.Healthy(100)
		healthy.NoBroker = true
		run := benchtest.Run(s, 1, healthy)
		for at := 0; at <= 70; at += 2 {
			text := fmt.Sprintf("==> cpu.stat <==\nusage_usec %d\n==> /proc/net/dev <==\n eth0: %d 1 0 0 0 0 0 0 %d 1 0 0 0 0 0 0\n", at*1000, at*2_400_000, at*1000)
			samples, known := load.CgroupSample("rabbit@runtime-0", text)
			all := []bench.Sample{samples}
			for _, source := range told {
				more, err := source.Sample(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				all = append(all, more...)
			}
			for _, sample := range all {
				sample.AtSeconds = float64(at)
				run.Broker = append(run.Broker, sample)
			}
			if !known {
				t.Fatal("no figures")
			}
		}
		bench.Finish(&run, s)
		if run.Verdict.Bottleneck != want || slices.Contains(run.Verdict.Missing, "network") != (link == "") {
			t.Errorf("with a link of %q the verdict is %s, missing are %q", link, run.Verdict.Bottleneck, run.Verdict.Missing)
		}
	}
	if _, err := toldOf(t.Context(), oneNode{}, &mailbox{plan: job.Plan{Link: "fast"}}); err == nil {
		t.Error("a speed that is none is taken")
	}
}
