package execution

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/splittest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func newSplit(classes ...string) *v1alpha1.ClusterSplit {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "messaging", Name: "s", UID: "uid"}}
	s.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "old-rabbit"}
	s.Spec.Migration = v1alpha1.SplitMigration{Strategy: v1alpha1.StrategyDrain, Ordering: v1alpha1.OrderingBestEffort, MaxInFlight: 10}
	for _, name := range classes {
		s.Spec.Classes = append(s.Spec.Classes, v1alpha1.SplitClass{Name: name, Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: name}}})
	}
	return s
}

func queue(class, name string, change ...func(*split.Queue)) split.Queue {
	q := split.Queue{VHost: "/", Name: name, Class: class, Target: "messaging/" + class, Fate: split.Moves, Type: broker.Classic, TargetType: broker.Quorum}
	for _, f := range change {
		f(&q)
	}
	return q
}

func lists(all []*v1alpha1.QueueMigration) string {
	var out []string
	for _, m := range all {
		var names []string
		for _, q := range m.Spec.Queues {
			names = append(names, q.Name)
		}
		if len(names) > 6 {
			names = append(names[:2], fmt.Sprintf("… %d", len(names)))
		}
		if len(m.Spec.FencedUsers) > 0 {
			names = append(names, "without", strings.Join(m.Spec.FencedUsers, " "))
		}
		out = append(out, fmt.Sprintf("%s%s %s: %s", m.Name, strings.TrimSuffix("@"+m.Spec.VHost, "@/"), m.Spec.Target.ClusterRef.Name, strings.Join(names, " ")))
	}
	return strings.Join(out, "\n")
}

// Applications are told where 10,000 queues are. More than a ConfigMap takes are refused before anything moves.
func TestRoutesOfManyQueues(t *testing.T) {
	s := newSplit("runtime")
	for n, fits := range map[int]bool{10_000: true, 50_000: false} {
		plan := &split.Plan{}
		for i := range n {
			plan.Queues = append(plan.Queues, queue("runtime", fmt.Sprint("runtime.orders-", i)))
		}
		layouts := Layouts(s, plan, routes.Where{Name: "old"}, map[string]routes.Where{"messaging/runtime": {Name: "runtime"}})
		_, err := Routes(s, nil, layouts, nil)
		var refusal *status.Problem
		if refused := errors.As(err, &refusal) && refusal.Reason == v1alpha1.ReasonTooManyQueues; refused == fits || fits && err != nil {
			t.Errorf("%d queues: %v", n, err)
		}
	}
}

