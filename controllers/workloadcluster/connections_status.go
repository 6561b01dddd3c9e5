package workloadcluster

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
)

// setConnections sets ConnectionsAvailable. Its message holds no current count, which would be written at every poll.
func setConnections(s status.Setter, in state) {
	spec := in.Object.Spec.Connections
	if spec == nil || spec.MaxPerNode == nil {
		s.Drop(v1alpha1.ConditionConnectionsAvailable)
		return
	}
	var full []string
	known := len(in.Pods) > 0
	for _, pod := range in.Pods {
		switch open := in.Runtime[pod.Name].Connections; {
		case open == nil:
			known = false
		case *open >= int64(*spec.MaxPerNode):
			full = append(full, pod.Name)
		}
	}
	v := status.Yes(v1alpha1.ReasonAsExpected, "every node is below connections.maxPerNode")
	switch {
	case len(full) > 0:
		v = status.No(v1alpha1.ReasonConnectionLimitReached, fmt.Sprintf(
			"%s reached connections.maxPerNode (%d), so new connections are rejected there: raise the limit, add nodes, or close idle "+
				"connections",
			gate.List(full), *spec.MaxPerNode))
	case !known:
		v = notAsked(in, v1alpha1.ReasonUnknown, "not every node reports its connections")
	}
	s.Set(v1alpha1.ConditionConnectionsAvailable, v)
}
