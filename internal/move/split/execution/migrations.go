// Package execution carries out an approved plan of a split: which QueueMigrations it needs, how many queues each may have on their way, and what
// has changed since that matters. It is pure. Each QueueMigration has a list of queues that never changes; whatever the plan says later, a queue
// is in one that may still begin, or none.
package execution

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Queue of a split, on its source.
type Queue = split.Object

// Of are the migrations that belong to a split, in the order in which their queues begin.
func Of(s *v1alpha1.ClusterSplit, all []*v1alpha1.QueueMigration) []*v1alpha1.QueueMigration {
	classes := places(s)
	out := slices.DeleteFunc(slices.Clone(all), func(m *v1alpha1.QueueMigration) bool {
		// A restore from a backup may drop owner references.
		restored := metav1.GetControllerOf(m) == nil && m.Labels[v1alpha1.LabelSplit] == object.LabelValue(s.Name) && number(s, m) > 0
		return !metav1.IsControlledBy(m, s) && !restored
	})
	slices.SortFunc(out, func(a, b *v1alpha1.QueueMigration) int {
		return cmp.Or(classes[a.Spec.WorkloadClass]-classes[b.Spec.WorkloadClass], number(s, a)-number(s, b), strings.Compare(a.Name, b.Name))
	})
	return out
}

// places of the classes in the spec. One that is not there any more comes first: what has begun goes on.
func places(s *v1alpha1.ClusterSplit) map[string]int {
	out := map[string]int{}
	for i, class := range s.Spec.Classes {
		out[class.Name] = i + 1
	}
	return out
}

// number of a migration in its class; 0 for none.
func number(s *v1alpha1.ClusterSplit, m *v1alpha1.QueueMigration) int {
	n, err := strconv.Atoi(strings.TrimPrefix(m.Name, prefix(s, m.Spec.WorkloadClass)))
	if err != nil {
		return 0
	}
	return n
}

func prefix(s *v1alpha1.ClusterSplit, class string) string { return s.Name + "-" + class + "-" }

// Need is what the migrations of a split lack of its plan.
type Need struct {
	// Cancel are those that would still move queues otherwise than the plan says.
	Cancel []*v1alpha1.QueueMigration
	// Make are new ones. There are none before those that were cancelled have given their queues back.
	Make []*v1alpha1.QueueMigration
	// Left is how many queues of the plan are in none that may begin with them.
	Left int
}

// NeedOf says what migrations lack of a plan that nothing is in the way of. The same plan and the same migrations give the same names and lists.
func NeedOf(s *v1alpha1.ClusterSplit, plan *split.Plan, migrations []*v1alpha1.QueueMigration) Need {
	planned := map[Queue]*split.Queue{}
	for i := range plan.Queues {
		if q := &plan.Queues[i]; q.Fate == split.Moves {
			planned[Queue{VHost: q.VHost, Name: q.Name}] = q
		}
	}
	var out Need
	torn := torn(planned, migrations)
	has, returning := map[Queue]bool{}, false
	for _, m := range migrations {
		returning = returning || givesBack(m)
		if !m.Spec.Cancel && (torn[m.Name] || !asPlanned(s, m, planned) || !fencedAsPlanned(s, m, planned, migrations)) {
			out.Cancel = append(out.Cancel, m)
		}
		each(m, func(q v1alpha1.MigratedQueue, step migration.Step) {
			if step != migration.Waits || !m.Spec.Cancel {
				has[Queue{VHost: m.Spec.VHost, Name: q.Name}] = true
			}
		})
	}
	left := leftOf(plan, has, split.Moves)
	out.Left = len(left) + len(leftOf(plan, has, split.Blocked))
	if len(out.Cancel) == 0 && !returning {
		out.Make = pack(s, plan, left, migrations)
	}
	return out
}

