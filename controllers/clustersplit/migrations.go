package clustersplit

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/reconciler"
)

// migrationEngine moves a few queues at a time, by QueueMigrations.
type migrationEngine struct{ *Reconciler }

func (migrationEngine) Accept(*state) bool { return true }

func (migrationEngine) Targets(st *state) []string {
	return execution.Targets(st.Object, st.Plan, st.migrations)
}

// Execute creates the migrations whose targets are ready. Between two plans it only hands the limits on.
func (r migrationEngine) Execute(ctx context.Context, st *state) (*execution.Progress, error) {
	if !st.proceeds() {
		return r.steer(ctx, st, false)
	}
	decision := execution.Next(st.Object, st.Plan, st.migrations, st.ready)
	st.Execution.Left = decision.Left
	if err := r.Writer.Edits(ctx, decision.Edits); err != nil {
		return nil, err
	}
	for _, m := range decision.Make {
		if err := r.Writer.Create(ctx, m); apierrors.IsAlreadyExists(err) {
			st.Execution.Problem = &status.Problem{Reason: v1alpha1.ReasonNameTaken,
				Message: "QueueMigration " + m.Name + " exists and does not belong to this ClusterSplit"}
			break
		} else if err != nil {
			return nil, err
		}
		st.migrations, st.counted = append(st.migrations, m), st.counted+1
	}
	return new(execution.ProgressOf(st.migrations)), nil
}

// steer hands the limits of the split to its migrations. While blocked, or without a valid approval, no further queue begins.
func (r *Reconciler) steer(ctx context.Context, st *state, blocked bool) (*execution.Progress, error) {
	if st.Execution == nil || st.failure != nil {
		return nil, nil
	}
	if len(st.migrations) != st.counted { // the informers are late, or a user deleted one
		if soon := r.Now().Add(time.Second); st.due.After(soon) {
			st.due = soon
		}
		return nil, nil
	}
	edits := execution.Steer(st.Object, st.migrations, nil, blocked || st.Execution.blocked(), st.Execution.Left)
	return new(execution.ProgressOf(st.migrations)), r.Writer.Edits(ctx, edits)
}

// Finalize deletes the migrations, and waits until they have left the brokers.
func (r migrationEngine) Finalize(ctx context.Context, s *v1alpha1.ClusterSplit) (done bool, result ctrl.Result, err error) {
	migrations, err := MigrationsOf(ctx, r.Reader, s, true)
	if err != nil {
		return false, result, err
	}
	if err := r.retellRoutes(ctx, s, migrations); err != nil && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		result, err = reconciler.AfterWrite(err)
		return false, result, err
	}
	for _, m := range migrations {
		if m.DeletionTimestamp.IsZero() {
			if err := r.Writer.Delete(ctx, m); err != nil {
				return false, result, err
			}
		}
	}
	return len(migrations) == 0, ctrl.Result{RequeueAfter: reconciler.Jitter(min(r.PollInterval, 2*time.Second))}, nil
}
