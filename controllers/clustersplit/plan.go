package clustersplit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
)

// observe reads the migrations, and when a plan is due, the approved plan and the clusters. If the source cannot be read, the execution
// continues as it was.
func (r *Reconciler) observe(ctx context.Context, st *state) (err error) {
	if !r.Now().Before(st.due) {
		st.due = r.Now().Add(r.PollInterval)
		if err := r.observeApproved(ctx, st); err != nil {
			return err
		}
		if !execution.NeedsPlan(st.Object, st.approved, r.Now()) {
			st.Execution = nil
		} else if in, err := r.observeSplit(ctx, st); err != nil {
			st.Problem = splitProblem(st.Object, err)
		} else {
			st.input = &in
		}
	}
	if st.approved == nil && r.rehearsing(st) { // the approval was removed meanwhile
		err = r.observeApproved(ctx, st)
	}
	if err != nil {
		return err
	}
	st.migrations, err = MigrationsOf(ctx, r.Reader, st.Object, st.input != nil)
	return err
}

// amend replaces the approved plan with relays by one that needs no approval, unless that is nil.
func (r *Reconciler) amend(ctx context.Context, st *state, plan *split.Plan) error {
	if plan == nil {
		return nil
	}
	err := r.storeApproved(ctx, st.Object, plan)
	if err == nil {
		st.approved, st.relays.Plan = plan, plan
	}
	return err
}

// observeApproved reads the stored approved plan. If it has relays, they are maintained even if no new plan can be made.
func (r *Reconciler) observeApproved(ctx context.Context, st *state) (err error) {
	s := st.Object
	if s.Spec.ApprovedPlan != "" || len(s.Status.Classes) > 0 || r.rehearsing(st) {
		if st.approved, err = ApprovedPlan(ctx, r.Reader, s); err != nil {
			return err // the relays go by the plan that was read last
		}
	}
	st.engine, st.relays = execution.EngineOf(s, st.approved, nil), execution.Maintained(st.approved, nil)
	return nil
}

// plan makes and stores the current plan, and compares it with the approved one.
func (r *Reconciler) plan(ctx context.Context, st *state) (err error) {
	s, in := st.Object, st.input
	if in == nil {
		return nil
	}
	split.Remember(in.Classes, s.Status.Plan)
	in.Begun, in.Accepted = execution.Begun(st.migrations), execution.Accepted(s, st.approved)
	in.Converted, in.Migrated = execution.Converted(st.approved), execution.Migrated(s, st.migrations)
	if in.Layout != nil && in.Layout.Edited { // the approval is that of other classes
		in.Accepted = nil
	}
	execution.WithRelays(s, st.approved, in)
	if err := r.checkServices(ctx, s, st.approved, in); err != nil {
		return err
	}
	current, err := r.currentPlan(ctx, st)
	if err != nil {
		return err
	}
	st.Plan, st.Execution, st.counted = current, nil, len(st.migrations)
	if err := r.offerServices(ctx, st); err != nil {
		return err
	}
	st.engine = execution.EngineOf(s, st.approved, st.Plan)
	approval := execution.Judge(s, st.approved, st.Plan, st.migrations)
	if approval.Stands {
		st.Plan.As(s.Spec.ApprovedPlan)
	}
	if s.Spec.ApprovedPlan != "" || len(st.migrations) > 0 {
		st.Execution = &Execution{Approval: approval, Left: execution.NeedOf(s, st.Plan, st.migrations).Left}
		if s.Spec.SourceRetention != nil && s.Spec.UnassignedQueues != v1alpha1.UnassignedLeave && st.engine == execution.Migrations {
			st.Execution.Remains = split.Remains(*in.Source.Clients, in.Source.Has.Queues, func(q *broker.Queue) bool {
				return in.Begun[split.Object{VHost: q.VHost, Name: q.Name}]
			})
		}
	}
	st.NewForecast = forecastRenewed(s, st.Plan, r.Now())
	st.Pages, err = r.keep(ctx, s, st.Plan, st.NewForecast)
	return err
}

