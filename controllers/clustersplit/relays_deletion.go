package clustersplit

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/reconciler"
)

// Finalize delays the deletion of a split until no cutover is half done. The relays stay, unless an annotation asks to remove them.
func (r relayEngine) Finalize(ctx context.Context, s *v1alpha1.ClusterSplit) (done bool, result ctrl.Result, err error) {
	const incomplete = "a cutover may be incomplete, with messages waiting in relays; "
	plan, err := ApprovedPlan(ctx, r.Reader, s)
	removing := s.Annotations[v1alpha1.AnnotationRemoveRelays] == "true"

	// Relays that stay first get all their links, within a time limit. A removal takes as long as it needs, unless the user ends it.
	givesUp := r.Now().Sub(r.released.Get(s.UID)) >= target.OrphanAfter
	if removing {
		givesUp = s.Annotations[v1alpha1.AnnotationOrphan] == "true"
	}

	switch relayed := plan != nil && plan.Relays != nil; {
	case err != nil || (!relayed && len(s.Status.Classes) == 0):
		return err == nil, result, err
	case execution.DroppedEarly(s, plan) != "":
		return true, result, nil
	case !relayed, givesUp:
		err = r.leaveRunning(ctx, s, incomplete)
		return err == nil, result, err
	}

	// The last reconcile may have ended the retirement, which only the status shows so far.
	if amended := execution.NoteRetirement(s, plan, r.Now()); amended != nil {
		if err := r.storeApproved(ctx, s, amended); err != nil {
			return false, result, err
		}
		plan = amended
	}
	return r.settleRelays(ctx, s, plan, removing)
}

func (r *Reconciler) settleRelays(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, removing bool) (bool, ctrl.Result, error) {
	relayed, err := r.relay(ctx, s, &execution.Course{Plan: plan})
	switch {
	case err != nil:
	case len(relayed.Stranded) > 0:
		// Once the status records this, the split is reconciled like any other.
		return false, ctrl.Result{RequeueAfter: reconciler.UnreadyInterval}, r.recordLeaving(ctx, s, plan, relayed)
	case relayed.Unswept:
		return false, ctrl.Result{RequeueAfter: reconciler.UnreadyInterval}, nil
	case relayed.Classes != nil && (!relayed.Settled() || (removing && relayed.Left > 0)):
		return false, ctrl.Result{RequeueAfter: min(relayed.soon(r.PollInterval), reconciler.UnreadyInterval)}, r.recordLeaving(ctx, s, plan, relayed)
	case len(relayed.Problems) > 0 || (relayed.Classes != nil && !removing):
		err = r.leaveRunning(ctx, s, "")
	default:
		err = r.discardRecords(ctx, s)
	}
	return err == nil, ctrl.Result{}, err
}

// leaveRunning warns that relays stay, and keeps their plan and record for a split that is applied again.
func (r *Reconciler) leaveRunning(ctx context.Context, s *v1alpha1.ClusterSplit, caveat string) error {
	r.Events.Eventf(s, nil, corev1.EventTypeWarning, "RelaysLeft", "Delete", "%s", caveat+
		"the relays keep running, but are no longer repaired and get no new bindings: apply the ClusterSplit again to manage them")
	return r.keepRecords(ctx, s)
}

func (r *Reconciler) recordLeaving(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, relayed *Relayed) error {
	if relayed.Left > 0 {
		relayed.Pending = fmt.Sprintf("%d relays to be empty and unused, so that they can be removed", relayed.Left)
	}
	before, outcome := s.Status.Classes, Split{Object: s, Relayed: relayed, Execution: &Execution{Progress: relayed.progress(s)}}
	outcome.DeletionWaits = len(relayed.Stranded) > 0
	if _, err := r.Writer.SplitStatus(ctx, s, ForSplit(outcome, r.Now())); err != nil || !r.announceClasses(s, before) {
		return err
	}
	layouts, err := layoutsOf(ctx, r.Reader, execution.AsApproved(s, plan), plan)
	if err != nil {
		return err
	}
	return r.tellRoutes(ctx, s, layouts, nil)
}
