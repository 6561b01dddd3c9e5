package clustersplit

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/routes"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/split/execution"
	"github.com/warren-mq/warren/internal/status"
	"github.com/warren-mq/warren/internal/writelog"
)

// carryOut tells applications where the queues of a plan are, and makes the migrations that it needs if it is approved. It answers all that there are
// then.
func (r *Reconciler) carryOut(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, migrations []*v1alpha1.QueueMigration, is *known) ([]*v1alpha1.QueueMigration, error) {
	e := is.execution
	routed, laid := s, plan
	if is.relays != nil && len(s.Status.Classes) > 0 { // an edit that is not approved must not redirect applications
		routed, laid = execution.AsApproved(s, is.relays.plan), is.relays.plan
	}
	layouts, err := layoutsOf(ctx, r.Reader, routed, laid)
	if err != nil {
		return migrations, err
	}
	var refusal *status.Problem
	if err := r.tellRoutes(ctx, s, layouts, migrations); err != nil && (e == nil || !errors.As(err, &refusal)) {
		return migrations, err
	}
	if e == nil {
		return migrations, nil
	}
	if refusal != nil {
		e.Problem = refusal
	}
	e.Left = execution.NeedOf(s, plan, migrations).Left
	switch {
	case !e.Approval.Stands || e.Problem != nil:
		err = r.Writer.Edits(ctx, execution.Steer(s, migrations, nil, true, e.Left))
	case plan.Relays != nil:
		err = r.beginRelayed(ctx, s, plan, migrations, is)
	default:
		migrations, err = r.begin(ctx, s, plan, migrations, e)
	}
	e.Progress, e.Waiting = execution.ProgressOf(migrations), execution.Waiting(migrations)
	return migrations, err
}

// begin makes what the approved plan needs, one thing after another: the plan is kept, the targets get what their queues need, and then there are
// migrations. What was done before a crash is found again.
func (r *Reconciler) begin(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, migrations []*v1alpha1.QueueMigration, e *Execution) ([]*v1alpha1.QueueMigration, error) {
	if err := r.adopt(ctx, s, plan, e); err != nil {
		return migrations, err
	}
	ready := map[string]bool{}
	if !plan.Executable && e.Left > 0 {
		e.Preparing = "the plan's blockers to be resolved"
	}
	if plan.Executable {
		var waits []string
		for _, key := range execution.Targets(s, plan, migrations) {
			why, err := r.prepare(ctx, s, plan, key)
			if err != nil {
				why = err.Error()
			}
			if ready[key] = why == ""; why != "" {
				waits = append(waits, why)
			}
		}
		e.Preparing = strings.Join(waits, "; ")
	}
	decision := execution.Next(s, plan, migrations, ready)
	e.Left = decision.Left
	if err := r.Writer.Edits(ctx, decision.Edits); err != nil {
		return migrations, err
	}
	for _, m := range decision.Make {
		if err := r.Writer.Create(ctx, m); err != nil {
			if apierrors.IsAlreadyExists(err) {
				e.Problem = &status.Problem{Reason: v1alpha1.ReasonNameTaken, Message: "QueueMigration " + m.Name + " exists and does not belong to this ClusterSplit"}
				return migrations, nil
			}
			return migrations, err
		}
		migrations = append(migrations, m)
	}
	return migrations, nil
}

func layoutsOf(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, plan *split.Plan) (map[string]*routes.Layout, error) {
	source, targets, err := Wheres(ctx, r, s)
	if err != nil {
		return nil, err
	}
	return execution.Layouts(s, plan, source, targets), nil
}

// adopt stores a plan that has just been approved.
func (r *Reconciler) adopt(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, e *Execution) error {
	if err := r.Writer.AddFinalizer(ctx, s, v1alpha1.FinalizerClusterSplit); err != nil {
		return err
	}
	if e.Approval.Adopt {
		live, err := SplitPages(ctx, r.Reader, s, split.Approved)
		if err != nil {
			return err
		}
		if _, err := r.write(ctx, s, split.Approved, plan, live); err != nil {
			return err
		}
		r.Events.Eventf(s, nil, corev1.EventTypeNormal, "PlanApproved", "Approve", "%s", reconciler.Note(fmt.Sprintf("plan %s is approved: %d queues will move", plan.Hash, plan.Totals.Move)))
	}
	return nil
}

// follow the migrations between two looks at the clusters.
func (r *Reconciler) follow(ctx context.Context, s *v1alpha1.ClusterSplit, is *known) error {
	if is.execution == nil {
		return nil
	}
	migrations, err := MigrationsOf(ctx, r.Reader, s, false)
	if err != nil {
		return err
	}
	if len(migrations) != is.migrations { // the informers are late, or somebody deleted one
		if soon := r.Now().Add(time.Second); is.due.After(soon) {
			is.due = soon
		}
		return nil
	}
	hold := !is.execution.Approval.Stands || is.execution.Problem != nil || is.relayed
	if err := r.Writer.Edits(ctx, execution.Steer(s, migrations, nil, hold, is.execution.Left)); err != nil {
		return err
	}
	next := *is.execution
	next.Progress, next.Waiting = execution.ProgressOf(migrations), execution.Waiting(migrations)
	is.execution = &next
	return r.retellRoutes(ctx, s, migrations)
}

