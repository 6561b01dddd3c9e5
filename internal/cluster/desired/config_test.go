package desired

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func configured(plugins []string, lines ...v1alpha1.ConfigLine) func(*v1alpha1.WorkloadCluster) {
	return func(c *v1alpha1.WorkloadCluster) { c.Spec.Plugins, c.Spec.Config = plugins, lines }
}

func TestLinesOfTheSpecComeAfterWarrensAndReplaceItsDefaults(t *testing.T) {
	level, leaders := v1alpha1.ConfigLine{Key: "log.console.level", Value: "warning"}, v1alpha1.ConfigLine{Key: "queue_leader_locator", Value: "client-local"}
	objects := build(t, "minimal", configured([]string{"rabbitmq_top", "rabbitmq_shovel"}, level, leaders))
	data := find[*corev1.ConfigMap](t, objects, ConfigMapName(set(t, objects).Name)).Data
	if got := data[keyConfig]; !strings.HasSuffix(got, "\nlog.console.level = warning\nqueue_leader_locator = client-local\n") || strings.Count(got, "queue_leader_locator") != 1 {
		t.Errorf("rabbitmq.conf:\n%s", got)
	}
	if got, want := data[keyPlugins], "[rabbitmq_management,rabbitmq_peer_discovery_k8s,rabbitmq_prometheus,rabbitmq_shovel,rabbitmq_top].\n"; got != want {
		t.Errorf("plugins %s, want %s", got, want)
	}
	hash := set(t, objects).Spec.Template.Annotations[annotationConfig]
	turned := build(t, "minimal", configured([]string{"rabbitmq_shovel", "rabbitmq_top"}, leaders, level))
	if got := set(t, turned).Spec.Template.Annotations[annotationConfig]; got != hash {
		t.Error("another order restarts the nodes")
	}
	if got := set(t, build(t, "minimal")).Spec.Template.Annotations[annotationConfig]; got == hash {
		t.Error("other lines do not restart the nodes")
	}
}

func TestPluginsOfOnesOwnImageAreNotChecked(t *testing.T) {
	own := func(c *v1alpha1.WorkloadCluster) {
		c.Spec.UncheckedPlugins = []string{"rabbitmq_delayed_message_exchange"}
		c.Spec.Config = []v1alpha1.ConfigLine{{Key: "delayed.own", Value: "1", Unchecked: true}}
	}
	if _, faults := Resolve(read(t, "minimal", own), template); len(faults) > 0 {
		t.Errorf("refused: %v", faults)
	}
	objects := build(t, "minimal", own)
	if got := find[*corev1.ConfigMap](t, objects, ConfigMapName(set(t, objects).Name)).Data[keyPlugins]; !strings.Contains(got, ",rabbitmq_delayed_message_exchange") {
		t.Errorf("plugins %s", got)
	}
}

func TestWhatTheVersionDoesNotKnowIsRefused(t *testing.T) {
	_, faults := Resolve(read(t, "minimal", configured([]string{"rabbitmq_shovell"}, v1alpha1.ConfigLine{Key: "log.consol.level", Value: "debug"})), template)
	got := strings.Join(faults, "\n")
	for _, word := range []string{`plugins: rabbitmq_shovell`, `config: no supported RabbitMQ version has the key log.consol.level (did you mean "log.console.level"?)`} {
		if !strings.Contains(got, word) {
			t.Errorf("%q does not say %q", got, word)
		}
	}
}

func TestConnectionLimitsStandInTheConfiguration(t *testing.T) {
	most := int32(1000)
	limited := func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Connections = &v1alpha1.ConnectionsSpec{MaxPerNode: &most, MaxChannelsPerNode: &most, ListenBacklog: 4096}
	}
	objects := build(t, "minimal", limited)
	if got := find[*corev1.ConfigMap](t, objects, ConfigMapName(set(t, objects).Name)).Data[keyConfig]; !strings.Contains(got,
		"connection_max = 1000\nchannel_max_per_node = 1000\ntcp_listen_options.backlog = 4096\n") {
		t.Errorf("rabbitmq.conf:\n%s", got)
	}
	_, faults := Resolve(read(t, "legacy", limited), template)
	if got := strings.Join(faults, "\n"); !strings.Contains(got, "RabbitMQ 3.10 does not support channel_max_per_node") {
		t.Errorf("%q", got)
	}
	_, faults = Resolve(read(t, "minimal", limited, func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Config = []v1alpha1.ConfigLine{{Key: "max_connections", Value: "5"}}
	}), template)
	if got := strings.Join(faults, "\n"); !strings.Contains(got, "connection_max is set by connections") {
		t.Errorf("%q", got)
	}
}
