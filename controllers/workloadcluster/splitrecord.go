package workloadcluster

import (
	"context"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
)

// splitRecord stores the annotations and the label that a replacement has deleted. Until then, the cache supplies them.
func (r *Reconciler) splitRecord(ctx context.Context, s *state) error {
	edit := desired.SplitRecordEdit(s.Object)
	if edit == nil {
		return nil
	}

	if err := r.Writer.Edits(ctx, []object.Edit{*edit}); err != nil {
		return err
	}

	// The later writes of this reconcile must not conflict with this one.
	s.Object.ResourceVersion = edit.After.GetResourceVersion()
	return nil
}
