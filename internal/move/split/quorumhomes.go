package split

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Relaxed reports whether a cluster is known to accept the declaration of a quorum queue without a type. It is nil for an external broker.
func Relaxed(c *v1alpha1.WorkloadCluster) bool {
	return c != nil && desired.Sets(c, broker.RelaxedRedeclarationKey, "true")
}

// QuorumHomes returns a test of whether a queue belongs to a Quorum class that has settled on the cluster with this key. The split takes
// the classic and quorum copies of such a queue for equal.
func QuorumHomes(s *v1alpha1.ClusterSplit, key string) func(Object) bool {
	var rules RelayRules
	for _, class := range Read(s.Spec, s.Namespace).Classes {
		rules.Classes = append(rules.Classes, class.Rules())
	}
	classify := rules.Classifier()

	settled := map[string]bool{}
	for _, class := range s.Status.Classes {
		settled[class.Name] = class.Home == v1alpha1.HomeTarget && class.Phase == v1alpha1.CutoverSettled
	}

	return func(queue Object) bool {
		class, _ := classify(queue)
		if class == nil || class.Target != key {
			return false
		}
		return class.QueueType == broker.Quorum && settled[class.Name]
	}
}
