// Package backupread reads the objects that backups and restores depend on.
package backupread

import (
	"context"
	"fmt"
	"time"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// BackupSecret is StoredBackup without the snapshots.
func BackupSecret(ctx context.Context, r observe.Reader, namespace, name string) (backup.Stored, error) {
	out, secret := backup.Stored{Name: name}, &corev1.Secret{}
	found, err := r.Get(ctx, namespace, backup.SecretName(name), secret)
	if found {
		out.Secret = secret
	}
	return out, err
}

// StoredBackup reads the objects of a backup from the API server. VolumeSnapshots have no informer, because their API may be missing.
func StoredBackup(ctx context.Context, r observe.Reader, namespace, name string) (backup.Stored, error) {
	out, err := BackupSecret(ctx, r, namespace, name)
	if err != nil {
		return out, err
	}
	for i := range out.Snapshots {
		snapshot := &snapshotv1.VolumeSnapshot{}
		switch found, err := r.Get(ctx, namespace, backup.SnapshotName(name, i), snapshot); {
		case meta.IsNoMatchError(err):
			out.NoAPI = true
			return out, nil
		case err != nil:
			return out, err
		case found:
			out.Snapshots[i] = snapshot
		}
	}
	return out, nil
}

// BackupCreated returns the creation time of a WorkloadBackup; zero if it does not exist.
func BackupCreated(ctx context.Context, r observe.Reader, namespace, name string) (created metav1.Time, err error) {
	var b v1alpha1.WorkloadBackup
	if r.Kinds.Has("WorkloadBackup") {
		err = r.Cached.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &b)
	}
	return b.CreationTimestamp, client.IgnoreNotFound(err)
}

// listServed fills the lists of those Kinds that are installed. Their items are the informers' own, and must not be changed.
func listServed(ctx context.Context, r observe.Reader, lists map[string]client.ObjectList) error {
	for kind, list := range lists {
		if !r.Kinds.Has(kind) {
			continue
		}
		if err := r.Cached.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return fmt.Errorf("list the objects of kind %s: %w", kind, err)
		}
	}
	return nil
}

// Tenants lists all WorkloadUsers and QueuePolicies.
func Tenants(ctx context.Context, r observe.Reader) (backup.Tenants, error) {
	var users v1alpha1.WorkloadUserList
	var policies v1alpha1.QueuePolicyList
	err := listServed(ctx, r, map[string]client.ObjectList{"WorkloadUser": &users, "QueuePolicy": &policies})
	return backup.Tenants{Users: users.Items, Policies: policies.Items}, err
}

// followTimeout bounds the time in which the connection Secrets are followed during a restore, which has to continue in that reconcile.
const followTimeout = 10 * time.Second

// MovesOf finds the splits and migrations of a cluster.
func MovesOf(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, restoring bool) (backup.Moves, error) {
	var splits v1alpha1.ClusterSplitList
	var migrations v1alpha1.QueueMigrationList
	if err := listServed(ctx, r, map[string]client.ObjectList{"ClusterSplit": &splits, "QueueMigration": &migrations}); err != nil {
		return backup.Moves{}, err
	}
	asking, cancel := ctx, func() {}
	if restoring {
		asking, cancel = context.WithTimeout(ctx, followTimeout)
	}
	defer cancel()
	return backup.MovesOf(c, splits.Items, migrations.Items, restoring, func(namespace, secret string) backup.Lead {
		b, err := r.Open(ctx, namespace, target.Target{Secret: secret}, false)
		if err != nil { // the split or migration cannot use the Secret either
			return backup.Lead{}
		}
		facts, _, err := b.Facts(asking)
		return backup.Lead{URL: b.Target().URL, Answered: err == nil || broker.KindOf(err) == broker.Unauthorized, Here: facts.Is(c)}
	}), nil
}
