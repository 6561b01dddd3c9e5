package relay

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/split"
)

// Current returns a split with the status that its classes have under a plan. The plan of an edit is stored before the status, so a
// status of an earlier move means that the class has yet to begin this one.
func Current(s *v1alpha1.ClusterSplit, plan *split.Plan) *v1alpha1.ClusterSplit {
	out := *s
	out.Status.Classes = slices.Clone(s.Status.Classes)
	for i, is := range out.Status.Classes {
		if move := plan.Relays.MoveOf(is.Name); plan.Relays.Class(is.Name) != nil && move.Number != is.Move {
			out.Status.Classes[i] = (&class{RelayClass: split.RelayClass{Name: is.Name}, move: move}).status(move.Home(),
				v1alpha1.CutoverSettled, is.Since.Time)
		}
	}
	return &out
}

// Recorded returns the status of a class; nil for none.
func Recorded(s *v1alpha1.ClusterSplit, class string) *v1alpha1.SplitClassStatus {
	if at := slices.IndexFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Name == class }); at >= 0 {
		return &s.Status.Classes[at]
	}
	return nil
}

func rollsBack(s *v1alpha1.ClusterSplit, class string) bool {
	return slices.ContainsFunc(s.Spec.Classes, func(c v1alpha1.SplitClass) bool { return c.Name == class && c.RollBack })
}

// Wanted is the home that the spec asks for.
func Wanted(s *v1alpha1.ClusterSplit, is v1alpha1.SplitClassStatus) v1alpha1.SplitHome {
	if rollsBack(s, is.Name) {
		return split.Move{From: is.Previous}.Home()
	}
	return v1alpha1.HomeTarget
}

// Announced is the cluster that applications are sent to.
func Announced(c v1alpha1.SplitClassStatus) v1alpha1.SplitHome {
	switch {
	case c.Phase != v1alpha1.CutoverSwitching:
		return c.Home
	case c.Home == v1alpha1.HomeTarget:
		return split.Move{From: c.Previous}.Home()
	}
	return v1alpha1.HomeTarget
}

// Arrived reports whether a class has settled on its target, and is to stay there.
func Arrived(s *v1alpha1.ClusterSplit, plan *split.Plan, class string) bool {
	is := Recorded(s, class)
	return is != nil && is.Move == plan.Relays.MoveOf(class).Number && is.Home == v1alpha1.HomeTarget &&
		is.Phase == v1alpha1.CutoverSettled && !rollsBack(s, class)
}

// Left reports whether a cluster is no target and all classes that come from it have arrived, and since when.
func Left(s *v1alpha1.ClusterSplit, plan *split.Plan, key string) (since time.Time, left bool) {
	since, left = plan.Relays.Left[key], !plan.Relays.IsTarget(key)
	for _, c := range plan.Relays.Classes {
		switch {
		case !slices.Contains(plan.Relays.MoveOf(c.Name).Origins, key):
		case !Arrived(s, plan, c.Name):
			left = false
		case Recorded(s, c.Name).Since.After(since):
			since = Recorded(s, c.Name).Since.Time
		}
	}
	return since, left
}

// Vacated reports whether the classes have left a cluster, and no queue with relays stays there.
func Vacated(s *v1alpha1.ClusterSplit, plan *split.Plan, key string) bool {
	_, left := Left(s, plan, key)
	return left && (key != Source ||
		!slices.ContainsFunc(plan.Queues, func(q split.Queue) bool { return q.Fate == split.Stays && q.Relay != "" }))
}

// Retiring returns the clusters that are to leave the split, by key: former targets, and previous homes for which sourceRetention has
// passed since they were vacated. A source that does not exist is among them.
func Retiring(s *v1alpha1.ClusterSplit, plan *split.Plan, now time.Time) map[string]bool {
	out := map[string]bool{}
	for _, key := range plan.Members() {
		since, _ := Left(s, plan, key)
		out[key] = slices.Contains(plan.Relays.Former, key) || (key == Source && !split.HasSource(s.Spec)) ||
			(s.Spec.SourceRetention != nil && now.Sub(since) >= s.Spec.SourceRetention.Duration && Vacated(s, plan, key))
	}
	return out
}
