package execution

import (
	"cmp"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// Engine is what moves the queues of a split.
type Engine int

// The engines.
const (
	// Migrations move a few queues at a time, and are the default.
	Migrations Engine = iota
	// Relays move a whole class, and route messages between the clusters.
	Relays
)

// EngineOf selects the engine of a split by its current plan, or else its approved one; each may be nil. A split keeps its relays.
func EngineOf(s *v1alpha1.ClusterSplit, approved, current *split.Plan) Engine {
	if plan := cmp.Or(current, approved); len(s.Status.Classes) > 0 || (plan != nil && plan.Relays != nil) {
		return Relays
	}
	return Migrations
}

// ProgressOfClasses sums up the classes of a split with relays. queues is Decision.Queues.
func ProgressOfClasses(s *v1alpha1.ClusterSplit, classes []v1alpha1.SplitClassStatus, queues map[string]int) Progress {
	out := Progress{Unsettled: len(classes) == 0, Moved: queues[""]}
	for _, n := range queues {
		out.Total += n
	}
	for _, c := range classes {
		wanted := relay.Wanted(s, c)
		switch {
		case c.Phase != v1alpha1.CutoverSettled:
			out.Unsettled, out.WaitsFor = true, c.WaitsFor
			moving := c.Name
			if relay.Announced(c) != v1alpha1.HomeTarget {
				moving += ", rolling back"
			}
			out.Flying, out.Moving = out.Flying+queues[c.Name], append(out.Moving, moving)
			continue
		case c.Home != wanted:
			out.Unsettled, out.WaitsFor = true, cmp.Or(out.WaitsFor, c.WaitsFor)
		case c.Home != v1alpha1.HomeTarget:
			out.RolledBack = c.Name
		}
		if c.Home == v1alpha1.HomeTarget {
			out.Moved += queues[c.Name]
		}
	}
	return out
}
