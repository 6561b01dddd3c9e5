package desired

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestPodsHaveNoServiceLinks(t *testing.T) {
	if links := set(t, build(t, "minimal")).Spec.Template.Spec.EnableServiceLinks; links == nil || *links {
		t.Error("a Service named node would set NODE_PORT, and RabbitMQ would not boot")
	}
}

func TestTheWatchdogCanBeTurnedOff(t *testing.T) {
	for mode, want := range map[v1alpha1.WatchdogMode]bool{"": true, v1alpha1.WatchdogEnabled: true, v1alpha1.WatchdogDisabled: false} {
		pod := set(t, build(t, "minimal", func(c *v1alpha1.WorkloadCluster) { c.Spec.Erlang.Watchdog = mode })).Spec.Template
		if got := strings.Contains(asJSON(t, pod), watchFile); got != want {
			t.Errorf("%q: the watchdog is there: %t", mode, got)
		}
	}
}