// Which queues are in which migration, and when those are given up that would not do as the plan says any more.
func TestNeedOf(t *testing.T) {
	together := func(n int) func(*split.Queue) { return func(q *split.Queue) { q.Together = n } }
	many := func(class string, n, each int) (out []split.Queue) {
		for i := range n {
			out = append(out, queue(class, fmt.Sprintf("%s.%04d", class, i), together(i/each+1)))
		}
		return out
	}
	had := func(name, ledger string, queues ...string) *v1alpha1.QueueMigration {
		s := newSplit("a", "b")
		m := newMigration(s, s.Spec.Classes[0], "/", 1)
		m.Name, m.Status.Ledger = name, ledger
		for _, q := range queues {
			m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: q, Type: v1alpha1.SplitToQuorum})
		}
		return m
	}
	strict := func(m *v1alpha1.QueueMigration) *v1alpha1.QueueMigration {
		m.Spec.Ordering = v1alpha1.OrderingStrict
		return m
	}
	cancelled := func(m *v1alpha1.QueueMigration) *v1alpha1.QueueMigration { m.Spec.Cancel = true; return m }
	without := func(m *v1alpha1.QueueMigration) *v1alpha1.QueueMigration {
		m.Spec.FencedUsers = []string{"shop"}
		return m
	}
	for _, c := range []struct {
		name         string
		queues       []split.Queue
		had          []*v1alpha1.QueueMigration
		ordering     v1alpha1.MigrationOrdering
		strictly     string // the class that keeps its order, whatever the others do
		fenced       string // the class to which a user publishes who is kept out
		make, cancel string
	}{
		{name: "by class and vhost, dead letters last", make: "s-a-1 a: a.2 a.1\ns-a-2@x a: a.1\ns-b-1 b: b.1", queues: []split.Queue{
			queue("b", "b.1"), queue("a", "a.1", func(q *split.Queue) { q.TakesDead = true }), queue("a", "a.2"), queue("a", "a.1", func(q *split.Queue) { q.VHost = "x" }),
		}},
		{name: "what stays and what is blocked", make: "s-a-1 a: a.1", queues: []split.Queue{
			queue("a", "a.1"), queue("a", "a.2", func(q *split.Queue) { q.Fate = split.Stays }), queue("a", "a.3", func(q *split.Queue) { q.Fate = split.Blocked }),
		}},
		{name: "with publishers in common", make: "s-a-1 a: a.1 b.1 a.2", queues: []split.Queue{
			queue("a", "a.1", together(1)), queue("a", "a.2"), queue("b", "b.1", together(1), func(q *split.Queue) { q.Target = "messaging/a" }),
		}},
		{name: "at most 500", make: "s-a-1 a: a.0000 a.0001 … 498\ns-a-2 a: a.0498 a.0499 … 102", queues: many("a", 600, 3)},
		{name: "more than 500 that cannot be separated", make: "s-a-1 a: a.0000 a.0001 … 1200\ns-a-2 a: a.1200 a.1201 … 300", queues: many("a", 1500, 1200)},
		{name: "one that is there", queues: []split.Queue{queue("a", "a.1"), queue("a", "a.2")}, had: []*v1alpha1.QueueMigration{had("s-a-1", "", "a.1")}, make: "s-a-2 a: a.2"},
		{name: "one that has another class now", queues: []split.Queue{queue("a", "a.1"), queue("b", "a.2")}, had: []*v1alpha1.QueueMigration{had("s-a-1", "..", "a.1", "a.2")}, cancel: "s-a-1 a: a.1 a.2"},
		{name: "one that has moved, and has another class now", queues: []split.Queue{queue("a", "a.1"), queue("b", "a.2")}, had: []*v1alpha1.QueueMigration{had("s-a-1", ".M", "a.1", "a.2")}},
		{name: "one that is gone", queues: []split.Queue{queue("a", "a.1")}, had: []*v1alpha1.QueueMigration{had("s-a-1", "..", "a.1", "a.2")}, cancel: "s-a-1 a: a.1 a.2"},
		{name: "one that keeps no order", queues: []split.Queue{queue("a", "a.1")}, had: []*v1alpha1.QueueMigration{had("s-a-1", "", "a.1")}, ordering: v1alpha1.OrderingStrict, cancel: "s-a-1 a: a.1"},
		{name: "one that keeps an order which nobody needs any more", queues: []split.Queue{queue("a", "a.1")}, had: []*v1alpha1.QueueMigration{strict(had("s-a-1", "", "a.1"))}, ordering: v1alpha1.OrderingBestEffort},
		{name: "one whose class keeps its order now", queues: []split.Queue{queue("a", "a.1")}, had: []*v1alpha1.QueueMigration{had("s-a-1", "", "a.1")}, strictly: "a", cancel: "s-a-1 a: a.1"},
		{name: "one while another class keeps its order", queues: []split.Queue{queue("a", "a.1")}, had: []*v1alpha1.QueueMigration{had("s-a-1", "", "a.1")}, strictly: "b"},
		{name: "a class that keeps its order, with publishers of another", strictly: "b", make: "s-a-1 a: a.2\ns-b-1 b: a.1 b.1", queues: []split.Queue{
			queue("a", "a.1", together(1)), queue("b", "b.1", together(1), func(q *split.Queue) { q.Target = "messaging/a" }), queue("a", "a.2"),
		}},
		{name: "one that goes with a queue which is new", queues: []split.Queue{queue("a", "a.1", together(1)), queue("a", "a.2", together(1))}, had: []*v1alpha1.QueueMigration{had("s-a-1", "W", "a.1")}, cancel: "s-a-1 a: a.1"},
		{name: "one that went with a queue which is new", queues: []split.Queue{queue("a", "a.1", together(1)), queue("a", "a.2", together(1))}, had: []*v1alpha1.QueueMigration{had("s-a-1", "F", "a.1")}, make: "s-a-2 a: a.2"},
		{name: "one that gives its queues back", queues: []split.Queue{queue("a", "a.1"), queue("a", "a.2")}, had: []*v1alpha1.QueueMigration{cancelled(had("s-a-1", "W.", "a.1", "a.2"))}},
		{name: "one that gave them back", queues: []split.Queue{queue("a", "a.1"), queue("a", "a.2")}, had: []*v1alpha1.QueueMigration{cancelled(had("s-a-1", "F.", "a.1", "a.2"))}, make: "s-a-2 a: a.2"},
		{name: "a class whose publishers are kept out", fenced: "a", make: "s-a-1 a: a.1 a.2 without shop\ns-b-1 b: b.1 b.2", queues: []split.Queue{
			queue("a", "a.1", together(1)), queue("b", "b.1"), queue("a", "a.2", together(1)), queue("b", "b.2"),
		}},
		{name: "with a queue of another class behind their exchange", fenced: "b", make: "s-a-1 a: a.1 b.1 without shop\ns-a-2 a: a.2", queues: []split.Queue{
			queue("a", "a.1", together(1)), queue("b", "b.1", together(1), func(q *split.Queue) { q.Target = "messaging/a" }), queue("a", "a.2"),
		}},
		{name: "one that lets publishers stay who are kept out now", fenced: "a", queues: []split.Queue{queue("a", "a.1")}, had: []*v1alpha1.QueueMigration{had("s-a-1", "", "a.1")}, cancel: "s-a-1 a: a.1"},
		{name: "one that keeps out who may stay now", queues: []split.Queue{queue("a", "a.1")}, had: []*v1alpha1.QueueMigration{without(had("s-a-1", "", "a.1"))}, cancel: "s-a-1 a: a.1 without shop"},
		{name: "one that has moved, and let publishers stay who are kept out now", fenced: "a", queues: []split.Queue{queue("a", "a.1")}, had: []*v1alpha1.QueueMigration{had("s-a-1", "M", "a.1")}},
		{name: "a queue that is new when publishers are out", fenced: "a", make: "s-a-2 a: a.2", queues: []split.Queue{queue("a", "a.1", together(1)), queue("a", "a.2", together(1))},
			had: []*v1alpha1.QueueMigration{without(had("s-a-1", "F", "a.1"))}},
		{name: "a queue that is new before publishers are out", fenced: "a", queues: []split.Queue{queue("a", "a.1", together(1)), queue("a", "a.2", together(1))},
			had: []*v1alpha1.QueueMigration{without(had("s-a-1", "W", "a.1"))}, cancel: "s-a-1 a: a.1 without shop"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSplit("a", "b")
			s.Spec.Migration.Ordering = cmp.Or(c.ordering, s.Spec.Migration.Ordering)
			for i := range s.Spec.Classes {
				if s.Spec.Classes[i].Name == c.strictly {
					s.Spec.Classes[i].Ordering = v1alpha1.OrderingStrict
				}
				if s.Spec.Classes[i].Name == c.fenced {
					s.Spec.Classes[i].FencedUsers = []string{"shop"}
				}
			}
			need := NeedOf(s, &split.Plan{Queues: c.queues}, c.had)
			if got := lists(need.Make); got != c.make {
				t.Errorf("made are\n%s\nwant\n%s", got, c.make)
			}
			if got := lists(need.Cancel); got != c.cancel {
				t.Errorf("cancelled are\n%s\nwant\n%s", got, c.cancel)
			}
		})
	}
}