// leftOf a plan are the queues with a fate that no migration has.
func leftOf(plan *split.Plan, has map[Queue]bool, fate split.Fate) (left []*split.Queue) {
	for i := range plan.Queues {
		if q := &plan.Queues[i]; q.Fate == fate && !has[Queue{VHost: q.VHost, Name: q.Name}] {
			left = append(left, q)
		}
	}
	return left
}

// givesBack tells whether a migration that was cancelled may still have queues that it gives back.
func givesBack(m *v1alpha1.QueueMigration) bool {
	out := m.Status.ObservedGeneration != m.Generation
	each(m, func(_ v1alpha1.MigratedQueue, step migration.Step) {
		out = out || step.InFlight() && step.Returns()
	})
	return m.Spec.Cancel && out
}

// each calls f with every queue of a migration and its step. Where the ledger cannot be read they may be anywhere.
func each(m *v1alpha1.QueueMigration, f func(v1alpha1.MigratedQueue, migration.Step)) {
	ledger, err := migration.Ledger(m)
	for i, q := range m.Spec.Queues {
		step := migration.Flipped
		if err == nil {
			step = ledger[i]
		}
		f(q, step)
	}
}

// asPlanned tells whether a migration moves its queues that have not begun as the plan and the spec say.
func asPlanned(s *v1alpha1.ClusterSplit, m *v1alpha1.QueueMigration, planned map[Queue]*split.Queue) bool {
	wants := orderingOf(s, m.Spec.WorkloadClass)
	ordered := m.Spec.Ordering == wants || wants == v1alpha1.OrderingBestEffort // which is handed to it
	out, how := true, ordered && m.Spec.Strategy == s.Spec.Migration.Strategy && equality.Semantic.DeepEqual(m.Spec.Source, s.Spec.Source)
	each(m, func(q v1alpha1.MigratedQueue, step migration.Step) {
		if now := planned[Queue{VHost: m.Spec.VHost, Name: q.Name}]; step == migration.Waits {
			out = out && how && now != nil && now.Target == targetOf(s, m) && typeOf(now) == q.Type &&
				(orderingOf(s, now.Class) != v1alpha1.OrderingStrict || m.Spec.Ordering == v1alpha1.OrderingStrict)
		}
	})
	return out
}

// fencedAsPlanned tells whether a migration keeps those out of the source who publish to its queues that have not begun.
func fencedAsPlanned(s *v1alpha1.ClusterSplit, m *v1alpha1.QueueMigration, planned map[Queue]*split.Queue, migrations []*v1alpha1.QueueMigration) bool {
	var waiting []*split.Queue
	each(m, func(q v1alpha1.MigratedQueue, step migration.Step) {
		if now := planned[Queue{VHost: m.Spec.VHost, Name: q.Name}]; step == migration.Waits && now != nil {
			waiting = append(waiting, now)
		}
	})
	others := slices.DeleteFunc(slices.Clone(migrations), func(other *v1alpha1.QueueMigration) bool { return other == m })
	return len(waiting) == 0 || slices.Equal(publishers(s, waiting, keptOut(others)), m.Spec.FencedUsers)
}

// publishers of queues who are to be kept out of the source when these move, and are not yet.
func publishers(s *v1alpha1.ClusterSplit, of []*split.Queue, out map[string]bool) (users []string) {
	for _, class := range s.Spec.Classes {
		if len(class.FencedUsers) > 0 && slices.ContainsFunc(of, func(q *split.Queue) bool { return q.Class == class.Name }) {
			users = append(users, class.FencedUsers...)
		}
	}
	users = slices.DeleteFunc(users, func(user string) bool { return out[user] })
	slices.Sort(users)
	return users
}

// keptOut are users whom migrations keep out of the source until the split is deleted.
func keptOut(migrations []*v1alpha1.QueueMigration) map[string]bool {
	out := map[string]bool{}
	for _, m := range migrations {
		gone := false
		each(m, func(_ v1alpha1.MigratedQueue, step migration.Step) { gone = gone || step.Gone() })
		for _, user := range m.Spec.FencedUsers {
			out[user] = out[user] || gone
		}
	}
	return out
}

