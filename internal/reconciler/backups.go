package reconciler

import (
	"context"
	"fmt"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/policy"
)

// StoredBackup reads the objects of a backup from the API server. VolumeSnapshots have no informer, because their API may be missing.
func StoredBackup(ctx context.Context, r observe.Reader, namespace, name string) (backup.Stored, error) {
	out, secret := backup.Stored{Name: name}, &corev1.Secret{}
	if found, err := r.Get(ctx, namespace, backup.SecretName(name), secret); err != nil {
		return out, err
	} else if found {
		out.Secret = secret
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

// MovesOf finds the splits and migrations of a cluster.
func MovesOf(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (backup.Moves, error) {
	var splits v1alpha1.ClusterSplitList
	var migrations v1alpha1.QueueMigrationList
	for kind, list := range map[string]client.ObjectList{"ClusterSplit": &splits, "QueueMigration": &migrations} {
		if !r.Kinds.Has(kind) {
			continue
		}
		if err := r.Cached.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return backup.Moves{}, fmt.Errorf("list %ss: %w", kind, err)
		}
	}
	return backup.MovesOf(c, splits.Items, migrations.Items, func(namespace, secret string) bool {
		b, err := r.Open(ctx, namespace, policy.Target{Secret: secret}, false)
		if err != nil { // the cutover cannot use the Secret either
			return false
		}
		facts, _, _ := b.Facts(ctx)
		return facts.Is(c)
	}), nil
}

// RunningBackup names a WorkloadBackup for which one of the clusters must not change now; "" if there is none. A cluster may be nil.
func (o Options) RunningBackup(ctx context.Context, clusters ...*v1alpha1.WorkloadCluster) (name string, err error) {
	for _, c := range clusters {
		if c == nil || !o.Reader.Kinds.Has("WorkloadBackup") {
			continue
		}
		var list v1alpha1.WorkloadBackupList
		if err := o.Reader.Cached.List(ctx, &list, client.InNamespace(c.Namespace), client.UnsafeDisableDeepCopy); err != nil {
			return "", fmt.Errorf("list WorkloadBackups: %w", err)
		}
		for i := range list.Items {
			if b := &list.Items[i]; b.Spec.ClusterRef.Name == c.Name && b.HoldsCluster(o.Now()) {
				name = max(name, "WorkloadBackup "+b.Namespace+"/"+b.Name)
			}
		}
	}
	return name, nil
}
