package workloadbackup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/internal/backupread"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// observe reads what the recorded phase of a single backup needs.
func (r *Reconciler) observe(ctx context.Context, b *v1alpha1.WorkloadBackup) (f backup.Facts, err error) {
	f = backup.Facts{Backup: b, Now: r.Now()}
	phase := b.Status.Phase
	if phase == v1alpha1.BackupFailed {
		return f, nil
	}
	if f.Stored, err = backupread.StoredBackup(ctx, r.Reader, b.Namespace, b.Name); err != nil || phase == v1alpha1.BackupCompleted {
		return f, err
	}
	if err = r.observeCluster(ctx, &f); err == nil {
		err = r.observePhase(ctx, &f)
	}
	return f, err
}

// observePhase reads what only one phase needs.
func (r *Reconciler) observePhase(ctx context.Context, f *backup.Facts) (err error) {
	b := f.Backup
	switch phase, cluster := b.Status.Phase, b.Spec.ClusterRef.Name; {
	case phase == v1alpha1.BackupSyncing && len(b.Status.Nodes) > 0:
		f.Sync, err = find[batchv1.Job](ctx, r.Reader.Direct, b.Namespace, desired.ActionName(cluster, backup.SyncAction(b)))
		if f.Sync != nil {
			f.SyncRefused, err = r.Reader.JobRefused(ctx, f.Sync)
		}
	case phase == v1alpha1.BackupSnapshotting && f.Cluster != nil && f.Stored.Snapshots[0] != nil:
		f.Linked = r.linked(ctx, f.Cluster)
	case phase == v1alpha1.BackupSnapshotting:
		f.Tenants, err = backupread.Tenants(ctx, r.Reader)
	case phase == v1alpha1.BackupUploading && f.Stored.Secret == nil:
		if f.Tenants, err = backupread.Tenants(ctx, r.Reader); err != nil {
			return err
		}
		var failure error
		f.Identity.Cookie, failure = find[corev1.Secret](ctx, r.Reader.Direct, b.Namespace, desired.CookieSecretName(cluster))
		f.Identity.Admin, err = find[corev1.Secret](ctx, r.Reader.Direct, b.Namespace, desired.AdminSecretName(cluster))
		err = errors.Join(failure, err)
	case phase == "" || phase == v1alpha1.BackupPending:
		f.Classes, err = r.classes(ctx)
	}
	return err
}

func (r *Reconciler) observeCluster(ctx context.Context, f *backup.Facts) (err error) {
	if f.Cluster, err = r.clusterOf(ctx, f.Backup); err != nil || f.Cluster == nil {
		return err
	}
	c := f.Cluster
	if f.StatefulSet, err = find[appsv1.StatefulSet](ctx, r.Reader.Cached, c.Namespace, desired.StatefulSetName(c)); err != nil {
		return err
	}
	var pods corev1.PodList
	if err := r.Reader.ListOf(ctx, c, &pods, client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return err
	}
	f.Pods = pods.Items
	f.Moves, err = backupread.MovesOf(ctx, r.Reader, c, false)
	return err
}

// clusterOf returns nil for a cluster that does not exist or is being deleted.
func (r *Reconciler) clusterOf(ctx context.Context, b *v1alpha1.WorkloadBackup) (*v1alpha1.WorkloadCluster, error) {
	c, err := find[v1alpha1.WorkloadCluster](ctx, r.Reader.Cached, b.Namespace, b.Spec.ClusterRef.Name)
	if c == nil || !c.DeletionTimestamp.IsZero() {
		return nil, err
	}
	return c, nil
}

// find returns nil for an object that does not exist.
func find[T any, P interface {
	*T
	client.Object
}](ctx context.Context, from client.Reader, namespace, name string) (P, error) {
	out := P(new(T))
	if err := from.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, out); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return out, nil
}

// classes are unknown to an operator that is limited to some namespaces. The snapshot controller then reports a missing one.
func (r *Reconciler) classes(ctx context.Context) (backup.Classes, error) {
	var list snapshotv1.VolumeSnapshotClassList
	err := r.Reader.Direct.List(ctx, &list)
	out := backup.Classes{Items: list.Items, Unknown: apierrors.IsForbidden(err)}
	out.NoAPI = meta.IsNoMatchError(err) || apierrors.IsNotFound(err)
	if err != nil && !out.NoAPI && !out.Unknown {
		return out, fmt.Errorf("list VolumeSnapshotClasses: %w", err)
	}
	return out, nil
}

// linked reports whether the broker has a part of a link, which may have outlived its ClusterSplit; nil if the broker does not respond.
func (r *Reconciler) linked(ctx context.Context, c *v1alpha1.WorkloadCluster) *bool {
	var users []broker.User
	var shovels []broker.Shovel
	api, err := r.Reader.Connect(ctx, c)
	if err == nil {
		users, err = api.Users(ctx)
	}
	if err == nil {
		shovels, err = api.Shovels(ctx)
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list the users and shovels of the cluster; retrying")
		return nil
	}
	return new(slices.ContainsFunc(users, func(u broker.User) bool { return ownership.OfName(u.Name).IsMove() }) ||
		slices.ContainsFunc(shovels, func(s broker.Shovel) bool { return ownership.OfName(s.Name).IsMove() }))
}
