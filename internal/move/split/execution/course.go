package execution

import "github.com/warren-mq/warren/internal/move/split"

// PlanBlockers is what the classes of a plan with blockers wait for.
const PlanBlockers = "the plan's blockers to be resolved"

// Course is the plan by which the relays of a split are maintained, and what its classes may do.
type Course struct {
	Plan *split.Plan
	// Prepared: the targets have what the plan needs. Obstacle is what classes wait for before they move to their targets.
	Prepared bool
	Obstacle string
}

// Planning is the outcome of comparing a new plan with the approved one.
type Planning struct {
	// Stands: the approval covers the new plan. Executable: it has no blockers.
	Stands, Executable bool
	// Problem needs a user, and Preparing is what the targets wait for.
	Problem, Preparing string
	// Begun: the split has relays or scratch objects, which are maintained even without a valid approval.
	Begun bool
}

// Maintained decides which plan is in effect for the relays; nil if they are not maintained. planning is nil if no plan was made.
func Maintained(approved *split.Plan, planning *Planning) *Course {
	if approved == nil || approved.Relays == nil {
		return nil
	}
	out := &Course{Plan: approved}
	switch {
	case planning == nil:
		out.Obstacle = "the source to be readable"
		return out
	case !planning.Stands:
		out.Obstacle = "the approval of the plan"
	case planning.Problem != "":
		out.Obstacle = "a fix: " + planning.Problem
	case !planning.Executable:
		out.Obstacle = PlanBlockers
	default:
		out.Obstacle, out.Prepared = planning.Preparing, planning.Preparing == ""
	}
	if !out.Prepared && !planning.Begun {
		return nil
	}
	return out
}
