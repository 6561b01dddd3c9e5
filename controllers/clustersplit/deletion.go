package clustersplit

import (
	"context"
	"errors"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/reconciler"
)

// deletionWaits reports whether a deleted split has to go on managing its relays.
func (r *Reconciler) deletionWaits(ctx context.Context, s *v1alpha1.ClusterSplit) (bool, error) {
	approved, err := ApprovedPlan(ctx, r.Reader, s)
	if err != nil || !execution.DeletionWaits(s, approved, execution.Surroundings{}) {
		return false, err
	}

	namespaceEnds, err := r.Reader.Terminating(ctx, s.Namespace)
	if err != nil {
		return false, err
	}
	gone, err := r.goneMembers(ctx, s, approved)
	if err != nil {
		return false, err
	}

	around := execution.Surroundings{NamespaceEnds: namespaceEnds, Gone: gone}
	return execution.DeletionWaits(s, approved, around), nil
}

func (r *Reconciler) goneMembers(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan) (map[string]bool, error) {
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return nil, err
	}

	gone := map[string]bool{}
	for _, key := range plan.Members() {
		at := target.From(s.Namespace, execution.EndOf(s, key), clusters)
		var failure error
		if at.Reason == "" {
			_, failure = r.Reader.Open(ctx, s.Namespace, at, false)
		}
		gone[key] = isGone(at, failure)
	}
	return gone, nil
}

// isGone reports whether a cluster's WorkloadCluster or connection Secret does not exist. Any other failure leaves that unknown.
func isGone(at target.Target, failure error) bool {
	return at.Reason == v1alpha1.ReasonClusterNotFound || errors.Is(failure, target.ErrNoSecret)
}

// finalize has both engines leave the brokers. Queues, messages, clusters and the routes of applications stay.
func (r *Reconciler) finalize(ctx context.Context, s *v1alpha1.ClusterSplit) (ctrl.Result, error) {
	ctx = writelog.WithReason(ctx, "the ClusterSplit is being deleted")
	if _, begun := r.released.Lookup(s.UID); !begun {
		r.released.Set(s.UID, r.Now())
	}

	if err := r.abandonHolds(ctx, s); err != nil {
		return ctrl.Result{}, err
	}
	for _, name := range []execution.Engine{execution.Migrations, execution.Relays} {
		if done, result, err := r.engine(name).Finalize(ctx, s); !done {
			return result, err
		}
	}
	r.released.Delete(s.UID)
	r.known.Delete(s.UID)
	r.following.Delete(s.UID)
	r.forgetRelays(s)
	return reconciler.AfterWrite(r.Writer.RemoveFinalizer(ctx, s, v1alpha1.FinalizerClusterSplit))
}