// world is a split with its migrations, which begin queues as they are let. The one who decides may die before and after every write.
type world struct {
	t          *testing.T
	chance     *rand.Rand
	split      *v1alpha1.ClusterSplit
	plan       *split.Plan
	migrations []*v1alpha1.QueueMigration
	// seen are the specs that the migrations go by: they learn of a new one late.
	seen  map[string]*v1alpha1.QueueMigration
	lives int
	log   []string
}

func (w *world) dies() bool {
	if w.lives > 0 && w.chance.IntN(4) == 0 {
		w.lives--
		return true
	}
	return false
}

// pass of Warren over the split, with a plan or without.
func (w *world) pass(hold bool) {
	seen := Of(w.split, w.migrations)
	d := Decision{Edits: Steer(w.split, seen, nil, hold, 0)}
	if !hold && w.chance.IntN(3) == 0 {
		ready := map[string]bool{}
		for _, key := range Targets(w.split, w.plan, seen) {
			ready[key] = w.chance.IntN(5) > 0
		}
		d = Next(w.split, w.plan, seen, ready)
	}
	for _, edit := range d.Edits {
		if w.dies() {
			return
		}
		at := slices.IndexFunc(w.migrations, func(m *v1alpha1.QueueMigration) bool { return m.Name == edit.Before.GetName() })
		next := edit.After.(*v1alpha1.QueueMigration).DeepCopy()
		next.Generation++
		w.migrations[at] = next
	}
	for _, m := range d.Make {
		if w.dies() {
			return
		}
		if slices.ContainsFunc(w.migrations, func(there *v1alpha1.QueueMigration) bool { return there.Name == m.Name }) {
			w.t.Fatalf("%s is made twice", m.Name)
		}
		m.Generation = 1
		w.migrations = append(w.migrations, m)
		w.log = append(w.log, lists([]*v1alpha1.QueueMigration{m}))
	}
}

