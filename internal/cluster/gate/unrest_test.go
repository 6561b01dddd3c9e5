package gate

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestUnrest(t *testing.T) {
	for _, c := range []struct {
		name string
		edit func(*Scene)
		says string
	}{
		{"at rest", func(*Scene) {}, ""},
		{"paused", func(s *Scene) { s.Held, s.HeldBy = true, "spec.paused is true" }, "on hold: spec.paused is true"},
		{"stopped", func(s *Scene) { s.Stop.Verb = StopAll }, "stopping or starting"},
		{"a rolling update", func(s *Scene) { s.Rollout.Verb = Evict }, "recreated"},
		{"a pod stops", func(s *Scene) { s.Rollout.Verb = Wait }, "recreated"},
		{"a node leaves", func(s *Scene) { s.Scale.Verb = ScaleMove }, "scale-in"},
		{"no node may leave", func(s *Scene) { s.Scale.Verb = ScaleRefuse }, ""},
		{"a node has joined", func(s *Scene) { s.Spreading.Verb = ScaleLead }, "being rebalanced"},
		{"a node is apart", func(s *Scene) { s.Strays = make([]Stray, 1) }, "separate cluster"},
		{"a node has restarted", func(s *Scene) { s.ReadyFor = time.Minute }, "just started"},
		{"a Benchmark", func(s *Scene) { s.Measured = true }, "a Benchmark is running"},
		{"no pods", func(s *Scene) { s.Pods = nil }, "just started"},
		{"an alarm", func(s *Scene) { *s.Nodes[0].MemoryAlarm = true }, "has an alarm"},
		{"a silent broker", func(s *Scene) { s.BrokerSilent = "it does not answer" }, "does not answer"},
	} {
		t.Run(c.name, func(t *testing.T) {
			no, alarm := false, false
			s := Scene{
				Facts: Facts{
					Pods:  []Pod{{Name: "runtime-0", Node: "rabbit@runtime-0", Ready: true, Latest: true}},
					Nodes: []broker.Node{{Name: "rabbit@runtime-0", Running: true, MemoryAlarm: &alarm, DiskAlarm: &no}},
				},
				Stop: StopDecision{Verb: StopNone}, Rollout: Decision{Verb: Rest}, ReadyFor: time.Hour,
			}
			c.edit(&s)
			if got := Unrest(s); got != c.says && (c.says == "" || !strings.Contains(got, c.says)) {
				t.Errorf("%q, want %q", got, c.says)
			}
		})
	}
}
