package execution

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// AsApproved returns the split with the classes and targets of its approved plan with relays.
func AsApproved(s *v1alpha1.ClusterSplit, plan *split.Plan) *v1alpha1.ClusterSplit {
	out := s.DeepCopy()
	out.Spec.Classes = nil
	for _, c := range plan.Relays.Classes {
		out.Spec.Classes = append(out.Spec.Classes, v1alpha1.SplitClass{Name: c.Name, Target: v1alpha1.SplitTarget{ClusterRef: new(split.RefOfKey(c.Target))}})
	}
	return out
}

// cutovers adds the state of each class of a split with relays to the layout of its routes. The consumers of an exclusive class, which
// has a queue with a single active consumer, never use both clusters.
func cutovers(s *v1alpha1.ClusterSplit, l *routes.Layout, exclusive map[string]bool) {
	l.Cutovers = map[string]routes.Cutover{}
	for _, c := range s.Status.Classes {
		if _, known := l.Targets[c.Name]; !known {
			continue
		}
		switching := c.Phase == v1alpha1.CutoverSwitching
		back := relay.Announced(c) != v1alpha1.HomeTarget && (switching || c.Phase == v1alpha1.CutoverDraining)
		l.Cutovers[c.Name] = routes.Cutover{Back: back, Switching: switching && !exclusive[c.Name],
			Arrived: back || relay.Announced(c) == v1alpha1.HomeTarget}
	}
}

// previousHomes adds the classes and queues that do not come from the source.
func previousHomes(plan *split.Plan, l *routes.Layout, clusters map[string]routes.Where) {
	where := func(key string) routes.Where {
		if key == relay.Source {
			return l.Source
		}
		out := clusters[key]
		out.VHost = l.Source.VHost
		return out
	}
	l.From, l.QueuesFrom = map[string]routes.Where{}, map[string]routes.Where{}
	for name, move := range plan.Relays.Moves {
		l.From[name] = where(move.From)
	}
	for i := range plan.Queues {
		if q := &plan.Queues[i]; q.VHost == l.Source.VHost && l.Queues[q.Name] != "" && q.From != plan.Relays.MoveOf(q.Class).From {
			l.QueuesFrom[q.Name] = where(q.From)
		}
	}
}

// needsNoSource reports whether a split never had a source, or all its queues have left it.
func needsNoSource(s *v1alpha1.ClusterSplit, plan *split.Plan) bool {
	if !split.HadSource(s.Spec, plan) {
		return true
	}
	return plan.Relays != nil && (plan.Relays.SourceRetired || relay.Vacated(s, plan, relay.Source))
}
