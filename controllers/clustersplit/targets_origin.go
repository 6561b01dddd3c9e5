package clustersplit

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// originOf returns the WorkloadCluster that a class comes from. It is nil if Warren does not run that cluster, or between two plannings.
func originOf(s *v1alpha1.ClusterSplit, plan *split.Plan, class string, clusters []*v1alpha1.WorkloadCluster) *v1alpha1.WorkloadCluster {
	if plan == nil {
		return nil
	}
	if plan.Relays != nil {
		if from := plan.Relays.MoveOf(class).From; from != relay.Source {
			return target.Named(s.Namespace, split.RefOfKey(from), clusters).Cluster
		}
	}
	return target.From(s.Namespace, s.Spec.Source, clusters).Cluster
}

// awaitsCutover reports whether the applications of a class are still sent to its origin. Only then does its target follow the origin's
// network rules: later, an administrator who closes the origin would lock them out of the target. Without relays, a class has no single
// moment of cutover, so its target keeps the rules that it was created with.
func awaitsCutover(s *v1alpha1.ClusterSplit, plan *split.Plan, class string) bool {
	if plan == nil || plan.Relays == nil {
		return false
	}
	recorded := relay.Recorded(s, class)
	return recorded != nil && relay.Announced(*recorded) != v1alpha1.HomeTarget
}
