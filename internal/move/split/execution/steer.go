package execution

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/move/migration"
)

// Steer hands the spec's limits to the migrations, in their order: together they have no more queues on their way than the split may have. With hold
// none begins. cancel are those that are to give back what has not begun. left is how many queues of the plan are in none of them: no old queue goes before
// all have moved, since dead letters of others may come to it.
func Steer(s *v1alpha1.ClusterSplit, migrations, cancel []*v1alpha1.QueueMigration, blocked bool, left int) []object.Edit {
	total := int(s.Spec.Migration.MaxInFlight)
	if blocked {
		total = 0
	}
	shares := shares(migrations, total)
	rates := rates(s, migrations, shares)
	var out []object.Edit
	far := ProgressOf(migrations)
	for i, m := range migrations {
		after := m.DeepCopy()
		hand(s, after)
		if after.Spec.SourceRetention = nil; !blocked && left == 0 && far.Moved == far.Total {
			after.Spec.SourceRetention = s.Spec.SourceRetention
		}
		after.Spec.MaxInFlight, after.Spec.MessagesPerSecond = new(int32(shares[i])), rates[i]
		after.Spec.Cancel = m.Spec.Cancel || slices.Contains(cancel, m)
		if metav1.GetControllerOf(m) == nil { // restored from a backup
			after.OwnerReferences = append(after.OwnerReferences, *metav1.NewControllerRef(s, v1alpha1.GroupVersion.WithKind("ClusterSplit")))
		}
		if !equality.Semantic.DeepEqual(m, after) {
			out = append(out, object.Edit{Before: m, After: after})
		}
	}
	return out
}

// load of a migration: queues on their way, and those that could begin.
func load(m *v1alpha1.QueueMigration) (flying, ready int) {
	each(m, func(_ v1alpha1.MigratedQueue, step migration.Step) {
		switch {
		case step.InFlight():
			flying++
		case step == migration.Waits && !m.Spec.Cancel:
			ready++
		}
	})
	return flying, max(0, ready-int(m.Status.BlockedCount))
}

// shares of what may be in flight. One grows only when all migrations have seen their last shares, and what the others may have leaves room for it:
// they may begin queues at any time.
func shares(migrations []*v1alpha1.QueueMigration, total int) []int {
	now, want := make([]int, len(migrations)), make([]int, len(migrations))
	left, used, seen, lower := total, 0, true, false
	for i, m := range migrations {
		if m.Spec.MaxInFlight != nil {
			now[i] = int(*m.Spec.MaxInFlight)
		}
		flying, ready := load(m)
		want[i] = max(0, min(left, flying+ready))
		left -= max(want[i], flying)
		used += max(now[i], flying)
		seen = seen && m.Status.ObservedGeneration == m.Generation
		lower = lower || want[i] < now[i]
	}
	for i, m := range migrations {
		flying, _ := load(m)
		more := want[i] - max(now[i], flying)
		switch {
		case want[i] <= now[i]:
		case seen && !lower && used+more <= total:
			used += max(0, more)
		default:
			want[i] = now[i]
		}
	}
	return want
}

// rates are what each migration may fetch in a second of what all may, as its share of the queues on their way. One that has none keeps its rate.
func rates(s *v1alpha1.ClusterSplit, migrations []*v1alpha1.QueueMigration, shares []int) []*int64 {
	out, queues, all := make([]*int64, len(migrations)), make([]int64, len(migrations)), int64(0)
	for i, m := range migrations {
		flying, _ := load(m)
		queues[i] = int64(max(flying, shares[i]))
		all += queues[i]
	}
	for i, m := range migrations {
		switch most := s.Spec.Migration.MessagesPerSecond; {
		case most == nil || m.Spec.Strategy != v1alpha1.StrategyShovel:
		case queues[i] == 0:
			out[i] = cmp.Or(m.Spec.MessagesPerSecond, most)
		default:
			out[i] = new(max(1, *most*queues[i]/all))
		}
	}
	return out
}