// move is a pass of one migration: it begins as many queues as it may, and brings some further.
func (w *world) move(m *v1alpha1.QueueMigration) {
	if w.seen[m.Name] == nil || w.chance.IntN(3) == 0 {
		w.seen[m.Name] = m.DeepCopy()
	}
	spec := w.seen[m.Name].Spec
	ledger, err := migration.Ledger(m)
	if err != nil {
		w.t.Fatal(err)
	}
	flying := 0
	for i, step := range ledger {
		if next := strings.IndexByte(".PWFM", byte(step)) + 1; step.InFlight() && w.chance.IntN(2) == 0 {
			if ledger[i] = migration.Step(".PWFM"[next]); spec.Cancel && step != migration.Flipped {
				ledger[i] = migration.Waits
			}
		}
		if ledger[i].InFlight() {
			flying++
		}
	}
	m.Status.ObservedGeneration, m.Status.Ledger = w.seen[m.Name].Generation, ""
	for _, step := range ledger {
		if step == migration.Waits && !spec.Cancel && flying < int(*spec.MaxInFlight) {
			step, flying = migration.Prepares, flying+1
		}
		m.Status.Ledger += string(step)
	}
}

// check that no two migrations have a queue, and that no more are on their way than may be.
func (w *world) check() {
	w.t.Helper()
	has := map[Queue]string{}
	for _, m := range w.migrations {
		each(m, func(q v1alpha1.MigratedQueue, step migration.Step) {
			if step == migration.Waits && m.Spec.Cancel {
				return
			}
			at := Queue{VHost: m.Spec.VHost, Name: q.Name}
			if other := has[at]; other != "" {
				w.t.Fatalf("queue %v is in %s and in %s\n%s", at, other, m.Name, strings.Join(w.log, "\n"))
			}
			has[at] = m.Name
		})
	}
	if p := ProgressOf(w.migrations); p.Flying > int(w.split.Spec.Migration.MaxInFlight) {
		w.t.Fatalf("%d queues are on their way", p.Flying)
	}
}

func (w *world) run(passes int, hold bool) Progress {
	for range passes {
		w.pass(hold || w.chance.IntN(6) == 0)
		w.check()
		for _, m := range w.migrations {
			if w.chance.IntN(2) == 0 {
				w.move(m)
				w.check()
			}
		}
	}
	return ProgressOf(w.migrations)
}

