package clustersplit

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
)

// state is what the steps of one reconcile hand on.
type state struct {
	// Split is what the status reports. Its Plan is nil unless this reconcile has made one.
	Split
	known
	// approved is the stored approved plan, or nil, and input what the current one is made from. Both are read only when a plan is due.
	approved *split.Plan
	input    *split.Input
	// migrations of the split, in their order.
	migrations []*v1alpha1.QueueMigration
	// ready are the targets that have what the plan needs, by key.
	ready map[string]bool
	// sampling: the plan lacks the traffic, whose first sample is being taken.
	sampling bool
	// failure of a step.
	failure error
}

// known is what the last planning found. The reconciles until the next one go by it.
type known struct {
	generation int64
	// due is when the next plan is made.
	due    time.Time
	engine execution.Engine
	// last is the last Execution, and counted the number of migrations that it covers.
	last    *Execution
	counted int
	// relays is nil unless the approved plan has relays that can be maintained.
	relays *execution.Course
}

// proceeds reports whether this reconcile has made a plan that is approved and may be executed.
func (st *state) proceeds() bool {
	return st.failure == nil && st.Plan != nil && st.Execution != nil && !st.Execution.blocked()
}

// atRest reports whether nothing waits for a new plan.
func (st *state) atRest() bool {
	if st.Targets != nil && len(st.Targets.Failures) > 0 {
		return false
	}
	e := st.Execution
	return e == nil || (e.Left == 0 && e.Preparing == "" && e.Problem == nil && (st.relays == nil || st.relays.Obstacle == ""))
}

func (r *Reconciler) recall(s *v1alpha1.ClusterSplit) *state {
	st := &state{Split: Split{Object: s}, ready: map[string]bool{}}
	if is := r.known.Get(s.UID); is.generation == s.Generation {
		st.known = is
	}
	if st.last != nil {
		st.Execution = new(*st.last)
	}
	return st
}

func (r *Reconciler) remember(st *state) {
	st.generation, st.last = st.Object.Generation, st.Execution
	r.known.Set(st.Object.UID, st.known)
}