// Progress of an approved plan, whichever engine executes it.
type Progress struct {
	// Total of their queues, without those that were given back, and how many of them have moved, are on their way and cannot begin.
	Total, Moved, Flying, Blocked int
	// Moving names the classes with queues on their way.
	Moving []string
	// WaitsFor is what the first of them waits for, in their order.
	WaitsFor string
	// Waiting says how many queues have not begun, by class.
	Waiting string
	// Unsettled: a class with relays is not where the spec wants it. RolledBack names one that stays on the source.
	Unsettled  bool
	RolledBack string
	// Trouble of the first that cannot go on, with its name.
	Trouble string
	// RehearsalFailure is why a class or a QueueMigration cannot begin; "" if no rehearsal has failed.
	RehearsalFailure string
	// Missing names the clients that have not returned after a cutover.
	Missing string
	// Stalled: one of the migrations needs a user.
	Stalled bool
	// Old is what the first says of its old queues that still has some, else the last; nil when none says anything.
	Old *metav1.Condition
}

// ProgressOf sums up what migrations say of themselves.
func ProgressOf(migrations []*v1alpha1.QueueMigration) Progress {
	out := Progress{Waiting: Waiting(migrations)}
	for _, m := range migrations {
		before := out.Flying
		each(m, func(_ v1alpha1.MigratedQueue, step migration.Step) {
			switch {
			case step == migration.Moved:
				out.Moved++
			case step.InFlight():
				out.Flying++
			case m.Spec.Cancel:
				return
			}
			out.Total++
		})
		out.Blocked += int(m.Status.BlockedCount)
		if out.Flying > before {
			if !slices.Contains(out.Moving, m.Spec.WorkloadClass) {
				out.Moving = append(out.Moving, m.Spec.WorkloadClass)
			}
			if out.WaitsFor == "" {
				out.WaitsFor = m.Status.WaitsFor
			}
		}
		out.Stalled = out.Stalled || meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionStalled)
		out.RehearsalFailure = cmp.Or(out.RehearsalFailure, rehearsalFailure(m))
		if out.Trouble == "" {
			out.Trouble = trouble(m)
		}
		if old := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved); old != nil && (out.Old == nil || out.Old.Status == metav1.ConditionTrue) {
			out.Old = old
		}
	}
	return out
}

// trouble that a migration has with its clusters or its queues.
func trouble(m *v1alpha1.QueueMigration) string {
	for _, c := range m.Status.Conditions {
		if c.Type == v1alpha1.ConditionBrokerReachable && c.Status != "True" {
			return fmt.Sprintf("QueueMigration %s: %s", m.Name, c.Message)
		}
	}
	if len(m.Status.Blocked) > 0 {
		return fmt.Sprintf("%d queues of QueueMigration %s are blocked; %s: %s", m.Status.BlockedCount, m.Name, m.Status.Blocked[0].Name, m.Status.Blocked[0].Why)
	}
	return ""
}

func rehearsalFailure(m *v1alpha1.QueueMigration) string {
	if moved := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionMoved); moved != nil &&
		moved.Reason == v1alpha1.ReasonRehearsalFailed {
		return "QueueMigration " + m.Name + ": " + moved.Message
	}
	return ""
}

// Waiting says how many queues have not begun and could, by class, as "12 of worker, 3 of admin".
func Waiting(migrations []*v1alpha1.QueueMigration) string {
	var classes, out []string
	waiting := map[string]int{}
	for _, m := range migrations {
		if _, ready := load(m); ready > 0 {
			if waiting[m.Spec.WorkloadClass] == 0 {
				classes = append(classes, m.Spec.WorkloadClass)
			}
			waiting[m.Spec.WorkloadClass] += ready
		}
	}
	for _, class := range classes {
		out = append(out, fmt.Sprintf("%d of %s", waiting[class], class))
	}
	return strings.Join(out, ", ")
}
