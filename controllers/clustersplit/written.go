package clustersplit

import (
	"context"

	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// writeStatus writes the status if it differs, and remembers the resource version that results.
func (r *Reconciler) writeStatus(ctx context.Context, s *v1alpha1.ClusterSplit, next v1alpha1.ClusterSplitStatus) (written bool, err error) {
	written, err = r.Writer.SplitStatus(ctx, s, next)
	if written && err == nil {
		r.written.Set(s.UID, s.ResourceVersion)
	}
	return written, err
}

// predatesOwnWrite reports whether the cache has yet to see the last status that this reconciler wrote. The status has the home and the
// phase of each class, so a decision on an older one would undo that step on the brokers, and drop the record of its cutover.
func (r *Reconciler) predatesOwnWrite(cached *v1alpha1.ClusterSplit) bool {
	written, known := r.written.Lookup(cached.UID)
	if !known {
		return false
	}

	order, err := resourceversion.CompareResourceVersion(cached.ResourceVersion, written)
	return err == nil && order < 0
}
