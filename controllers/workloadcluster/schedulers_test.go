package workloadcluster

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

func TestBusyCPUsAreThoseOfTheBusiestNode(t *testing.T) {
	const poll = 30 * time.Second
	now := time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
	r, c := &Reconciler{}, &v1alpha1.WorkloadCluster{}
	r.Reader.Snapshots = observe.NewSnapshots(func() time.Time { return now }, poll)
	c.UID = "uid"
	node := func(cpu, wall int64) broker.Runtime { return broker.Runtime{CPUTime: &cpu, WallTime: &wall} }
	for _, look := range []struct {
		name string
		said map[string]broker.Runtime
		want float64 // 0 is unknown
	}{
		{"the first look", map[string]broker.Runtime{"a": node(9000, 10_000), "b": node(1000, 10_000)}, 0},
		{"the next one", map[string]broker.Runtime{"a": node(12_000, 40_000), "b": node(46_000, 40_000)}, 1.5},
		{"b has restarted", map[string]broker.Runtime{"a": node(27_000, 70_000), "b": node(20_000, 20_000)}, 0.5},
		{"nobody answers", nil, 0},
		{"a is back", map[string]broker.Runtime{"a": node(57_000, 130_000)}, 0},
	} {
		got := r.BusyCPUs(c, look.said)
		if got == nil && look.want != 0 || got != nil && *got != look.want {
			t.Errorf("%s: %v, want %g", look.name, got, look.want)
		}
		now = now.Add(time.Second) // too soon to say anything new
		if again := r.BusyCPUs(c, map[string]broker.Runtime{"a": node(1, 1), "b": node(2, 2)}); again != got {
			t.Errorf("%s: a second later it is %v", look.name, again)
		}
		now = now.Add(poll)
	}
}
