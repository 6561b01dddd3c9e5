package observe

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Revoked tells whether a cluster that a migration has worked on no longer grants its namespace.
func (r Reader) Revoked(ctx context.Context, m *v1alpha1.QueueMigration) (bool, error) {
	clusters, err := r.Clusters(ctx, nil)
	_, revoked := withRevokedGrants(m, clusters)
	return revoked, err
}

// withRevokedGrants returns the clusters as if those of a migration still granted its namespace, so that it can clean up there. A
// migration that has never reached its clusters gets no access.
func withRevokedGrants(m *v1alpha1.QueueMigration, clusters []*v1alpha1.WorkloadCluster) (out []*v1alpha1.WorkloadCluster, revoked bool) {
	if m.Status.Source == "" {
		return clusters, false
	}
	out = slices.Clone(clusters)
	for i, c := range out {
		names := func(end v1alpha1.SplitSource) bool {
			return end.ClusterRef != nil && end.ClusterRef.Namespace == c.Namespace && end.ClusterRef.Name == c.Name
		}
		if (names(m.Spec.Source) || names(m.Spec.Target)) && !c.GrantsMigrations(m.Namespace) {
			out[i], revoked = c.DeepCopy(), true
			out[i].Spec.Access.MigrationNamespaces = v1alpha1.NamespaceList{m.Namespace}
		}
	}
	return out, revoked
}
