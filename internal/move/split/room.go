package split

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Room that the nodes have until an alarm, on the fullest of them; one that does not say makes it unknown.
func Room(t *Target, nodes []broker.Node) {
	running := slices.DeleteFunc(slices.Clone(nodes), func(n broker.Node) bool { return !n.Running })
	n := len(running)
	t.Nodes = &n
	least := func(of func(broker.Node) (has, limit *int64)) *int64 {
		var out *int64
		for _, node := range running {
			has, limit := of(node)
			if has == nil || limit == nil {
				return nil
			}
			if left := max(0, *has-*limit); out == nil || left < *out {
				out = &left
			}
		}
		return out
	}
	t.Disk = least(func(n broker.Node) (has, limit *int64) { return n.DiskFree, n.DiskFreeLimit })
	t.Memory = least(func(n broker.Node) (has, limit *int64) { return n.MemoryLimit, n.MemoryUsed })
	t.MemoryLimit = least(func(n broker.Node) (has, limit *int64) { return n.MemoryLimit, new(int64) })
	for i, node := range running {
		if node.EnabledPlugins == nil {
			t.Plugins = nil
			return
		}
		if i == 0 {
			t.Plugins = slices.Clone(node.EnabledPlugins)
		}
		t.Plugins = slices.DeleteFunc(t.Plugins, func(name string) bool { return !slices.Contains(node.EnabledPlugins, name) })
	}
}
