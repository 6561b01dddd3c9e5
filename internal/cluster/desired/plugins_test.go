package desired

import (
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func plugged(names ...string) func(*v1alpha1.WorkloadCluster) {
	return func(c *v1alpha1.WorkloadCluster) { c.Spec.Plugins = names }
}

// has is what the configuration of a revision says of plugins, as a pod of it reads it when it starts.
func (k *kubernetes) has(t *testing.T, revision, plugin string) bool {
	t.Helper()
	read, found := storedConfig(k.c, k.set, k.live).files(revision)
	if !found {
		t.Fatalf("revision %s has no files", revision)
	}
	return slices.Contains(pluginsIn(read[keyPlugins]), plugin)
}

func TestFurtherPluginsRestartNobody(t *testing.T) {
	k := newKubernetes(t)
	first, before := RevisionOf(k.pods[0]), asJSON(t, k.set.Spec.Template)
	k.c.Status.Configuration.Revision = first
	for _, plugins := range [][]string{{"rabbitmq_mqtt"}, {"rabbitmq_mqtt"}, {"rabbitmq_shovel", "rabbitmq_mqtt"}} {
		got := k.apply(t, plugged(plugins...))
		if asJSON(t, k.set.Spec.Template) != before || got.Revision != first || got.Wanted != first {
			t.Fatalf("%v: the template changes", plugins)
		}
		if enabling := slices.Sorted(slices.Values(got.Enabling())); !slices.Equal(enabling, slices.Sorted(slices.Values(plugins))) {
			t.Errorf("nodes enable %v, want %v", enabling, plugins)
		}
		if !k.has(t, first, "rabbitmq_mqtt") {
			t.Error("a node that restarts does not have what it has enabled")
		}
	}
	k.set = nil // made anew, as for larger volumes
	if k.apply(t); asJSON(t, k.set.Spec.Template) != before {
		t.Error("the template changes when the StatefulSet is made anew")
	}

	second := k.apply(t, plugged("rabbitmq_mqtt"))
	if second.Revision == first || len(second.Enabling()) > 0 || k.has(t, second.Revision, "rabbitmq_shovel") || !k.has(t, first, "rabbitmq_shovel") {
		t.Errorf("a plugin that is to go does not restart the nodes: %+v", second)
	}
	third := k.apply(t, plugged())
	if third.Revision == first || third.Revision == second.Revision || k.has(t, third.Revision, "rabbitmq_mqtt") {
		t.Errorf("nodes that have enabled plugins since count as those of the first day: %+v", third)
	}
	if again := k.apply(t); again.Revision != third.Revision {
		t.Error("a second look makes another revision")
	}
	if joined := k.apply(t, plugged("rabbitmq_stomp")); joined.Revision != third.Revision || !slices.Equal(joined.Enabling(), []string{"rabbitmq_stomp"}) {
		t.Errorf("such a revision takes no further plugins: %+v", joined)
	}
}

func TestPluginsThatNeedARestart(t *testing.T) {
	k := newKubernetes(t)
	first := RevisionOf(k.pods[0])
	if got := k.apply(t, configured([]string{"rabbitmq_mqtt"}, v1alpha1.ConfigLine{Key: "mqtt.prefetch", Value: "10"})); got.Revision == first || len(got.Enabling()) > 0 {
		t.Errorf("a line of the configuration is read at the start alone: %+v", got)
	}

	k = newKubernetes(t)
	joined := k.apply(t, plugged("rabbitmq_mqtt"))
	k.c.Status.Configuration.RestartsFor = joined.Plugins
	restarts := k.apply(t)
	if restarts.Revision == first || len(restarts.Enabling()) > 0 || !restarts.CanGoBack || !k.has(t, restarts.Revision, "rabbitmq_mqtt") {
		t.Errorf("what running nodes could not enable does not restart them: %+v", restarts)
	}
	if k.has(t, first, "rabbitmq_mqtt") {
		t.Error("a node that restarts by itself fails by it")
	}
	if again := k.apply(t); again.Revision != restarts.Revision {
		t.Error("a second look makes another revision")
	}
	k.c.Status.Configuration.TakenBack = &v1alpha1.TakenBackConfiguration{Revision: restarts.Wanted}
	if back := k.apply(t); !back.TakenBack || back.Revision != first || len(back.Enabling()) > 0 || k.has(t, first, "rabbitmq_mqtt") {
		t.Errorf("a plugin with which the first node does not start is not taken back: %+v", back)
	}
}

func TestEnablePlugins(t *testing.T) {
	k := newKubernetes(t)
	is := k.apply(t, plugged("rabbitmq_mqtt"))
	action := EnablePlugins([]string{"rabbit@a", "rabbit@b"}, is)
	if len(action.Commands) != 2 || !strings.Contains(action.script(), "'rabbit@b'") {
		t.Errorf("%s", action.script())
	}
	pods := []corev1.Pod{k.pods[0], k.pods[1]}
	edits := HurryPlugins(pods, is)
	if len(edits) != 2 {
		t.Fatalf("%d pods are told", len(edits))
	}
	pods[0] = *edits[0].After.(*corev1.Pod)
	if !maps.Equal(pods[0].Labels, k.pods[0].Labels) || RevisionOf(pods[0]) != RevisionOf(k.pods[0]) || len(HurryPlugins(pods, is)) != 1 {
		t.Error("a pod is told twice, or told more than it should be")
	}
}
