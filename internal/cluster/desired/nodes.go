package desired

import "github.com/warren-mq/warren/api/v1alpha1"

// WithNodes is c as if its spec wanted that many nodes. What is made for a cluster whose nodes are all stopped is made for those that
// come back, so that they find everything as it was.
func WithNodes(c *v1alpha1.WorkloadCluster, nodes int) *v1alpha1.WorkloadCluster {
	if int(c.Spec.Nodes()) == nodes {
		return c
	}
	out, n := c.DeepCopy(), int32(nodes)
	out.Spec.Replicas = &n
	return out
}

// ShrinksTo is the number of nodes of which the status says that nothing is lost on the way down to it, and not as of a dry run; 0 if there is none.
func ShrinksTo(c *v1alpha1.WorkloadCluster) int32 {
	if s := c.Status.Scaling; s != nil && s.From > s.To && s.Verdict == v1alpha1.ScalingSafe && !s.DryRun {
		return s.To
	}
	return 0
}