// Warren dies wherever it may, the plan becomes another one half way, and is approved anew. In the end each queue has moved once.
func TestExecutionSurvivesEveryCrash(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := &world{t: t, chance: rand.New(rand.NewPCG(seed, 1)), split: newSplit("a", "b", "c"), plan: &split.Plan{}, seen: map[string]*v1alpha1.QueueMigration{}, lives: 30}
			for i := range 40 {
				class := []string{"a", "b", "c"}[i%3]
				w.plan.Queues = append(w.plan.Queues, queue(class, fmt.Sprintf("%s.%d", class, i)))
			}
			w.run(15, false)
			held := w.run(10, true)
			for w.run(1, true).Flying > 0 { // what had begun goes on to its end
			}
			if p := ProgressOf(w.migrations); p.Moved < held.Moved {
				t.Fatalf("progress went back from %+v to %+v", held, p)
			}
			moved := ProgressOf(w.migrations).Moved
			if w.run(5, true); ProgressOf(w.migrations).Moved != moved {
				t.Fatal("a queue began although none may")
			}
			w.plan = &split.Plan{Queues: append(slices.Clone(w.plan.Queues), queue("a", "new"))}
			for i := range w.plan.Queues {
				if q := &w.plan.Queues[i]; q.Class == "a" && i > 20 { // the new one was bound to their exchange
					q.Together = 1
				} else if strings.HasPrefix(q.Name, "c.") {
					q.Class, q.Target = "b", "messaging/b"
				}
			}
			w.run(400, false)
			p := ProgressOf(w.migrations)
			if p.Moved != 41 || p.Total != 41 || NeedOf(w.split, w.plan, Of(w.split, w.migrations)).Left != 0 {
				t.Errorf("progress is %+v\n%s", p, strings.Join(w.log, "\n"))
			}
		})
	}
}

// What changes matter to queues that have not begun, and how they are said.
func TestJudge(t *testing.T) {
	input := func() split.Input {
		in := splittest.ExampleInput()
		for i := range in.Source.Has.Queues {
			if q := &in.Source.Has.Queues[i]; q.Arguments == nil {
				q.Arguments = map[string]any{} // as a running broker has it
			}
		}
		return in
	}
	s := newSplit()
	pages, err := split.Pages(s, split.Approved, planner.Make(input()))
	if err != nil {
		t.Fatal(err)
	}
	var packed [][]byte
	for _, page := range pages {
		packed = append(packed, page.(*corev1.ConfigMap).BinaryData[split.KeyPlan])
	}
	approved, err := split.Unpack(packed)
	if err != nil {
		t.Fatal(err)
	}
	s.Spec.ApprovedPlan = approved.Hash
	for _, c := range []struct {
		name   string
		change func(*split.Input)
		moved  []string
		stale  string
	}{
		{name: "nothing", change: func(*split.Input) {}},
		{name: "messages", change: func(in *split.Input) { in.Source.Has.Queues[0].Messages = new(int64(5)) }},
		{name: "a new queue", change: func(in *split.Input) {
			in.Source.Has.Queues = append(in.Source.Has.Queues, broker.Queue{VHost: "/", Name: "jobs.new", Durable: true, Type: broker.Classic})
		}},
		{name: "a new queue with a finding", change: func(in *split.Input) {
			in.Source.Has.Queues = append(in.Source.Has.Queues, broker.Queue{VHost: "/", Name: "jobs.new", Durable: true, Type: broker.Classic,
				Arguments: map[string]any{"x-max-priority": int64(5)}})
		}, stale: "queue jobs.new is new"},
		{name: "a queue less", change: func(in *split.Input) { in.Source.Has.Queues = in.Source.Has.Queues[1:] }, stale: "queue runtime.call-0 was removed"},
		{name: "a queue less, which had moved", change: func(in *split.Input) { in.Source.Has.Queues = in.Source.Has.Queues[1:] }, moved: []string{"runtime.call-0"}},
		{name: "an argument", change: func(in *split.Input) {
			in.Source.Has.Queues[0].Arguments = map[string]any{"x-max-length": int64(5)}
		}, stale: "queue runtime.call-0 has changed"},
		{name: "an argument of one that moves", change: func(in *split.Input) {
			in.Source.Has.Queues[0].Arguments = map[string]any{"x-max-length": int64(5)}
		}, moved: []string{"runtime.call-0"}},
		{name: "a binding", change: func(in *split.Input) { in.Source.Has.Bindings[0].RoutingKey = "other" }, stale: "the routing to queue runtime.call-0 has changed"},
		{name: "an exchange", change: func(in *split.Input) { in.Source.Has.Exchanges[0].Type = "topic" }, stale: "exchange runtime has changed"},
		{name: "a policy", change: func(in *split.Input) { in.Source.Has.Policies[1].Definition["max-length"] = int64(5_000_000) }, stale: "policy runtime-limits for runtime has changed"},
		{name: "another cluster of the same name", change: func(in *split.Input) {
			target := in.Targets["messaging/runtime"]
			target.Identity = "another"
			in.Targets["messaging/runtime"] = target
		}, stale: "WorkloadCluster runtime was recreated"},
		{name: "another class", change: func(in *split.Input) { in.Classes[1].Patterns = in.Classes[1].Patterns[:1] }, stale: "queue jobs.render has changed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := input()
			c.change(&in)
			now := planner.Make(in)
			m := &v1alpha1.QueueMigration{}
			m.Spec.VHost = "/"
			for _, name := range c.moved {
				m.Spec.Queues, m.Status.Ledger = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: name}), m.Status.Ledger+"M"
			}
			a := Judge(s, approved, now, []*v1alpha1.QueueMigration{m})
			if a.Stands != (c.stale == "") || !strings.Contains(a.Stale, c.stale) || strings.Count(a.Stale, ";") > 1 {
				t.Errorf("got %+v", a)
			}
		})
	}
}

