package queuemigration

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// revoke removes the shovels and logins of a migration whose grant was revoked: they would keep taking messages without the operator.
func (r *Reconciler) revoke(ctx context.Context, m *v1alpha1.QueueMigration, outcome *Migration) error {
	ctx = writelog.WithReason(ctx, "the grant was revoked")
	if revoked, err := Revoked(ctx, r.Reader, m); err != nil || !revoked {
		return err
	}
	leaving := m.DeepCopy() // only a migration that leaves reaches a cluster without a grant
	leaving.DeletionTimestamp = new(metav1.NewTime(r.Now()))
	if m.Spec.InPlace() { // its shovels stay within the cluster, and must first return the messages to their queues
		return r.leave(ctx, leaving)
	}
	owner, err := r.ownerByName(ctx, m)
	if err != nil {
		return err
	}
	source, target, err := Ends(ctx, r.Reader, leaving)
	// The tenant may control one end, and keep it from answering: that must not delay the other.
	err = errors.Join(err, removeAccess(ctx, m, source, owner), releaseUsers(ctx, m, source, outcome), removeAccess(ctx, m, target, owner))
	if err == nil && len(m.Spec.FencedUsers) > 0 {
		leaving.Spec.FencedUsers = nil // they are released
		err = r.leave(ctx, leaving)
	}
	if err != nil {
		return fmt.Errorf("the grant was revoked, and the cleanup is not complete: %w", err)
	}
	return nil
}

// releaseUsers lets the fencedUsers connect again, once: a limit that appears later is that of the cluster's owner.
func releaseUsers(ctx context.Context, m *v1alpha1.QueueMigration, source reconciler.End, outcome *Migration) error {
	if len(m.Spec.FencedUsers) == 0 || source.Client == nil || usersReleased(m) {
		return nil
	}
	limits, err := LimitsOf(ctx, source.Broker, m.Spec.FencedUsers)
	if err == nil {
		err = letIn(ctx, migration.Outside(m, limits), source)
	}
	outcome.UsersReleased = err == nil
	return err
}

func usersReleased(m *v1alpha1.QueueMigration) bool {
	return meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionFencedUsersReleased)
}

// Revoked tells whether a cluster that a migration has worked on no longer grants its namespace.
func Revoked(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration) (bool, error) {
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