// meanwhile follows the migrations of a split whose source cannot be read. What nobody remembers of its plan stays as the status has it, and
// their limits as they are.
func (r *Reconciler) meanwhile(ctx context.Context, s *v1alpha1.ClusterSplit, is known) (known, error) {
	was := r.recall(s)
	is.execution, is.migrations = was.execution, was.migrations
	if is.execution != nil {
		err := r.follow(ctx, s, &is)
		return is, err
	}
	migrations, err := MigrationsOf(ctx, r.Reader, s, false)
	if err != nil {
		return is, err
	}
	return is, r.retellRoutes(ctx, s, migrations)
}

// tellRoutes keeps the routes of all applications of the split. layouts are nil when nothing new is known of the plan.
func (r *Reconciler) tellRoutes(ctx context.Context, s *v1alpha1.ClusterSplit, layouts map[string]*routes.Layout, migrations []*v1alpha1.QueueMigration) error {
	ctx = writelog.WithReason(ctx, "the application routes changed")
	live, parts, err := SplitRoutes(ctx, r.Reader, s, migrations)
	if err != nil || live == nil && layouts == nil {
		return err
	}
	wanted, err := execution.Routes(s, live, layouts, parts)
	if err != nil {
		return err
	}
	plan, err := execution.PlanRoutes(live, wanted)
	if err != nil {
		return err
	}
	if _, err = r.Writer.Objects(ctx, plan); err != nil {
		return err
	}
	return r.bind(ctx, s, wanted.Data, layouts != nil)
}

// retellRoutes follows the migrations. What is in the way of that, the looks at the clusters say.
func (r *Reconciler) retellRoutes(ctx context.Context, s *v1alpha1.ClusterSplit, migrations []*v1alpha1.QueueMigration) error {
	var refusal *status.Problem
	if err := r.tellRoutes(ctx, s, nil, migrations); !errors.As(err, &refusal) {
		return err
	}
	return nil
}

// bind applications that log in by service bindings to the clusters that the variables name. anew reads their logins again.
func (r *Reconciler) bind(ctx context.Context, s *v1alpha1.ClusterSplit, variables map[string]string, anew bool) error {
	var failures []error
	for _, class := range s.Spec.Classes {
		if class.LoginSecretRef != nil {
			failures = append(failures, r.bindClass(ctx, s, class, variables, anew))
		}
	}
	return errors.Join(failures...)
}

func (r *Reconciler) bindClass(ctx context.Context, s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass, variables map[string]string, anew bool) error {
	live, err := SplitBinding(ctx, r.Reader, s, class)
	if err != nil || live == nil && !anew {
		return err
	}
	var login map[string][]byte
	if anew {
		login, err = SplitLogin(ctx, r.Reader, s, class)
	}
	var gone *status.Problem
	if live != nil && (!anew || errors.As(err, &gone)) { // a login that is gone is still good for those who have it
		login, err = live.Data, nil
	}
	if err != nil {
		return err
	}
	wanted, err := execution.Binding(s, class, live, login, variables)
	if err != nil {
		return err
	}
	plan, err := execution.PlanBinding(live, wanted)
	if err != nil {
		return err
	}
	_, err = r.Writer.Objects(ctx, plan)
	return err
}

// finalize has the migrations leave the brokers. Queues, messages, clusters and the routes of applications stay.
func (r *Reconciler) finalize(ctx context.Context, s *v1alpha1.ClusterSplit) (ctrl.Result, error) {
	ctx = writelog.WithReason(ctx, "the ClusterSplit is being deleted")
	migrations, err := MigrationsOf(ctx, r.Reader, s, true)
	if err != nil {
		return ctrl.Result{}, err
	}
	if err := r.retellRoutes(ctx, s, migrations); err != nil && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return reconciler.AfterWrite(err)
	}
	if len(migrations) == 0 {
		if done, result, err := r.leaveRelays(ctx, s); !done {
			return result, err
		}
		r.forget(s.UID)
		r.forgetRelays(s)
		return reconciler.AfterWrite(r.Writer.RemoveFinalizer(ctx, s, v1alpha1.FinalizerClusterSplit))
	}
	for _, m := range migrations {
		if m.DeletionTimestamp.IsZero() {
			if err := r.Writer.Delete(ctx, m); err != nil {
				return ctrl.Result{}, err
			}
		}
	}
	return ctrl.Result{RequeueAfter: reconciler.Jitter(min(r.PollInterval, 2*time.Second))}, nil
}
