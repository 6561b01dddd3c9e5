package planner

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestMirrorsAreCountedOnTheTarget(t *testing.T) {
	for name, c := range map[string]struct {
		policy map[string]any
		note   string
		disk   split.Verdict
	}{
		"two copies":  {map[string]any{"ha-mode": "exactly", "ha-params": int64(2)}, "", split.TooLittle},
		"all of five": {map[string]any{"ha-mode": "all"}, "runtime.a (3 instead of 5)", split.TooLittle},
		"named nodes": {map[string]any{"ha-mode": "nodes", "ha-params": []any{"rabbit@a", "rabbit@b"}}, "runtime.a (1 instead of 2)", split.Enough},
	} {
		source := definitions.Document{Policies: []broker.Policy{{VHost: "/", Name: "ha", Pattern: `\.a$`, Definition: c.policy}}}
		for _, name := range []string{"runtime.a", "runtime.b", "runtime.c"} {
			source.Queues = append(source.Queues, broker.Queue{
				VHost: "/", Name: name, Type: broker.Classic, Durable: true, Messages: new(int64(1)), MessageBytes: new(int64(100)),
			})
		}

		in := two(t, source)
		in.Source.Nodes = make([]broker.Node, 5)
		in.Classes[0].QueueType = broker.Classic
		in.Targets[in.Classes[0].Target] = split.Target{Capabilities: in.Source.Capabilities, Nodes: new(3), Disk: new(int64(200))}

		plan := Make(in)
		if note, disk := finding(plan, split.FewerReplicas), plan.Targets[0].Capacity[1].Verdict; note != c.note || disk != c.disk {
			t.Errorf("%s: got %q and %s, want %q and %s", name, note, disk, c.note, c.disk)
		}

		in.Accepted = map[split.Object]bool{{VHost: "/", Name: "runtime.a"}: true}
		if got := Make(in).Targets[0].Capacity[1].Verdict; got != c.disk {
			t.Errorf("%s: after the approval, the verdict is %s", name, got)
		}
	}
}

func TestAnyConfigurationMaySetTheDefaultQueueType(t *testing.T) {
	if split.SetsNoQueueType(nil) || !split.SetsNoQueueType(&v1alpha1.WorkloadCluster{}) {
		t.Error("only a WorkloadCluster can be known to set no type")
	}

	for _, spec := range []v1alpha1.WorkloadClusterSpec{
		{Config: []v1alpha1.ConfigLine{{Key: "default_queue_type", Value: "quorum"}}},
		{Defaults: &v1alpha1.ClusterDefaults{QueueType: v1alpha1.DefaultQuorum}},
		{AdvancedConfig: "[]."},
	} {
		if split.SetsNoQueueType(&v1alpha1.WorkloadCluster{Spec: spec}) {
			t.Errorf("an untyped queue may become a quorum queue with %+v", spec)
		}
	}
}
