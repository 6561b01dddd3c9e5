package execution

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// edited reports whether the classes of a split differ from its approved plan with relays.
func edited(s *v1alpha1.ClusterSplit, approved *split.Plan) bool {
	return split.Read(s.Spec, s.Namespace).Rules().Edits(approved.Relays.RelayRules)
}

// NeedsPlan reports whether a split is planned. After its source has retired, that takes an edit or a class that has yet to move.
func NeedsPlan(s *v1alpha1.ClusterSplit, approved *split.Plan, now time.Time) bool {
	if approved == nil || approved.Relays == nil || !split.HadSource(s.Spec, approved) || !relay.Retiring(s, approved, now)[relay.Source] {
		return true
	}
	if len(s.Status.Classes) == 0 { // the split was applied again, and first finds the homes of its classes
		return false
	}
	if s.Status.Plan == nil && approved.Relays.SourceRetired { // and then reports its plan
		return true
	}
	return edited(s, approved) || (s.Status.Plan != nil && s.Status.Plan.Hash != approved.Hash) ||
		slices.ContainsFunc(approved.Relays.Classes, func(c split.RelayClass) bool { return !relay.Arrived(s, approved, c.Name) })
}

// Unplannable returns why a split that has lost its approved plan gets no new one; "" if it does. A plan from the source would know
// nothing of the cluster that a class is on.
func Unplannable(s *v1alpha1.ClusterSplit, approved *split.Plan) string {
	for _, c := range split.Read(s.Spec, s.Namespace).Classes {
		is := relay.Recorded(s, c.Name)
		if approved == nil && is != nil && is.Home == v1alpha1.HomePrevious && is.Previous != c.Target {
			return fmt.Sprintf("the approved plan is missing while class %s is on %s: restore the ConfigMap %s, or make that cluster "+
				"the target of the class", c.Name, is.Previous, split.PageName(s.Name, split.Approved, 0))
		}
	}
	return ""
}

// LayoutOf returns where the queues of a split are, and the keys of the clusters that have to be read for its plan. The layout is nil
// if the source alone shows what is to be done.
func LayoutOf(s *v1alpha1.ClusterSplit, approved *split.Plan, now time.Time) (l *split.Layout, homes []string) {
	l = &split.Layout{Arrived: map[string]bool{}, Busy: map[string]bool{}, Left: map[string]time.Time{}, Number: 1,
		Sourceless: !split.HadSource(s.Spec, approved), Homes: map[string]split.Source{}, Unreadable: map[string]string{}}
	for _, is := range s.Status.Classes {
		l.Number = max(l.Number, is.Move+1)
	}
	if approved == nil || approved.Relays == nil || (len(s.Status.Classes) == 0 && len(approved.Relays.Moves) == 0) {
		if l.NoSource = l.Sourceless; !l.NoSource {
			return nil, nil
		}
		return l, nil
	}
	l.Approved, l.Edited, l.NoSource = approved, edited(s, approved), relay.Retiring(s, approved, now)[relay.Source]
	if !l.Edited && !l.NoSource && len(approved.Relays.Moves)+len(approved.Relays.Previous) == 0 &&
		!slices.ContainsFunc(approved.Queues, func(q split.Queue) bool { return q.From != relay.Source || q.Reclassified }) {
		return nil, nil
	}
	for _, key := range approved.Members() {
		if since, _ := relay.Left(s, approved, key); !since.IsZero() {
			l.Left[key] = since
		}
	}
	return l, homesOf(relay.Current(s, approved), l)
}

// homesOf completes the state of the classes, and returns the clusters that have their queues.
func homesOf(s *v1alpha1.ClusterSplit, l *split.Layout) []string {
	all, needed := map[string]bool{}, l.Edited || l.NoSource
	for _, c := range l.Approved.Relays.Classes {
		move, is := l.Approved.Relays.MoveOf(c.Name), relay.Recorded(s, c.Name)
		l.Number = max(l.Number, move.Number+1)
		l.Arrived[c.Name] = is != nil && is.Home == v1alpha1.HomeTarget
		// Without a status, only the links show where a class is.
		l.Busy[c.Name] = (is != nil && is.Phase != v1alpha1.CutoverSettled) || (len(s.Status.Classes) == 0 && l.Edited && len(move.Origins) > 0)
		if l.Arrived[c.Name] {
			all[c.Target] = true
		} else {
			needed = needed || move.Number > 0
			for _, key := range move.Origins {
				all[key] = true
			}
			if l.Edited { // a class without origins is on its target from the start
				all[move.From] = true
			}
		}
	}
	for i := range l.Approved.Queues {
		if q := &l.Approved.Queues[i]; q.From == q.Target {
			all[q.From] = true
		}
	}
	if delete(all, relay.Source); !needed {
		return nil
	}
	return slices.Sorted(maps.Keys(all))
}

// Migrated returns the targets of the queues that migrations have moved.
func Migrated(s *v1alpha1.ClusterSplit, migrations []*v1alpha1.QueueMigration) map[Queue]string {
	out := map[Queue]string{}
	for _, m := range migrations {
		each(m, func(q v1alpha1.MigratedQueue, step migration.Step) {
			if step == migration.Moved {
				out[Queue{VHost: m.Spec.VHost, Name: q.Name}] = targetOf(s, m)
			}
		})
	}
	return out
}
