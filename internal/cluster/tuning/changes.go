package tuning

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	// measureLimit is how long after a change a cluster may take to complete a window.
	measureLimit = time.Hour
	// windowAgeLimit is how long before a change its first window may have ended.
	windowAgeLimit = 24 * time.Hour
)

// ChangeLog is the part of a status that records changes, the newest first.
type ChangeLog struct {
	Baseline *v1alpha1.ChangeBaseline
	Changes  []v1alpha1.TuningChange
}

// NextChanges records what has changed, and concludes the measurements that can be. The Tracker must include the Sight. A cluster that
// keeps its values gets the same log back, whatever its load.
func NextChanges(log ChangeLog, t Tracker, s Sight, now time.Time) ChangeLog {
	next := ChangeLog{Baseline: log.Baseline.DeepCopy()}
	for _, change := range log.Changes {
		next.Changes = append(next.Changes, *change.DeepCopy())
	}
	switch {
	case next.Baseline == nil:
		if len(s.Nodes) > 0 {
			next.Baseline = &v1alpha1.ChangeBaseline{Values: s.Values}
		}
	case t.stable(now) && len(s.Nodes) > 0:
		next.record(t, now)
	case !t.stable(now) && next.Baseline.Window == nil && t.windowValues == next.Baseline.Values:
		next.Baseline.Window = t.window.DeepCopy()
	}
	next.conclude(t, now)
	return next
}

// record adds an entry for each value that differs from the baseline, and moves the baseline.
func (l *ChangeLog) record(t Tracker, now time.Time) {
	old := *l.Baseline
	var changes []v1alpha1.TuningChange
	var names []string
	current := fieldsOf(&t.values)
	for i, f := range fieldsOf(&l.Baseline.Values) {
		from, to := *f.value, cmp.Or(*current[i].value, *f.value)
		*f.value = to
		if from == "" || from == to || f.name == Schedulers && followsCPUs(old.Values) && followsCPUs(t.values) {
			continue
		}
		names = append(names, f.name)
		changes = append(changes, v1alpha1.TuningChange{
			Name: f.name, From: from, To: to, Verdict: v1alpha1.ChangeKept, MeasuredAt: wholeSecond(now),
			Reason: "waiting for five settled minutes after the change",
		})
	}
	l.Baseline.Window = nil
	if len(changes) == 0 {
		return
	}
	before := cmp.Or(t.windowWith(old.Values, names), old.Window)
	if before != nil && t.stableSince.Sub(before.End.Time) > windowAgeLimit {
		before = nil
	}
	earlier, earlierBefore := l.interrupt(names, now)
	for i := range changes {
		changes[i].Effect = &v1alpha1.ChangeEffect{
			Outcome: v1alpha1.ChangeMeasuring, AppliedAt: wholeSecond(t.stableSince), Before: cmp.Or(earlierBefore, before).DeepCopy(),
			OverlappedWith: union(slices.Concat(names[:i], names[i+1:]), earlier),
		}
	}
	l.Changes = slices.Concat(changes, l.Changes)
	l.Changes = l.Changes[:min(len(l.Changes), changesKept)]
}

// followsCPUs reports whether there is one scheduler for each CPU. Such a count is part of a change of the CPU limit.
func followsCPUs(v v1alpha1.TrackedValues) bool {
	limit, err := resource.ParseQuantity(v.CPULimit)
	return err == nil && v.Schedulers == strconv.Itoa(int(wholeCPUs(limit)))
}

// interrupt ends the measurements that later changes overtake. It returns their names, and the window before them.
func (l *ChangeLog) interrupt(later []string, now time.Time) (names []string, before *v1alpha1.LoadWindow) {
	for i := range l.Changes {
		change := &l.Changes[i]
		if e := change.Effect; e != nil && e.Outcome == v1alpha1.ChangeMeasuring {
			names, before = union(names, e.OverlappedWith, []string{change.Name}), e.Before
			e.OverlappedWith = union(e.OverlappedWith, later)
			finish(change, v1alpha1.ChangeOverlapped, strings.Join(later, ", ")+" changed before this change was measured", now)
		}
	}
	return names, before
}