// torn are the migrations that have some queues of several with publishers in common, but not all of them, and could give them back: somebody has bound
// another one to their exchange since. None of them would ever go without it.
func torn(planned map[Queue]*split.Queue, migrations []*v1alpha1.QueueMigration) map[string]bool {
	type together struct {
		vhost, target string
		number        int
	}
	in, gone := map[Queue]string{}, map[Queue]bool{}
	for _, m := range migrations {
		each(m, func(q v1alpha1.MigratedQueue, step migration.Step) {
			at := Queue{VHost: m.Spec.VHost, Name: q.Name}
			if gone[at] = gone[at] || !step.Returns(); step.Returns() && !m.Spec.Cancel {
				in[at] = m.Name
			}
		})
	}
	places := map[together]map[string]bool{}
	for at, q := range planned {
		if key := (together{q.VHost, q.Target, q.Together}); q.Together > 0 && !gone[at] {
			if places[key] == nil {
				places[key] = map[string]bool{}
			}
			places[key][in[at]] = true
		}
	}
	out := map[string]bool{}
	for _, names := range places {
		if len(names) > 1 {
			maps.Copy(out, names)
		}
	}
	return out
}

func typeOf(q *split.Queue) v1alpha1.SplitQueueType {
	if q.TargetType == broker.Quorum {
		return v1alpha1.SplitToQuorum
	}
	return v1alpha1.SplitToClassic
}

// unit is queues that move together.
type unit struct {
	class         int
	vhost, target string
	// dead: dead letters of others come to them, so that they go last.
	dead   bool
	queues []*split.Queue
}

// pack queues into migrations of one class, vhost and target each. All queues of a migration that keeps users out go together, so that others are not with them.
func pack(s *v1alpha1.ClusterSplit, plan *split.Plan, queues []*split.Queue, migrations []*v1alpha1.QueueMigration) []*v1alpha1.QueueMigration {
	last := map[string]int{}
	for _, m := range migrations {
		last[m.Spec.WorkloadClass] = max(last[m.Spec.WorkloadClass], number(s, m))
	}
	var out []*v1alpha1.QueueMigration
	var at *unit
	already := keptOut(migrations)
	for _, u := range units(s, queues) {
		users := publishers(s, u.queues, already)
		open := len(out) > 0 && at.class == u.class && at.vhost == u.vhost && at.target == u.target && len(users)+len(out[len(out)-1].Spec.FencedUsers) == 0
		if !open || len(out[len(out)-1].Spec.Queues)+len(u.queues) > migration.UsualQueues {
			class := s.Spec.Classes[u.class-1]
			last[class.Name]++
			out = append(out, newMigration(s, class, u.vhost, last[class.Name]))
			out[len(out)-1].Spec.FencedUsers = users
		}
		at = &u
		m := out[len(out)-1]
		for _, q := range u.queues {
			m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: q.Name, Type: typeOf(q)})
		}
	}
	for _, m := range out {
		m.Spec.DeadLetterExchanges = deadLetterExchanges(plan, targetOf(s, m), m)
	}
	return out
}

// orderingOf a class: its own, or that of the split.
func orderingOf(s *v1alpha1.ClusterSplit, class string) v1alpha1.MigrationOrdering {
	for _, c := range s.Spec.Classes {
		if c.Name == class && c.Ordering != "" {
			return c.Ordering
		}
	}
	return s.Spec.Migration.Ordering
}

