package clustersplit

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/reconciler"
)

// reportFailure withdraws Ready after a failed reconcile. The rest of the status stays, because it records the steps of cutovers.
func (r *Reconciler) reportFailure(ctx context.Context, s *v1alpha1.ClusterSplit, failure error) {
	if apierrors.IsConflict(failure) { // the reconcile is repeated at once
		return
	}

	before := s.Status.Conditions
	next := *s.Status.DeepCopy()
	set := status.Setter{Conditions: &next.Conditions, Generation: s.Generation, Now: r.Now()}
	set.Set(v1alpha1.ConditionReady, status.Failed(failure))

	written, err := r.Writer.SplitStatus(ctx, s, next)
	if err != nil && !apierrors.IsConflict(err) {
		ctrl.LoggerFrom(ctx).Error(err, "cannot report a failed reconcile in the status")
	}
	if written {
		reconciler.Announce(r.Events, s, before, next.Conditions)
	}
}
