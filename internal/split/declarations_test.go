package split

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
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
		{name: "no default queue type", version: "3.13.7", spec: spec{Config: relaxed}, names: "default queue type"},
		{name: "a default queue type", version: "3.13.7",
			spec: spec{Config: relaxed, Defaults: &v1alpha1.ClusterDefaults{QueueType: v1alpha1.DefaultClassic}}},
		{name: "too old", version: "3.10.8", names: "upgrade to RabbitMQ 3.11.16"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := two(t, definitions.Document{Queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}})
			target := in.Targets["runtime"]
			target.Capabilities = capabilities(t, c.version)
			in.Targets["runtime"] = target
			before := Make(in).Hash
			target.Declarations = declarationsOf(&v1alpha1.WorkloadCluster{Spec: c.spec}, target.Capabilities)
			in.Targets["runtime"], in.Classes[0].DeclaresQuorum = target, c.confirmed
			p := Make(in)
			if got := codes(p, Blocks); p.Executable != (c.names == "") || !strings.Contains(got, c.names) || p.Hash != before {
				t.Errorf("blocked by %q; hash %s, was %s", got, p.Hash, before)
			}
			if in.Accepted = map[Object]bool{{"/", "runtime.a"}: true}; !Make(in).Executable {
				t.Error("a plan that was approved earlier is blocked")
			}
		})
	}
}
