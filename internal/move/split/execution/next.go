package execution

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Approval says whether queues may begin.
type Approval struct {
	// Adopt the plan of now: it was approved, and is to be kept to tell what changes afterwards.
	Adopt bool
	// Stands: the plan of now is the approved one, in all that matters to queues that have not begun.
	Stands bool
	// Stale says why it does not although there was an approval, and what to do.
	Stale string
}

// Accepted returns the queues of the approved plan, if it was executable when it was approved; kept is nil for none.
func Accepted(s *v1alpha1.ClusterSplit, kept *split.Plan) map[Queue]bool {
	if kept == nil || kept.Hash != s.Spec.ApprovedPlan || !kept.Executable {
		return nil
	}
	out := map[Queue]bool{}
	for i := range kept.Queues {
		out[Queue{VHost: kept.Queues[i].VHost, Name: kept.Queues[i].Name}] = true
	}
	return out
}

// Converted returns the queues with x-expires that a plan makes quorum queues; kept is nil for none.
func Converted(kept *split.Plan) map[Queue]bool {
	out := map[Queue]bool{}
	for i := 0; kept != nil && i < len(kept.Queues); i++ {
		if q := &kept.Queues[i]; q.TargetType == broker.Quorum && split.Expiry(q.Arguments) > 0 {
			out[Queue{VHost: q.VHost, Name: q.Name}] = true
		}
	}
	return out
}

// mostChanges that are named.
const mostChanges = 5

// Judge compares the plan of now with the one that was kept when it was approved; nil for none.
func Judge(s *v1alpha1.ClusterSplit, kept, now *split.Plan, migrations []*v1alpha1.QueueMigration) Approval {
	asked := s.Spec.ApprovedPlan
	isKept := kept != nil && kept.Hash == asked
	switch {
	case asked == "":
		return Approval{}
	case asked == now.Hash:
		return Approval{Adopt: !isKept, Stands: true}
	case isKept && now.Extends, rebuilds(s, kept, now):
		return Approval{Adopt: true, Stands: true}
	case !isKept:
		return Approval{Stale: fmt.Sprintf("approvedPlan is %s, but the current plan is %s: review it and update approvedPlan", asked, now.Hash)}
	}
	changes := Changes(kept, now, exempt(kept, now, migrations))
	switch {
	case len(changes) == 0:
		return Approval{Stands: true}
	case changes[0] == classesEdited: // the other differences follow from the edit
		return Approval{Stale: fmt.Sprintf("%s since plan %s was approved: review the new plan and set approvedPlan: %s", classesEdited, asked, now.Hash)}
	}
	what := strings.Join(changes[:min(len(changes), mostChanges)], "; ")
	if more := len(changes) - mostChanges; more > 0 {
		what += fmt.Sprintf("; and %d more", more)
	}
	return Approval{Stale: fmt.Sprintf("the topology changed since plan %s was approved: %s. No more queues start: review the new plan and set approvedPlan: %s", asked, what, now.Hash)}
}

// exempt are the queues whose changes need no approval: those that have begun, and routine additions, also once they are deleted.
func exempt(kept, now *split.Plan, migrations []*v1alpha1.QueueMigration) map[Queue]bool {
	queues := begunOf(now, migrations)
	maps.Copy(queues, now.RoutineAdditions(kept))

	deleted := map[Queue]bool{}
	for i := range kept.Queues {
		if q := &kept.Queues[i]; q.Added {
			deleted[Queue{VHost: q.VHost, Name: q.Name}] = true
		}
	}
	for i := range now.Queues {
		delete(deleted, Queue{VHost: now.Queues[i].VHost, Name: now.Queues[i].Name})
	}
	maps.Copy(queues, deleted)
	return queues
}

// Decision of a pass that has a plan.
type Decision struct {
	// Edits of migrations that are there, before new ones are made.
	Edits []object.Edit
	Make  []*v1alpha1.QueueMigration
	// Left is how many queues of the plan are in no migration then.
	Left int
}

// Targets that new migrations would go to, by their keys.
func Targets(s *v1alpha1.ClusterSplit, plan *split.Plan, migrations []*v1alpha1.QueueMigration) []string {
	var out []string
	for _, m := range NeedOf(s, plan, migrations).Make {
		if key := targetOf(s, m); !slices.Contains(out, key) {
			out = append(out, key)
		}
	}
	return out
}

func targetOf(s *v1alpha1.ClusterSplit, m *v1alpha1.QueueMigration) string {
	return split.KeyOf(*m.Spec.Target.ClusterRef, s.Namespace)
}

// Next decides what migrations the approved plan needs. ready are the targets that are there and have what their queues need.
func Next(s *v1alpha1.ClusterSplit, plan *split.Plan, migrations []*v1alpha1.QueueMigration, ready map[string]bool) Decision {
	need := NeedOf(s, plan, migrations)
	// A restored migration has no ledger at first. Its queues may be under way, and differ from the plan only for that reason.
	need.Cancel = slices.DeleteFunc(need.Cancel, func(m *v1alpha1.QueueMigration) bool {
		return m.Status.Ledger == "" && (m.Status.ObservedGeneration == 0 || !plan.Executable)
	})
	out := Decision{Edits: Steer(s, migrations, need.Cancel, false, need.Left), Left: need.Left}
	for _, m := range need.Make {
		if ready[targetOf(s, m)] {
			out.Make = append(out.Make, m)
			out.Left -= len(m.Spec.Queues)
		}
	}
	return out
}
