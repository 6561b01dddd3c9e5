//go:build broker

package migration

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

// growTarget starts the further nodes of a target. The operator and the links of other clusters reach only its first node.
func (m *mesh) growTarget(c *v1alpha1.WorkloadCluster, version string, network *operator.Network) {
	if c.Spec.Nodes() == 1 {
		return
	}

	nodes := []*brokers.Broker{m.brokers[c.Name]}
	for i := 1; i < int(c.Spec.Nodes()); i++ {
		nodes = append(nodes, startNode(m.t, version, fmt.Sprint(c.Namespace, "-", c.Name, i), c.Spec.Plugins, "--join", nodes[0].Name))
	}
	network.FrontNodes(c, nodes)
	m.introduce(nodes[1:]...)
	m.targetNodes = nodes
}
