package workloadcluster

import (
	"context"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
)

// recordVersions writes on each volume claim what runs on it.
func (r *Reconciler) recordVersions(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, answered Broker) error {
	return r.Writer.Edits(ctx, desired.RecordVersions(c, seen.Claims, answered.Nodes, answered.Overview))
}