func union(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

func finish(change *v1alpha1.TuningChange, outcome v1alpha1.ChangeOutcome, reason string, now time.Time) {
	change.Effect.Outcome, change.Reason, change.MeasuredAt = outcome, reason, wholeSecond(now)
}

// conclude ends the measurements whose second window is complete, or overdue.
func (l *ChangeLog) conclude(t Tracker, now time.Time) {
	for i := range l.Changes {
		change := &l.Changes[i]
		e := change.Effect
		if e == nil || e.Outcome != v1alpha1.ChangeMeasuring || l.Baseline == nil {
			continue
		}
		after := t.windowWith(l.Baseline.Values, []string{change.Name})
		switch {
		case after != nil && after.Start.After(e.AppliedAt.Time):
			e.After = after.DeepCopy()
			if l.searchedDuring(*change) {
				e.OverlappedWith = union(e.OverlappedWith, []string{Schedulers})
			}
			outcome, reason := judgeEffect(*e)
			finish(change, outcome, reason, now)
		case now.Sub(e.AppliedAt.Time) > measureLimit:
			cause := "pods restarted, or the operator was not running or could not read the nodes"
			if t.disturbedAt.After(e.AppliedAt.Time) {
				cause = t.disturbance
			}
			finish(change, v1alpha1.ChangeNotMeasured, "no five settled minutes within an hour of the change: "+cause, now)
		}
	}
}

// searchedDuring reports whether mode Auto changed the schedulers between the windows of a change, unless that mode is the change.
func (l *ChangeLog) searchedDuring(change v1alpha1.TuningChange) bool {
	before := change.Effect.Before
	return before != nil && change.Name != Schedulers && slices.ContainsFunc(comparisons(l.Changes), func(c v1alpha1.TuningChange) bool {
		return c.Verdict == v1alpha1.ChangeKept && c.MeasuredAt.After(before.End.Time)
	})
}

// comparisons are the entries of the scheduler search.
func comparisons(changes []v1alpha1.TuningChange) []v1alpha1.TuningChange {
	return slices.DeleteFunc(slices.Clone(changes), func(c v1alpha1.TuningChange) bool { return c.Effect != nil })
}

const (
	// sameLoad is the largest ratio of two publish rates that count as the same load.
	sameLoad = 1.25
	// saturatedPercent of its CPU limit is where a node may be what limits throughput. The VM reports user time only, and a
	// third of a node's time can be in the kernel.
	saturatedPercent = 60
)

// judgeEffect decides what two windows show.
func judgeEffect(e v1alpha1.ChangeEffect) (v1alpha1.ChangeOutcome, string) {
	const noBefore = "no settled window before the change: the cluster or the operator had just started, or the cluster was not settled"
	switch others := strings.Join(e.OverlappedWith, ", "); {
	case e.Before == nil:
		return v1alpha1.ChangeNotMeasured, noBefore
	case others != "":
		combined, _ := compareWindows(*e.Before, *e.After)
		return v1alpha1.ChangeOverlapped, "overlapped with " + others + "; together: " + combined
	}
	reason, ok := compareWindows(*e.Before, *e.After)
	if !ok {
		return v1alpha1.ChangeNotComparable, reason
	}
	return v1alpha1.ChangeCompared, reason
}

// compareWindows attributes another throughput to a change only if the cluster was short of CPU at the lower one. Otherwise the clients
// may just have sent more or less.
func compareWindows(before, after v1alpha1.LoadWindow) (text string, ok bool) {
	if before.PublishedPerSecond == nil || after.PublishedPerSecond == nil {
		return "not comparable: the nodes did not report their throughput", false
	}
	slow, fast := before, after
	if *slow.PublishedPerSecond > *fast.PublishedPerSecond {
		slow, fast = fast, slow
	}
	text = fmt.Sprintf("published %d/s -> %d/s", *before.PublishedPerSecond, *after.PublishedPerSecond)
	saturated := slow.CPUPercent != nil && *slow.CPUPercent >= saturatedPercent
	switch {
	case *slow.PublishedPerSecond == 0:
		return "not comparable: a window had no traffic (" + text + ")", false
	case float64(*fast.PublishedPerSecond) > sameLoad*float64(*slow.PublishedPerSecond) && !saturated:
		return "not comparable: the load differed (" + text + "), and no CPU shortage explains it", false
	case before.CPUPerMessage != nil && after.CPUPerMessage != nil:
		text += fmt.Sprintf(", CPU per message %s -> %s", before.CPUPerMessage.Duration, after.CPUPerMessage.Duration)
	}
	return text, true
}
