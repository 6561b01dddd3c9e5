package planner

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// A target that would reject the applications' declarations blocks the queue and names the setting. The hash does not depend on it.
func TestTargetsThatRejectDeclarations(t *testing.T) {
	relaxed := []v1alpha1.ConfigLine{{Key: broker.RelaxedRedeclarationKey, Value: "true"}}
	type spec = v1alpha1.WorkloadClusterSpec
	for _, c := range []struct {
		name, version string
		spec          spec
		confirmed     bool
		names         string
	}{
		{name: "strict", version: "4.3.6", names: broker.RelaxedRedeclarationKey},
		{name: "confirmed by the class", version: "4.3.6", confirmed: true},
		{name: "relaxed", version: "4.3.6", spec: spec{Config: relaxed}},
		{name: "perhaps relaxed elsewhere", version: "4.3.6", spec: spec{AdvancedConfig: "[]."}},
		{name: "relaxed before 4.0", version: "3.13.7", spec: spec{Config: relaxed}},
		{name: "too old", version: "3.10.8", names: "upgrade to RabbitMQ 3.11.16"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := two(t, definitions.Document{Queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}})
			target := in.Targets["runtime"]
			target.Capabilities = capabilities(t, c.version)
			in.Targets["runtime"] = target
			before := Make(in).Hash
			target.Declarations = split.DeclarationsOf(&v1alpha1.WorkloadCluster{Spec: c.spec}, target.Capabilities)
			in.Targets["runtime"], in.Classes[0].DeclaresQuorum = target, c.confirmed
			p := Make(in)
			if got := codes(p, split.Blocks); p.Executable != (c.names == "") || !strings.Contains(got, c.names) || p.Hash != before {
				t.Errorf("blocked by %q; hash %s, was %s", got, p.Hash, before)
			}
			if in.Accepted = map[split.Object]bool{{VHost: "/", Name: "runtime.a"}: true}; !Make(in).Executable {
				t.Error("a plan that was approved earlier is blocked")
			}
		})
	}
}

func TestTheDefaultQueueTypeOfATarget(t *testing.T) {
	relaxed := v1alpha1.ConfigLine{Key: broker.RelaxedRedeclarationKey, Value: "true"}
	for _, c := range []struct {
		version string
		config  []v1alpha1.ConfigLine
		want    broker.QueueType
	}{
		{"3.13", []v1alpha1.ConfigLine{relaxed}, broker.Classic},
		{"3.13", []v1alpha1.ConfigLine{relaxed, {Key: "default_queue_type", Value: "quorum"}}, broker.Quorum},
		{"3.13", nil, ""},
		{"4.1", []v1alpha1.ConfigLine{relaxed}, ""},
	} {
		spec := v1alpha1.WorkloadClusterSpec{Version: c.version, Config: c.config}
		if got := split.DefaultQueueType(&v1alpha1.WorkloadCluster{Spec: spec}); got != c.want {
			t.Errorf("%s with %v gets %q, want %q", c.version, c.config, got, c.want)
		}
	}
}

func permitTransient(in *split.Input) {
	for key, target := range in.Targets {
		target.Declarations = &split.Declarations{Relaxed: true, Transient: true}
		in.Targets[key] = target
	}
}

// A target that denies non-durable, non-exclusive queues blocks them, whoever declares them. The hash does not depend on it.
func TestTargetsThatDenyTransientQueues(t *testing.T) {
	type spec = v1alpha1.WorkloadClusterSpec
	permit := func(value string) []v1alpha1.ConfigLine {
		return []v1alpha1.ConfigLine{{Key: broker.PermitKey(split.FeatureTransient), Value: value}}
	}
	template := templateOf("4.3")
	split.KeepClientsWorking(template)
	for _, c := range []struct {
		name, version string
		spec          *spec
		denied        bool
	}{
		{name: "unknown target", version: "4.3", denied: true},
		{name: "default", version: "4.3.0", spec: &spec{}, denied: true},
		{name: "explicitly denied", version: "4.3.6", spec: &spec{Config: permit("false")}, denied: true},
		{name: "unrelated advanced config", version: "4.3.6", spec: &spec{AdvancedConfig: "[]."}, denied: true},
		{name: "permitted", version: "4.3.6", spec: &spec{Config: permit("true")}},
		{name: "permitted in advanced config", version: "4.3.6",
			spec: &spec{AdvancedConfig: "[{rabbit, [{permit_deprecated_features, #{transient_nonexcl_queues => true}}]}]."}},
		{name: "created from a template", version: "4.3.6", spec: &template.Spec},
		{name: "before 4.3", version: "4.2.9", spec: &spec{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := two(t, definitions.Document{Queues: []broker.Queue{
				queue("worker.a", func(q *broker.Queue) { q.Durable = false }),
				queue("worker.b", func(q *broker.Queue) { q.Durable, q.AutoDelete = false, true }),
				queue("worker.c", func(q *broker.Queue) { q.Durable, q.Exclusive = false, true }),
			}})
			target := in.Targets["worker"]
			if target.Capabilities = capabilities(t, c.version); c.spec != nil {
				target.Declarations = split.DeclarationsOf(&v1alpha1.WorkloadCluster{Spec: *c.spec}, target.Capabilities)
			}
			in.Targets["worker"] = target
			want := ""
			if c.denied {
				want = "TransientDenied worker.a (on worker), worker.b (on worker)"
			}
			p := Make(in)
			if got := codes(p, split.Blocks); got != want {
				t.Errorf("blocked by %q, want %q", got, want)
			}
			in.Accepted = map[split.Object]bool{{VHost: "/", Name: "worker.a"}: true}
			if approved := Make(in); !approved.Executable || approved.Hash != p.Hash {
				t.Errorf("an approved plan is blocked by %q; hash %s, was %s", codes(approved, split.Blocks), approved.Hash, p.Hash)
			}
		})
	}
}
