package workloadcluster

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
)

func connectionLimit(c *v1alpha1.WorkloadCluster) (limit int64, limited bool) {
	spec := c.Spec.Connections
	if spec == nil || spec.MaxPerNode == nil {
		return 0, false
	}
	return int64(*spec.MaxPerNode), true
}

// setConnections sets ConnectionsAvailable. Its message holds no current count, which would be written at every poll.
func setConnections(s status.Setter, in state) {
	c := in.Object
	limit, limited := connectionLimit(c)
	if !limited {
		s.Drop(v1alpha1.ConditionConnectionsAvailable)
		return
	}
	var full []string
	known, listed := len(in.Pods) > 0, in.BusiestListeners != nil
	for _, pod := range in.Pods {
		switch total := in.Runtime[pod.Name].Connections; {
		case total == nil:
			known = false
		case *total < limit:
		case !listed, in.BusiestListeners[desired.NodeName(c.Namespace, c.Name, pod.Name)] >= limit:
			full = append(full, pod.Name)
		}
	}

	const fix = "raise the limit, add nodes, or close idle connections"
	v := status.Yes(v1alpha1.ReasonAsExpected, "every listener is below connections.maxPerNode")
	switch {
	case len(full) > 0 && !listed: // an overloaded broker may fail to list its connections, and that must not silence the alert
		v = status.No(v1alpha1.ReasonConnectionLimitReached, fmt.Sprintf(
			"%s reached connections.maxPerNode (%d) with all listeners together, and the broker does not list the connections of each, so new "+
				"connections may be rejected there: %s", gate.List(full), limit, fix))
	case len(full) > 0:
		v = status.No(v1alpha1.ReasonConnectionLimitReached, fmt.Sprintf(
			"%s reached connections.maxPerNode (%d) on a listener, so new connections are rejected there: %s", gate.List(full), limit, fix))
	case !known:
		v = notAsked(in, v1alpha1.ReasonUnknown, "not every node reports its connections")
	}
	s.Set(v1alpha1.ConditionConnectionsAvailable, v)
}
