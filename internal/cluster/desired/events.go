package desired

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// privateEventsLine keeps the events of all vhosts, which include the passwords of links, from the applications in the vhost /.
var privateEventsLine = broker.ConfigLine{Key: broker.KeyEventVHost, Value: broker.PrivateEventVHost}

// privateEventsByDefault reports whether a cluster gets privateEventsLine unasked: a split has created it, and it has the plugin.
// The line is in the first file that a node reads, so the spec can override it.
func privateEventsByDefault(c *v1alpha1.WorkloadCluster) bool {
	return c.Labels[v1alpha1.LabelSplit] != "" && slices.Contains(c.Spec.AllPlugins(), broker.EventPlugin)
}

// HasPrivateEvents reports whether the nodes of a cluster are to publish their events to broker.PrivateEventVHost.
func (c Configuration) HasPrivateEvents(cluster *v1alpha1.WorkloadCluster) bool {
	enabled := slices.Contains(pluginsIn(c.files[keyPlugins]), broker.EventPlugin)
	inAdvancedConfig := strings.Contains(c.files[keyAdvanced]+c.files[keySecretAdvanced], broker.EventPlugin)
	if !enabled || inAdvancedConfig {
		return false
	}

	// The last line with the key applies.
	private := privateEventsByDefault(cluster)
	for line := range strings.Lines(c.files[keyConfig] + c.files[keySources]) {
		if value, found := strings.CutPrefix(line, broker.KeyEventVHost+" = "); found {
			private = strings.Trim(value, " '\n") == broker.PrivateEventVHost
		}
	}
	return private
}

// MoveEvents makes running nodes publish their events to broker.PrivateEventVHost.
func MoveEvents(nodes []string) Action {
	expression := nodeops.MoveEvents(nodes, broker.PrivateEventVHost, broker.EventExchange)
	return Action{Name: "events", Commands: [][]string{{"rabbitmqctl", "-n", nodes[0], "eval", expression}}}
}

// KeepEventsPrivate returns the edit that adds privateEventsLine to a ConfigMap that a pending update holds. Without it, a node that
// restarts by itself would publish to / again. The line is in no revision, so it restarts no pod.
func (u Update) KeepEventsPrivate(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) []object.Edit {
	held, exists := live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(c.Name)}].(*corev1.ConfigMap)
	if u.Pending == "" || !exists || !privateEventsByDefault(c) {
		return nil
	}

	line := render([]broker.ConfigLine{privateEventsLine})
	if strings.Contains(held.Data[keySizeHint], line) {
		return nil
	}
	after := held.DeepCopy()
	after.Data = with(after.Data, map[string]string{keySizeHint: held.Data[keySizeHint] + line})
	return []object.Edit{{Before: held, After: after}}
}
