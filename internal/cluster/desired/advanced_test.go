package desired

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

const advanced = `[{rabbit, [{tcp_listen_options, [{backlog, 4096}]}]}].`

func withAdvanced(c *v1alpha1.WorkloadCluster) {
	c.Spec.AdvancedConfig = "\n" + advanced
	c.Spec.Env = []v1alpha1.EnvironmentLine{{Name: "B", Value: "$(A) $$"}, {Name: "A", Value: "1"}}
}

func variable(t *testing.T, k *kubernetes, name string) string {
	t.Helper()
	for _, v := range k.set.Spec.Template.Spec.Containers[0].Env {
		if v.Name == name {
			return v.Value
		}
	}
	return ""
}

func TestAdvancedConfigAndVariablesAreOfTheRevision(t *testing.T) {
	k := newKubernetes(t)
	before := asJSON(t, k.set.Spec.Template)
	good := k.apply(t, withAdvanced)
	data := k.live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(k.c.Name)}].(*corev1.ConfigMap).Data
	if got := data[keyAdvanced+good.slot]; got != advanced+"\n" {
		t.Errorf("advanced.config: %q", got)
	}
	if got := variable(t, k, "RABBITMQ_ADVANCED_CONFIG_FILE"); got != "/etc/warren/advanced.config" || !strings.Contains(asJSON(t, k.set.Spec.Template.Spec.Volumes), keyAdvanced+good.slot) {
		t.Errorf("the nodes do not read it: %q", got)
	}
	if a, b := variable(t, k, "A"), variable(t, k, "B"); a != "1" || b != "$$(A) $$$$" {
		t.Errorf("variables %q, %q", a, b)
	}
	want := asJSON(t, k.set.Spec.Template)
	for i := range k.pods {
		k.restart(i)
	}
	k.c.Status.Configuration.LastGood = good.Revision
	bad := k.apply(t, func(c *v1alpha1.WorkloadCluster) {
		c.Spec.AdvancedConfig, c.Spec.Env[0].Value = "[{rabbit, [{backlog, 1}]}].", "other"
	})
	if variable(t, k, "B") != "other" {
		t.Error("the new value is not there")
	}
	k.c.Status.Configuration.TakenBack = &v1alpha1.TakenBackConfiguration{Revision: bad.Wanted}
	if k.apply(t); asJSON(t, k.set.Spec.Template) != want {
		t.Errorf("variables and files of the last good revision are not back:\n%s\n%s", asJSON(t, k.set.Spec.Template), want)
	}
	k = newKubernetes(t)
	if k.apply(t, func(c *v1alpha1.WorkloadCluster) { c.Spec.Env = []v1alpha1.EnvironmentLine{} }); asJSON(t, k.set.Spec.Template) != before {
		t.Error("an empty list restarts the nodes")
	}
}

func TestAdvancedConfigAndVariablesAreChecked(t *testing.T) {
	_, faults := Resolve(read(t, "minimal", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.AdvancedConfig = "[{rabbit, [{disk_free_limit, 1}]}]."
		c.Spec.Env = []v1alpha1.EnvironmentLine{{Name: "RABBITMQ_NODENAME", Value: "x"}}
	}), template)
	got := strings.Join(faults, "\n")
	for _, word := range []string{"advancedConfig: rabbit.disk_free_limit is set by Warren", "env: RABBITMQ_NODENAME is set by Warren"} {
		if !strings.Contains(got, word) {
			t.Errorf("%q does not say %q", got, word)
		}
	}
}
