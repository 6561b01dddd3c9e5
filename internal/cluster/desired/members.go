package desired

import (
	"slices"
	"strconv"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// keyMember begins the key of each member in the configuration. Kubernetes peer discovery ignores these keys, and every version accepts them.
const keyMember = "cluster_formation.classic_config.nodes."

// memberLines list the nodes that one with an empty disk has to join.
func memberLines(in Input) (lines []broker.ConfigLine) {
	c := in.Cluster
	for i, pod := range in.Members {
		if !Apart(c, pod) {
			lines = append(lines, broker.ConfigLine{Key: keyMember + strconv.Itoa(i), Value: NodeName(c.Namespace, c.Name, pod)})
		}
	}
	return lines
}

// Apart reports whether the status records that the node in a pod has formed a separate cluster.
func Apart(c *v1alpha1.WorkloadCluster, pod string) bool {
	return slices.ContainsFunc(c.Status.Nodes, func(n v1alpha1.NodeStatus) bool { return n.Name == pod && n.Apart != "" })
}
