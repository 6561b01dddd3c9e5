package workloadcluster

import (
	"context"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

// dataVersions writes on each volume claim what runs on it, and the pin of the image.
func (r *Reconciler) dataVersions(ctx context.Context, s *state) error {
	if edits := desired.RecordUpgradedFrom(s.Claims, s.Kept.From); len(edits) > 0 { // before the version that it follows from is replaced
		return r.Writer.Edits(ctx, edits)
	}
	edits := desired.RecordVersions(s.Object, s.Claims, s.Broker.Nodes, s.Broker.Overview)
	if len(edits) == 0 { // a second patch of a claim would conflict, and the first one triggers the next reconcile
		edits = desired.RecordPin(s.Object, imageFacts(s))
	}
	if len(edits) == 0 {
		edits = desired.RecordImages(s.StatefulSet, s.Pods)
	}
	return r.Writer.Edits(ctx, edits)
}

func imageFacts(s *state) desired.ImageFacts {
	return desired.ImageFacts{StatefulSet: s.StatefulSet, Pods: s.Pods, Claims: s.Claims, Nodes: s.Broker.Nodes, Overview: s.Broker.Overview}
}
