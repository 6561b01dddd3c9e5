package gate

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// PluginVerb is what to do next about plugins that running nodes are to enable.
type PluginVerb string

// The verbs of plugins.
const (
	// PluginsRest: every node runs them.
	PluginsRest PluginVerb = "rest"
	// PluginsWait until the nodes have them in their files: a node enables what its file says, so that it has the same after a restart.
	PluginsWait PluginVerb = "wait"
	// PluginsEnable them: some node does not run them.
	PluginsEnable PluginVerb = "enable"
	// PluginsUnknown: nodes do not say what they run.
	PluginsUnknown PluginVerb = "unknown"
)

// Unplugged says which plugins a node does not run although its file has them; "" for none, and for what is not known. RabbitMQ starts
// without a plugin that it cannot find, and says nothing.
func Unplugged(node broker.Node) string {
	if !node.Running || node.Applications == nil {
		return ""
	}
	lack := slices.DeleteFunc(slices.Clone(node.EnabledPlugins), func(name string) bool { return slices.Contains(node.Applications, name) })
	if len(lack) == 0 {
		return ""
	}
	slices.Sort(lack)
	return fmt.Sprintf("node %s does not run %s", node.Name, List(lack))
}

// FirstUnplugged is what Unplugged says of the first node that it says something of.
func FirstUnplugged(nodes []broker.Node) string {
	for _, node := range nodes {
		if why := Unplugged(node); why != "" {
			return why
		}
	}
	return ""
}

// NextPlugins decides on plugins that nodes enable while they run, and names the nodes to ask. All nodes go together, so that clients find the same
// behind the cluster's Service. Those that run them are asked too: nodes tell of it one after the other, and each shorter list would be another Job.
func NextPlugins(plugins []string, nodes []broker.Node) (verb PluginVerb, ask []string) {
	verb = PluginsRest
	for _, node := range nodes {
		has := func(names []string) bool {
			return !slices.ContainsFunc(plugins, func(name string) bool { return !slices.Contains(names, name) })
		}
		ask = append(ask, node.Name)
		switch {
		case has(node.Applications):
		case node.Running && node.Applications == nil:
			verb = PluginsUnknown
		case verb != PluginsUnknown && (!node.Running || !has(node.EnabledPlugins)):
			verb = PluginsWait
		case verb == PluginsRest:
			verb = PluginsEnable
		}
	}
	slices.Sort(ask)
	return verb, ask
}

// Stopped returns the running nodes on which an enabled plugin does not run, sorted by name.
func Stopped(plugin string, nodes []broker.Node) (names []string) {
	for _, node := range nodes {
		reportsPlugins := node.Running && node.Applications != nil
		if reportsPlugins && slices.Contains(node.EnabledPlugins, plugin) && !slices.Contains(node.Applications, plugin) {
			names = append(names, node.Name)
		}
	}
	slices.Sort(names)
	return names
}
