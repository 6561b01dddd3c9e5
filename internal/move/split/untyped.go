package split

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// A classic queue of RabbitMQ 3 usually has no x-queue-type argument. Tools that compare arguments, such as Terraform, replace the
// queue if its copy has one, so a split that converts no queue does not add it.

// Converts reports whether a class of a split turns classic queues into quorum queues.
func Converts(spec v1alpha1.ClusterSplitSpec) bool {
	return slices.ContainsFunc(spec.Classes, func(c v1alpha1.SplitClass) bool { return c.QueueType != v1alpha1.SplitToClassic })
}

// SetsNoQueueType reports whether a cluster is known to configure no default queue type. It is nil for an external broker.
func SetsNoQueueType(c *v1alpha1.WorkloadCluster) bool {
	if c == nil {
		return false
	}

	configuredElsewhere := len(c.Spec.ConfigFrom) > 0 || c.Spec.AdvancedConfigFrom != nil || c.Spec.AdvancedConfig != ""
	forVHosts := c.Spec.Defaults != nil && c.Spec.Defaults.QueueType != ""
	forNodes := slices.ContainsFunc(c.Spec.Config, func(line v1alpha1.ConfigLine) bool { return line.Key == "default_queue_type" })
	return !configuredElsewhere && !forVHosts && !forNodes
}
