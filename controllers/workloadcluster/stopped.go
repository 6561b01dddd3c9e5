package workloadcluster

import "github.com/warren-mq/warren/internal/cluster/gate"

// Stop is what package gate decides by on nodes that stop together.
func Stop(s *state) gate.Stop {
	c := s.Object
	out := gate.Stop{Want: int(c.Spec.Nodes()), Have: HaveNodes(s), Pods: len(s.Pods), BrokerSilent: silent(s.Broker)}
	if recorded := c.Status.Stopped; recorded != nil {
		out.Recorded = int(recorded.Nodes)
	}
	if c.Spec.Replicas == nil { // nobody asked for that
		out.Want = max(out.Have, 1)
	}
	for _, pod := range s.Pods {
		if !pod.DeletionTimestamp.IsZero() {
			out.Stopping++
		}
	}
	return out
}