// units of queues, in the order in which they are to begin. Queues with publishers in common are of the first of their classes, or of the first of those
// that keep their order.
func units(s *v1alpha1.ClusterSplit, queues []*split.Queue) []unit {
	type key struct {
		vhost, target string
		number        int
		name          string
	}
	classes, found := places(s), map[key]*unit{}
	var order []*unit
	for _, q := range queues {
		if classes[q.Class] == 0 {
			continue // the plan is of another spec, and the next one has it
		}
		k := key{q.VHost, q.Target, q.Together, ""}
		if q.Together == 0 {
			k.name = q.Name
		}
		if found[k] == nil {
			found[k] = &unit{class: classes[q.Class], vhost: q.VHost, target: q.Target}
			order = append(order, found[k])
		}
		u := found[k]
		u.class, u.dead, u.queues = leading(s, u.class, classes[q.Class]), u.dead || q.TakesDead, append(u.queues, q)
	}
	slices.SortStableFunc(order, func(a, b *unit) int {
		late := func(u *unit) int {
			if u.dead {
				return 1
			}
			return 0
		}
		return cmp.Or(a.class-b.class, strings.Compare(a.vhost, b.vhost), strings.Compare(a.target, b.target), late(a)-late(b))
	})
	out := make([]unit, 0, len(order))
	for _, u := range order {
		out = append(out, *u)
	}
	return out
}

// leading of two classes, by their places: the one that keeps its order, else the first.
func leading(s *v1alpha1.ClusterSplit, a, b int) int {
	strict := func(place int) bool {
		return orderingOf(s, s.Spec.Classes[place-1].Name) == v1alpha1.OrderingStrict
	}
	if strict(a) != strict(b) {
		if strict(a) {
			return a
		}
		return b
	}
	return min(a, b)
}

// newMigration without queues. None of them begins before it is let.
func newMigration(s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass, vhost string, n int) *v1alpha1.QueueMigration {
	ref := split.RefOf(class)
	m := &v1alpha1.QueueMigration{
		TypeMeta: metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "QueueMigration"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: s.Namespace, Name: fmt.Sprint(prefix(s, class.Name), n), Labels: map[string]string{v1alpha1.LabelSplit: object.LabelValue(s.Name)},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(s, v1alpha1.GroupVersion.WithKind("ClusterSplit"))},
		},
		Spec: v1alpha1.QueueMigrationSpec{
			Source: s.Spec.Source, Target: v1alpha1.SplitSource{ClusterRef: &ref}, VHost: vhost, WorkloadClass: class.Name,
			Strategy: s.Spec.Migration.Strategy, Ordering: orderingOf(s, class.Name), MaxInFlight: new(int32),
		},
	}
	hand(s, m)
	return m
}

// hand what may change at any time to a migration.
func hand(s *v1alpha1.ClusterSplit, m *v1alpha1.QueueMigration) {
	m.Spec.Quiet, m.Spec.Window, m.Spec.Paused = s.Spec.Migration.Quiet, s.Spec.Migration.Window, s.Spec.Paused
	m.Spec.MaxPause = s.Spec.Migration.MaxPause
	if orderingOf(s, m.Spec.WorkloadClass) == v1alpha1.OrderingBestEffort {
		m.Spec.Ordering = v1alpha1.OrderingBestEffort
	}
}

// mostExchanges that a migration takes.
const mostExchanges = 500

// deadLetterExchanges that lead to queues of a migration, or to other exchanges.
func deadLetterExchanges(plan *split.Plan, target string, m *v1alpha1.QueueMigration) []string {
	moves := map[string]bool{}
	for _, q := range m.Spec.Queues {
		moves[q.Name] = true
	}
	var out []string
	for _, t := range plan.Targets {
		if t.Key != target {
			continue
		}
		leads := map[string]bool{}
		for _, b := range t.Bindings {
			leads[b.Source] = leads[b.Source] || b.VHost == m.Spec.VHost && (b.ToExchange || moves[b.Destination])
		}
		for _, e := range t.Exchanges {
			if e.DeadLetters && e.VHost == m.Spec.VHost && leads[e.Name] {
				out = append(out, e.Name)
			}
		}
	}
	slices.Sort(out)
	return out[:min(len(out), mostExchanges)]
}
