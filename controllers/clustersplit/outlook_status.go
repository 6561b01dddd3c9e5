package clustersplit

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split"
)

// blockedOutlook tells whether a blocked split needs a user. It does not while it waits for a cluster: the other findings of a plan
// are provisional until all targets respond.
func blockedOutlook(plan *v1alpha1.SplitPlan, e *Execution) status.Outlook {
	if e != nil && e.Stalled {
		return status.Stalled
	}
	if plan == nil || e != nil && e.Left == 0 { // the plan's blockers hold up no queue that has its migration
		return status.Progressing
	}
	blocked := slices.ContainsFunc(plan.Findings, func(f v1alpha1.SplitFinding) bool { return f.InTheWay })
	waits := slices.ContainsFunc(plan.Findings, func(f v1alpha1.SplitFinding) bool {
		return slices.Contains([]split.Code{split.TargetUnusable, split.HomeUnreadable, split.CutoverInProgress}, split.Code(f.Reason))
	})
	if blocked && !waits {
		return status.Stalled
	}
	return status.Progressing
}
