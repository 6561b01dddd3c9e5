package desired

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestAnEmptyNodeFindsTheMembersButNoSeparateCluster(t *testing.T) {
	in := input(t, read(t, "minimal", func(c *v1alpha1.WorkloadCluster) {
		c.Status.Nodes = []v1alpha1.NodeStatus{{Name: "runtime-1", Apart: "it has queues"}}
	}))
	in.Members = []string{"runtime-0", "runtime-1", "runtime-2"}

	const want = "cluster_formation.classic_config.nodes.0 = rabbit@runtime-0.runtime-nodes.messaging\n" +
		"cluster_formation.classic_config.nodes.2 = rabbit@runtime-2.runtime-nodes.messaging\n"
	if got := sizeHint(in); !strings.HasSuffix(got, "= 3\n"+want) {
		t.Errorf("a starting node reads:\n%s", got)
	}
}

func TestAnEmptyNodeWaitsWithAndWithoutTheWatchdog(t *testing.T) {
	in := input(t, read(t, "minimal"))
	for _, watchdog := range []v1alpha1.WatchdogMode{"", v1alpha1.WatchdogDisabled} {
		in.Cluster.Spec.Erlang.Watchdog = watchdog
		if !strings.Contains(in.beforeRabbitMQ(), `file:read_file("/etc/rabbitmq/conf.d/`+keySizeHint) {
			t.Errorf("with watchdog %q, the node does not read the members", watchdog)
		}
	}
}
