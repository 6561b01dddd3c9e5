package queuemigration

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// quorumHomes returns the queues of a conversion that a ClusterSplit wants as quorum queues on the cluster with this key.
func quorumHomes(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration, key string) (map[string]bool, error) {
	if !m.Spec.InPlace() {
		return nil, nil
	}

	var splits v1alpha1.ClusterSplitList
	if err := r.Cached.List(ctx, &splits, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list ClusterSplits: %w", err)
	}

	homes := map[string]bool{}
	for i := range splits.Items {
		isHome := split.QuorumHomes(&splits.Items[i], key)
		for _, q := range m.Spec.Queues {
			if isHome(split.Object{VHost: m.Spec.VHost, Name: q.Name}) {
				homes[q.Name] = true
			}
		}
	}
	return homes, nil
}
