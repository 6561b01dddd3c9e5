package snapshot

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

// Current returns a split with the status that its classes have under a plan. The plan of an edit is stored before the status, so a
// status of an earlier move means that the class has yet to begin this one.
func Current(s *v1alpha1.ClusterSplit, plan *split.Plan) *v1alpha1.ClusterSplit {
	current := *s
	current.Status.Classes = slices.Clone(s.Status.Classes)

	for _, c := range plan.Relays.Classes {
		predecessor := Recorded(s, plan.Relays.MoveOf(c.Name).Continues)
		if Recorded(s, c.Name) == nil && predecessor != nil {
			continued := *predecessor
			continued.Name = c.Name
			current.Status.Classes = append(current.Status.Classes, continued)
		}
	}

	for i, recorded := range current.Status.Classes {
		rules := plan.Relays.Class(recorded.Name)
		move := plan.Relays.MoveOf(recorded.Name)
		if rules != nil && move.Number != recorded.Move {
			class := Class{RelayClass: *rules, Move: move}
			current.Status.Classes[i] = class.Status(move.Home(), v1alpha1.CutoverSettled, recorded.Since.Time)
		}
	}
	return &current
}

// Recorded returns the status of a class; nil for none.
func Recorded(s *v1alpha1.ClusterSplit, class string) *v1alpha1.SplitClassStatus {
	if at := slices.IndexFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Name == class }); at >= 0 {
		return &s.Status.Classes[at]
	}
	return nil
}

// RollsBack reports whether the spec keeps a class from its target.
func RollsBack(s *v1alpha1.ClusterSplit, class string) bool {
	return slices.ContainsFunc(s.Spec.Classes, func(c v1alpha1.SplitClass) bool { return c.Name == class && c.RollBack })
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
	recorded := Recorded(s, class)
	if recorded == nil || recorded.Move != plan.Relays.MoveOf(class).Number {
		return false
	}
	return recorded.Home == v1alpha1.HomeTarget && recorded.Phase == v1alpha1.CutoverSettled && !RollsBack(s, class)
}

// Left reports whether a cluster is no target and all classes that come from it have arrived, and since when.
func Left(s *v1alpha1.ClusterSplit, plan *split.Plan, key string) (since time.Time, left bool) {
	since = plan.Relays.Left[key]
	left = !plan.Relays.IsTarget(key)

	for _, c := range plan.Relays.Classes {
		if !slices.Contains(plan.Relays.MoveOf(c.Name).Origins, key) {
			continue
		}
		if !Arrived(s, plan, c.Name) {
			left = false
			continue
		}
		if arrival := Recorded(s, c.Name).Since.Time; arrival.After(since) {
			since = arrival
		}
	}
	return since, left
}

// Vacated reports whether the classes have left a cluster, and no queue with relays stays there.
func Vacated(s *v1alpha1.ClusterSplit, plan *split.Plan, key string) bool {
	_, left := Left(s, plan, key)
	stays := func(q split.Queue) bool { return q.Fate == split.Stays && q.Relay != "" }
	keepsQueues := key == Source && slices.ContainsFunc(plan.Queues, stays)
	return left && !keepsQueues
}

// Retiring returns the clusters that are to leave the split, by key: former targets, and previous homes for which sourceRetention has
// passed since they were vacated. A source that does not exist is among them.
func Retiring(s *v1alpha1.ClusterSplit, plan *split.Plan, now time.Time) map[string]bool {
	retention := s.Spec.SourceRetention
	retiring := map[string]bool{}

	for _, key := range plan.Members() {
		since, _ := Left(s, plan, key)
		former := slices.Contains(plan.Relays.Former, key)
		absent := key == Source && (!split.HasSource(s.Spec) || staysRetired(s, plan))
		retained := retention == nil || now.Sub(since) < retention.Duration || !Vacated(s, plan, key)
		retiring[key] = former || absent || !retained
	}
	return retiring
}

// staysRetired reports whether the source has retired, and the spec does not call it back.
func staysRetired(s *v1alpha1.ClusterSplit, plan *split.Plan) bool {
	returns := func(c split.RelayClass) bool {
		return RollsBack(s, c.Name) && slices.Contains(plan.Relays.MoveOf(c.Name).Origins, Source)
	}
	return plan.Relays.SourceRetired && s.Spec.SourceRetention != nil && !slices.ContainsFunc(plan.Relays.Classes, returns)
}
