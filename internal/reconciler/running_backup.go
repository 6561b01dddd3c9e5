package reconciler

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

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
