package workloadcluster

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/targets"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// linkedClusters reads the clusters whose links the NetworkPolicy of c has to admit.
func linkedClusters(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) ([]types.NamespacedName, error) {
	if c.Spec.Network.Policy.Clients.Allow != v1alpha1.AllowListed {
		return nil, nil
	}

	var splits v1alpha1.ClusterSplitList
	var migrations v1alpha1.QueueMigrationList
	for kind, list := range map[string]client.ObjectList{"ClusterSplit": &splits, "QueueMigration": &migrations} {
		if !r.Kinds.Has(kind) {
			continue
		}
		if err := r.Cached.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list %ss: %w", kind, err)
		}
	}

	clusters, err := r.Clusters(ctx, nil)
	if err != nil {
		return nil, err
	}
	return targets.Linked(c, splits.Items, migrations.Items, clusters), nil
}

// hasRelays reports whether c is a cluster of a split with relays.
func hasRelays(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (bool, error) {
	if !r.Kinds.Has("ClusterSplit") {
		return false, nil
	}

	var splits v1alpha1.ClusterSplitList
	if err := r.Cached.List(ctx, &splits, client.UnsafeDisableDeepCopy); err != nil {
		return false, fmt.Errorf("list ClusterSplits: %w", err)
	}
	return targets.HasRelays(c, splits.Items), nil
}
