package clustersplit

import (
	"cmp"
	"context"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/execution"
)

// engine executes an approved plan: by QueueMigrations, or by relays.
type engine interface {
	// Accept reports whether the current plan, which is approved, may replace the stored one.
	Accept(st *state) bool
	// Targets are the keys of the targets that the plan has to prepare now.
	Targets(st *state) []string
	// Execute does what is due. Its progress is nil if nothing new is known.
	Execute(ctx context.Context, st *state) (*execution.Progress, error)
	// Finalize takes a split that is being deleted one step towards its end.
	Finalize(ctx context.Context, s *v1alpha1.ClusterSplit) (done bool, result ctrl.Result, err error)
}

func (r *Reconciler) engine(name execution.Engine) engine {
	if name == execution.Relays {
		return relayEngine{r}
	}
	return migrationEngine{r}
}

func (r *Reconciler) execute(ctx context.Context, st *state) error {
	progress, err := r.engine(st.engine).Execute(ctx, st)
	if progress != nil {
		st.Execution = cmp.Or(st.Execution, &Execution{})
		st.Execution.Progress = *progress
		if st.Relayed != nil {
			st.Execution.Remains = st.Relayed.Remains
		}
	}
	return err
}