// approve stores a plan that has just been approved, if its engine accepts it.
func (r *Reconciler) approve(ctx context.Context, st *state) error {
	if !st.proceeds() || !r.engine(st.engine).Accept(st) {
		return nil
	}
	s, plan := st.Object, st.Plan
	if err := r.Writer.AddFinalizer(ctx, s, v1alpha1.FinalizerClusterSplit); err != nil || !st.Execution.Approval.Adopt {
		return err
	}
	if err := r.forgetPredecessor(ctx, st); err != nil {
		return err
	}
	if err := r.storeApproved(ctx, s, plan); err != nil {
		return err
	}
	st.approved = plan
	r.Events.Eventf(s, nil, corev1.EventTypeNormal, "PlanApproved", "Approve", "%s",
		reconciler.Note(fmt.Sprintf("plan %s is approved: %d queues will move", plan.Hash, plan.Totals.Move)))
	return nil
}

// currentPlan makes a plan. While the stored one waits for its approval, routine additions do not change the hash.
func (r *Reconciler) currentPlan(ctx context.Context, st *state) (plan *split.Plan, err error) {
	s := st.Object
	in := *st.input

	showsApproved := st.approved != nil && s.Status.Plan != nil && s.Status.Plan.Hash == st.approved.Hash
	if !showsApproved {
		in.Reviewed, err = storedPlan(ctx, r.Reader, s, split.Current)
		if err != nil {
			return nil, err
		}
	}

	plan = r.makePlan(in)
	if plan.Hash != s.Spec.ApprovedPlan {
		plan.KeepHash(in.Reviewed)
	}
	return plan, nil
}

// makePlan computes one plan at a time. No broker is read under the lock, so a slow source delays no other split.
func (r *Reconciler) makePlan(in split.Input) *split.Plan {
	r.planning.Lock()
	defer r.planning.Unlock()
	return planner.Make(in)
}

// keep stores the whole plan in ConfigMaps, and returns their names. It rewrites them when the revision or the forecast changes.
func (r *Reconciler) keep(ctx context.Context, s *v1alpha1.ClusterSplit, p *split.Plan, newForecast bool) ([]string, error) {
	live, err := SplitPages(ctx, r.Reader, s, split.Current)
	if err != nil {
		return nil, err
	}
	if !newForecast && split.Settled(s, live, p.Revision) {
		return s.Status.Plan.ConfigMaps, nil
	}
	return r.write(ctx, s, split.Current, p, live)
}

// write the ConfigMaps of a plan, and answer their names.
func (r *Reconciler) write(ctx context.Context, s *v1alpha1.ClusterSplit, which string, p *split.Plan, live map[object.Key]object.Object) ([]string, error) {
	ctx = writelog.WithReason(ctx, "storing plan "+p.Hash)
	pages, err := split.Pages(s, which, p)
	if err != nil {
		return nil, err
	}
	if err := r.store(ctx, s, pages, live); err != nil {
		return nil, err
	}
	var names []string
	for _, page := range pages {
		names = append(names, page.GetName())
	}
	return names, nil
}

// store replaces the live ConfigMaps by these.
func (r *Reconciler) store(ctx context.Context, s *v1alpha1.ClusterSplit, pages []object.Object, live map[object.Key]object.Object) error {
	if err := r.Reader.Unseen(ctx, s.Namespace, pages, live, nil); err != nil {
		return err
	}
	replace, err := split.Replace(s, pages, live)
	if err != nil {
		return err
	}
	if len(replace.Taken) > 0 {
		return errors.New(strings.Join(replace.Taken, "; "))
	}
	_, err = r.Writer.Objects(ctx, replace)
	return err
}

// splitProblem says why there is no plan.
func splitProblem(s *v1alpha1.ClusterSplit, err error) *status.Problem {
	var refusal *status.Problem
	if errors.As(err, &refusal) {
		if len(s.Status.Classes) == 0 && meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionMoved) {
			refusal.Message += ". " + split.MoveAgain
		}
		return refusal
	}
	problem := reconciler.ProblemOf(fmt.Errorf("source: %w", err))
	if problem.Reason == v1alpha1.ReasonRefusedByServer { // the source was only read
		problem.Reason = v1alpha1.ReasonUnreachable
	}
	return problem
}
