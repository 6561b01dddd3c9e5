package workloadcluster

import (
	"context"

	"github.com/warren-mq/warren/internal/desired"
)

// dataVersions writes on each volume claim what runs on it.
func (r *Reconciler) dataVersions(ctx context.Context, s *state) error {
	return r.Writer.Edits(ctx, desired.RecordVersions(s.Object, s.Claims, s.Broker.Nodes, s.Broker.Overview))
}