// Order that is given up is given up for queues on their way too; none begins to be kept for them.
func TestOrderingIsHandedOn(t *testing.T) {
	s := newSplit("a")
	for _, c := range []struct{ has, wants, gets v1alpha1.MigrationOrdering }{
		{v1alpha1.OrderingStrict, v1alpha1.OrderingBestEffort, v1alpha1.OrderingBestEffort},
		{v1alpha1.OrderingStrict, v1alpha1.OrderingStrict, v1alpha1.OrderingStrict},
		{v1alpha1.OrderingBestEffort, v1alpha1.OrderingStrict, v1alpha1.OrderingBestEffort},
	} {
		s.Spec.Migration.Ordering = c.has
		m := newMigration(s, s.Spec.Classes[0], "/", 1)
		s.Spec.Migration.Ordering, s.Spec.Migration.MaxPause.Duration = c.wants, 5*time.Second
		edits := Steer(s, []*v1alpha1.QueueMigration{m}, nil, false, 0)
		if len(edits) != 1 {
			t.Fatalf("there are %d edits", len(edits))
		}
		if after := edits[0].After.(*v1alpha1.QueueMigration).Spec; after.Ordering != c.gets || after.MaxPause.Duration != 5*time.Second {
			t.Errorf("from %s to %s: %s, at most %s", c.has, c.wants, after.Ordering, after.MaxPause.Duration)
		}
		s.Spec.Migration.MaxPause.Duration = 0
	}
}

// Old queues stay until the last queue of the plan has moved: until then dead letters may come to them.
func TestOldQueuesStayUntilAllHaveMoved(t *testing.T) {
	s := newSplit("a", "b")
	s.Spec.SourceRetention = &metav1.Duration{Duration: time.Hour}
	for _, c := range []struct {
		ledger string // of the other migration
		hold   bool
		left   int
		goes   bool
	}{{"M", false, 0, true}, {"F", false, 0, false}, {".", false, 0, false}, {"M", true, 0, false}, {"M", false, 1, false}} {
		var all []*v1alpha1.QueueMigration
		for i, ledger := range []string{"M", c.ledger} {
			m := newMigration(s, s.Spec.Classes[i], "/", 1)
			m.Spec.Queues, m.Status.Ledger, m.Spec.Quiet.Duration = []v1alpha1.MigratedQueue{{Name: "q"}}, ledger, time.Hour // which is changed anyway
			all = append(all, m)
		}
		for _, edit := range Steer(s, all, nil, c.hold, c.left) {
			if got := edit.After.(*v1alpha1.QueueMigration).Spec.SourceRetention; (got != nil) != c.goes {
				t.Errorf("%+v: retention is %v", c, got)
			}
		}
	}
}

