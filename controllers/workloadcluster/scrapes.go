package workloadcluster

import (
	"context"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

// scrapes labels the pods that the chart's PodMonitor would otherwise scrape on two ports.
func (r *Reconciler) scrapes(ctx context.Context, s *state) error {
	if s.Object.Spec.Paused || desired.Adopting(s.Object) {
		return nil
	}
	return unlessConflict(r.Writer.Edits(ctx, desired.MarkPlaintextMetrics(s.Pods)))
}
