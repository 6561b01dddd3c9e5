package clustersplit

import (
	"context"
	"maps"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
)

// checkSource keeps a split from planning and from its relays if it was created again without a source that it still needs.
func (r *Reconciler) checkSource(ctx context.Context, st *state) error {
	s := st.Object
	if split.HasSource(s.Spec) || len(s.Status.Classes) > 0 {
		return nil
	}

	approved, err := ApprovedPlan(ctx, r.Reader, s)
	if why := execution.DroppedEarly(s, approved); why != "" {
		st.Problem = &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: why}
		st.known = known{due: r.Now().Add(r.PollInterval)}
	}
	return err
}

// updateRecords keeps the records fit for a split that is deleted and applied again.
func (r *Reconciler) updateRecords(ctx context.Context, st *state) error {
	s := st.Object
	if st.relays == nil {
		return nil
	}

	// A split that was applied again has relays without having passed an approval.
	if err := r.Writer.AddFinalizer(ctx, s, v1alpha1.FinalizerClusterSplit); err != nil {
		return err
	}
	if err := r.Writer.Annotate(writelog.WithReason(ctx, "its relays need it"), s, execution.Retained(s)); err != nil {
		return err
	}
	if err := r.keepRecords(ctx, s); err != nil {
		return err
	}
	if err := r.amend(ctx, st, execution.NoteRetirement(s, st.relays.Plan, r.Now())); err != nil || st.input == nil {
		return err
	}

	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return err
	}
	source := target.From(s.Namespace, s.Spec.Source, clusters).Cluster
	return r.amend(ctx, st, execution.Recognize(s, st.relays.Plan, st.input, source))
}

// forgetPredecessor deletes the users and policies that an earlier split of this name has recorded, if this one starts over. Its
// targets would otherwise count as clusters that have lost their data, and get those logins.
func (r *Reconciler) forgetPredecessor(ctx context.Context, st *state) error {
	if st.approved != nil || st.input.Relayed {
		return nil
	}
	live, err := r.findFollowed(ctx, st.Object)
	if err != nil || !holdsFollowed(live) {
		return err
	}

	r.following.Delete(st.Object.UID)
	return r.Writer.Delete(writelog.WithReason(ctx, "it is the record of an earlier split"), live)
}

func (r *Reconciler) storeApproved(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan) error {
	live, err := SplitPages(ctx, r.Reader, s, split.Approved)
	if err == nil {
		_, err = r.write(ctx, s, split.Approved, plan, live)
	}
	return err
}

func (r *Reconciler) keepRecords(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	live, err := r.records(ctx, s)
	if err != nil {
		return err
	}
	return r.Writer.Edits(writelog.WithReason(ctx, "the records of the relays outlive the ClusterSplit"), split.KeepRecords(live))
}

func (r *Reconciler) discardRecords(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	live, err := r.records(ctx, s)
	if err != nil {
		return err
	}
	return r.Writer.Edits(ctx, split.DiscardRecords(s, live))
}

func (r *Reconciler) records(ctx context.Context, s *v1alpha1.ClusterSplit) (map[object.Key]object.Object, error) {
	all := map[object.Key]object.Object{}
	for _, which := range []string{split.Approved, split.Copies} {
		pages, err := SplitPages(ctx, r.Reader, s, which)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, pages)
	}
	return all, nil
}