func TestRates(t *testing.T) {
	s := newSplit("a", "b", "c")
	s.Spec.Migration.Strategy = v1alpha1.StrategyShovel
	var all []*v1alpha1.QueueMigration
	for i, ledger := range []string{"FFF", "F.", "M"} {
		m := newMigration(s, s.Spec.Classes[i], "/", 1)
		m.Spec.Queues, m.Status.Ledger = make([]v1alpha1.MigratedQueue, len(ledger)), ledger
		all = append(all, m)
	}
	for _, c := range []struct {
		most *int64
		want string
	}{{nil, "- - -"}, {new(int64(1000)), "750 250 1000"}, {new(int64(2)), "1 1 2"}} {
		s.Spec.Migration.MessagesPerSecond = c.most
		var got []string
		for _, rate := range rates(s, all, []int{3, 1, 0}) {
			if rate == nil {
				got = append(got, "-")
			} else {
				got = append(got, fmt.Sprint(*rate))
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("rates are %v, not %s", got, c.want)
		}
	}
}

// Each line is the migrations with what they may have now, their ledgers, and the shares that follow.
func TestShares(t *testing.T) {
	for _, c := range []struct {
		name    string
		now     []int32
		ledgers []string
		unseen  int // the migration that has not seen its last share; 0 for none
		want    []int
	}{
		{name: "the first gets all that it can use", now: []int32{0, 0}, ledgers: []string{"............", "...."}, want: []int{10, 0}},
		{name: "what it leaves is the next one's", now: []int32{0, 0}, ledgers: []string{"MM..", "............"}, want: []int{2, 8}},
		{name: "first one has less, then another more", now: []int32{10, 0}, ledgers: []string{"MMMWWW", "......"}, want: []int{3, 0}},
		{name: "and then it has", now: []int32{3, 0}, ledgers: []string{"MMMWWW", "......"}, want: []int{3, 6}},
		{name: "not before the first knows of it", now: []int32{3, 0}, ledgers: []string{"MMMWWW", "......"}, unseen: 1, want: []int{3, 0}},
		{name: "a large group leaves nothing", now: []int32{10, 0}, ledgers: []string{"WWWWWWWWWWWW", "......"}, want: []int{10, 0}},
		{name: "all is over", now: []int32{10}, ledgers: []string{"MMMM"}, want: []int{0}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var all []*v1alpha1.QueueMigration
			for i, ledger := range c.ledgers {
				m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{MaxInFlight: &c.now[i], Queues: make([]v1alpha1.MigratedQueue, len(ledger))}}
				m.Status.Ledger, m.Generation, m.Status.ObservedGeneration = ledger, 2, 2
				if c.unseen == i+1 {
					m.Status.ObservedGeneration = 1
				}
				all = append(all, m)
			}
			if got := shares(all, 10); !slices.Equal(got, c.want) {
				t.Errorf("shares are %v, want %v", got, c.want)
			}
		})
	}
}

func TestARestoredMigrationIsNotCancelled(t *testing.T) {
	s := newSplit("worker")
	migrations := NeedOf(s, &split.Plan{Queues: []split.Queue{queue("worker", "a")}}, nil).Make
	for _, c := range []struct {
		name             string
		status           v1alpha1.QueueMigrationStatus
		executable, want bool
	}{
		{"not reconciled yet", v1alpha1.QueueMigrationStatus{}, true, false},
		{"its brokers are unreachable", v1alpha1.QueueMigrationStatus{ObservedGeneration: 1}, false, false},
		{"an executable plan replaces it", v1alpha1.QueueMigrationStatus{ObservedGeneration: 1}, true, true},
	} {
		migrations[0].Status = c.status
		edits := Next(s, &split.Plan{Executable: c.executable}, migrations, nil).Edits
		if got := len(edits) > 0 && edits[0].After.(*v1alpha1.QueueMigration).Spec.Cancel; got != c.want {
			t.Errorf("%s: cancelled is %t, want %t", c.name, got, c.want)
		}
	}
}
