package targets

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
)

// Linked returns the WorkloadClusters whose shovels and federation links connect to c. An object counts only for the clusters that its
// namespace may use, so that it cannot open a port of another tenant's cluster.
func Linked(c *v1alpha1.WorkloadCluster, splits []v1alpha1.ClusterSplit, migrations []v1alpha1.QueueMigration,
	clusters []*v1alpha1.WorkloadCluster,
) (linked []types.NamespacedName) {
	admit := func(namespace string, servers, clients []v1alpha1.SplitSource) {
		if len(resolve(namespace, servers, []*v1alpha1.WorkloadCluster{c})) > 0 {
			linked = append(linked, resolve(namespace, clients, clusters)...)
		}
	}

	// Relays, replies and subscribers need links between any two clusters of a split, in both directions.
	for i := range splits {
		s := &splits[i]
		if s.Spec.ApprovedPlan != "" || len(s.Status.Classes) > 0 {
			members := split.Clusters(s)
			admit(s.Namespace, members, members)
		}
	}

	// The shovels of a migration run on its target.
	for i := range migrations {
		m := &migrations[i]
		if m.Spec.Strategy == v1alpha1.StrategyShovel && !m.Spec.InPlace() {
			admit(m.Namespace, []v1alpha1.SplitSource{m.Spec.Source}, []v1alpha1.SplitSource{m.Spec.Target})
		}
	}

	own := types.NamespacedName{Namespace: c.Namespace, Name: c.Name}
	return slices.DeleteFunc(linked, func(name types.NamespacedName) bool { return name == own })
}

// HasRelays reports whether c is the source or a target of a split that keeps relays.
func HasRelays(c *v1alpha1.WorkloadCluster, splits []v1alpha1.ClusterSplit) bool {
	for i := range splits {
		s := &splits[i]
		if s.Status.Relays != nil && len(resolve(s.Namespace, split.Clusters(s), []*v1alpha1.WorkloadCluster{c})) > 0 {
			return true
		}
	}
	return false
}

// resolve returns those of the clusters that the references of an object in a namespace name.
func resolve(namespace string, refs []v1alpha1.SplitSource, clusters []*v1alpha1.WorkloadCluster) (names []types.NamespacedName) {
	for _, ref := range refs {
		if c := target.From(namespace, ref, clusters).Cluster; c != nil {
			names = append(names, types.NamespacedName{Namespace: c.Namespace, Name: c.Name})
		}
	}
	return names
}
