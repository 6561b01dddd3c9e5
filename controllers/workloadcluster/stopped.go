package workloadcluster

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/gate"
)

// Stop is what package gate decides by on nodes that stop together.
func Stop(c *v1alpha1.WorkloadCluster, seen resources, b Broker) gate.Stop {
	out := gate.Stop{Want: int(c.Spec.Nodes()), Have: HaveNodes(c, seen), Pods: len(seen.Pods), BrokerSilent: silent(b)}
	if recorded := c.Status.Stopped; recorded != nil {
		out.Recorded = int(recorded.Nodes)
	}
	if c.Spec.Replicas == nil { // nobody asked for that
		out.Want = max(out.Have, 1)
	}
	for _, pod := range seen.Pods {
		if !pod.DeletionTimestamp.IsZero() {
			out.Stopping++
		}
	}
	return out
}
