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
		if got := strings.Contains(asJSON(t, pod), "register(warren, "); got != want {
			t.Errorf("%q: the watchdog is there: %t", mode, got)
		}
	}
}

// As PID 1, Erlang would ignore the SIGKILL of the stop hook.
func TestTheStartScriptStaysPID1(t *testing.T) {
	const name = "RUNNING_UNDER_SYSTEMD"
	for want, env := range map[string][]v1alpha1.EnvironmentLine{"": nil, "true": {{Name: name, Value: "true"}}} {
		var got []string
		for _, v := range set(t, build(t, "minimal", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Env = env
		})).Spec.Template.Spec.Containers[0].Env {
			if v.Name == name {
				got = append(got, v.Value)
			}
		}
		if len(got) != 1 || got[0] != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}
