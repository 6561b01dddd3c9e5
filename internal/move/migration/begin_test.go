package migration

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func capabilities(t *testing.T, version string) broker.Capabilities {
	t.Helper()
	parsed, err := broker.ParseVersion(version)
	if err != nil {
		t.Fatal(err)
	}
	out, err := broker.CapabilitiesOf(parsed)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// What keeps a queue of 3.10 from 4.3, and with which arguments it is declared there.
func TestWhatKeepsAQueueFromItsTarget(t *testing.T) {
	target := &topology.Vhost{Name: "/", Capabilities: capabilities(t, "4.3.6")}
	quorum, classic := v1alpha1.SplitToQuorum, v1alpha1.SplitToClassic
	for _, c := range []struct {
		name  string
		has   broker.Queue
		to    v1alpha1.SplitQueueType
		wants string
		why   string
	}{
		{"plain", broker.Queue{Type: broker.Classic, Durable: true}, quorum, "map[x-queue-type:quorum]", ""},
		{"of its own type", broker.Queue{Type: broker.Classic, Durable: true}, "", "map[x-queue-type:classic]", ""},
		{"with limits", broker.Queue{Type: broker.Classic, Durable: true, Arguments: map[string]any{"x-max-length": int64(5), "x-queue-mode": "lazy"}}, quorum,
			"map[x-max-length:5 x-queue-type:quorum]", ""},
		{"with a place that no broker gives any more", broker.Queue{Type: broker.Classic, Durable: true, Arguments: map[string]any{"x-queue-master-locator": "min-masters"}}, classic,
			"map[x-queue-type:classic]", ""},
		{"transient", broker.Queue{Type: broker.Classic}, quorum, "", "it is not durable"},
		{"transient, of its own type", broker.Queue{Type: broker.Classic}, classic, "map[x-queue-type:classic]", ""},
		{"exclusive", broker.Queue{Type: broker.Classic, Exclusive: true}, "", "", "exclusive to one connection"},
		{"auto-delete", broker.Queue{Type: broker.Classic, AutoDelete: true}, "", "", "auto-delete queue"},
		{"stream", broker.Queue{Type: broker.Stream, Durable: true}, "", "", "it is a stream"},
		{"back to classic", broker.Queue{Type: broker.Quorum, Durable: true}, classic, "", "can lose messages"},
		{"priorities", broker.Queue{Type: broker.Classic, Durable: true, Arguments: map[string]any{"x-max-priority": int64(5)}}, quorum, "", "do not support its argument x-max-priority: 5"},
		{"dead-lettered messages of what is refused", broker.Queue{Type: broker.Classic, Durable: true, Arguments: map[string]any{"x-overflow": "reject-publish-dlx"}}, quorum, "",
			"do not support its argument x-overflow: reject-publish-dlx"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.has.Name = "q"
			queue, why := onTarget(&c.has, c.to, target)
			if why == "" && c.why == "" && fmt.Sprint(queue.Arguments) != c.wants || !strings.Contains(why, c.why) || (why == "") != (c.why == "") {
				t.Errorf("arguments %v, refused: %q", queue.Arguments, why)
			}
		})
	}
}

// D2: a queue that could not be declared under its name does not begin, on another cluster or on its own, and holds no other up.
func TestNamesThatCannotBeDeclared(t *testing.T) {
	for name, says := range map[string]string{".": "cannot address", "..": "cannot address", "tail\n": "line break"} {
		for _, to := range []v1alpha1.SplitSource{elsewhere, {}} {
			in := aboutToBegin(t, name, "...")
			if in.Object.Spec.Target = to; in.Object.Spec.InPlace() {
				in.Object.Spec.Approved, in.Target = true, in.Source
			}
			d, err := Next(in)
			if err != nil || d.Ledger != ".P" || len(d.Blocked) != 1 || d.Blocked[0].Name != name || !strings.Contains(d.Blocked[0].Why, says) {
				t.Errorf("%q, in place %v: the ledger is %s, and blocked are %q (%v)", name, in.Object.Spec.InPlace(), d.Ledger, d.Blocked, err)
			}
		}
	}
}

// aboutToBegin is a migration of classic queues with these names to an empty cluster.
func aboutToBegin(t *testing.T, names ...string) Input {
	t.Helper()
	in := Input{
		Object: &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere, VHost: "/", Strategy: v1alpha1.StrategyShovel}},
		Source: &topology.Vhost{Name: "/", Capabilities: capabilities(t, "3.10.8"), AlarmsKnown: true},
		Target: &topology.Vhost{Name: "/", Capabilities: capabilities(t, "4.3.6"), AlarmsKnown: true},
		Now:    time.Unix(1e9, 0),
	}
	for _, name := range names {
		in.Object.Spec.Queues = append(in.Object.Spec.Queues, v1alpha1.MigratedQueue{Name: name, Type: v1alpha1.SplitToQuorum})
		in.Source.Queues = append(in.Source.Queues, broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true,
			Messages: new(int64)})
	}
	return in
}

// When a split is undone, a quorum queue goes back into the classic queue that it was. Another queue of that name is none of its business, and without a split a queue
// keeps its type.
func TestQueuesGoBackIntoWhatTheyWere(t *testing.T) {
	quorum := broker.Queue{Type: broker.Quorum, Durable: true, Arguments: map[string]any{"x-queue-type": "quorum", "x-max-length": int64(5)}}
	classic := broker.Queue{Type: broker.Classic, Durable: true, Arguments: map[string]any{"x-max-length": int64(5), "x-queue-mode": "lazy"}}
	for _, c := range []struct {
		name       string
		was        func(*broker.Queue)
		undone     string
		wanted     v1alpha1.SplitQueueType
		next, says string
	}{
		{name: "as it was", undone: "s", next: "P"},
		{name: "without a split", next: ".", says: "exists with type classic instead of quorum"},
		{name: "as a quorum queue", undone: "s", wanted: v1alpha1.SplitToQuorum, next: ".", says: "exists with type classic instead of quorum"},
		{name: "somebody made it anew", undone: "s", was: func(q *broker.Queue) { q.Arguments = map[string]any{"x-max-length": int64(6)} }, next: ".", says: "exists with other arguments: x-max-length"},
		{name: "it was a quorum queue", undone: "s", was: func(q *broker.Queue) { *q = quorum }, next: "P"},
		{name: "the old queue is gone", undone: "s", was: func(q *broker.Queue) { q.Name = "another" }, next: "P"},
	} {
		t.Run(c.name, func(t *testing.T) {
			now, was := quorum, classic
			now.Name, was.Name = "q", "q"
			if c.was != nil {
				c.was(&was)
				was.Name = cmp.Or(was.Name, "q")
			}
			m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere, VHost: "/", UndoneSplit: c.undone, Queues: []v1alpha1.MigratedQueue{{Name: "q", Type: c.wanted}}}}
			d, err := Next(Input{
				Object: m, SourceName: "new", Now: time.Unix(1e9, 0),
				Source: &topology.Vhost{Name: "/", Capabilities: capabilities(t, "4.3.6"), AlarmsKnown: true, Queues: []broker.Queue{now}},
				Target: &topology.Vhost{Name: "/", Capabilities: capabilities(t, "3.10.8"), AlarmsKnown: true, Queues: []broker.Queue{was}},
			})
			if says := fmt.Sprint(d.Blocked); err != nil || d.Ledger != c.next || !strings.Contains(says, c.says) {
				t.Errorf("the ledger is %s, and it says %s (%v)", d.Ledger, says, err)
			}
		})
	}
}

// F8: while publishers and consumers go one by one, each cluster has consumers of a queue.
func TestASingleActiveConsumerStaysAlone(t *testing.T) {
	for _, ordering := range []v1alpha1.MigrationOrdering{v1alpha1.OrderingBestEffort, v1alpha1.OrderingStrict} {
		w := newWorld(t, 1, v1alpha1.StrategyShovel)
		w.object.Spec.Ordering = ordering
		w.add("alone", 0, app{consumes: true})
		w.live()
		source := w.vhost(w.source, "old ", "3.10.8")
		source.Queues[0].Arguments = map[string]any{"x-single-active-consumer": true}
		d, err := Next(Input{Object: w.object, Source: source, Target: w.vhost(w.target, "new ", "4.3.6"), SourceName: "old", Now: w.now})
		if blocked := len(d.Blocked) > 0; err != nil || blocked != (ordering != v1alpha1.OrderingStrict) {
			t.Errorf("%s: blocked %v, error %v", ordering, d.Blocked, err)
		}
	}
}

// F3: of two migrations that name a queue of the same cluster exactly one has it, whatever each knows of the other.
func TestAQueueIsInOneMigrationAtATime(t *testing.T) {
	begun := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	made := func(name string, after time.Duration, ledger string) *v1alpha1.QueueMigration {
		m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: name, UID: types.UID(name), CreationTimestamp: metav1.NewTime(begun.Add(after))}}
		m.Spec.VHost, m.Spec.Queues, m.Status.Ledger = "/", []v1alpha1.MigratedQueue{{Name: "q"}}, ledger
		return m
	}
	for _, c := range []struct {
		name          string
		older, newer  string // ledgers
		change        func(older, newer *v1alpha1.QueueMigration)
		olderHas, has bool
	}{
		{name: "neither has begun", olderHas: true},
		{name: "the newer has begun", newer: "P", has: true},
		{name: "the older has moved it", older: "M", olderHas: true},
		{name: "both have begun", older: "P", newer: "W", olderHas: true},
		{name: "made in the same second", olderHas: true, change: func(older, newer *v1alpha1.QueueMigration) { newer.CreationTimestamp = older.CreationTimestamp }},
		{name: "the older was cancelled before it began", has: true, olderHas: true, change: func(older, _ *v1alpha1.QueueMigration) { older.Spec.Cancel = true }},
		{name: "the older was cancelled after it had", older: "F", olderHas: true, change: func(older, _ *v1alpha1.QueueMigration) { older.Spec.Cancel = true }},
		{name: "another vhost", has: true, olderHas: true, change: func(older, _ *v1alpha1.QueueMigration) { older.Spec.VHost = "x" }},
		{name: "another queue", has: true, olderHas: true, change: func(older, _ *v1alpha1.QueueMigration) { older.Spec.Queues[0].Name = "x" }},
		{name: "another vhost, whose publishers are the same user", olderHas: true, change: func(older, newer *v1alpha1.QueueMigration) {
			older.Spec.VHost, older.Spec.FencedUsers, newer.Spec.FencedUsers = "x", []string{"legacy"}, []string{"shop", "legacy"}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			older, newer := made("a", 0, c.older), made("b", time.Minute, c.newer)
			if c.change != nil {
				c.change(older, newer)
			}
			has := func(m, other *v1alpha1.QueueMigration) bool {
				var rivals []*v1alpha1.QueueMigration
				if Shares(m)(other) {
					rivals = append(rivals, other)
				}
				return len(Taken(m, rivals)) == 0
			}
			if olderHas, newerHas := has(older, newer), has(newer, older); olderHas != c.olderHas || newerHas != c.has {
				t.Errorf("the older has it: %t, the newer: %t", olderHas, newerHas)
			}
		})
	}
}

func TestWhatGoesAlong(t *testing.T) {
	made := func(name, target, ledger string) *v1alpha1.QueueMigration {
		m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{UID: types.UID(name)}}
		m.Spec.Target.ClusterRef = &v1alpha1.PolicyClusterReference{Name: target}
		for i := range ledger {
			m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: fmt.Sprint(name, i)})
		}
		m.Status.Ledger = ledger
		return m
	}
	m := made("a", "worker", "M")
	if got := fmt.Sprint(Along(m, []*v1alpha1.QueueMigration{m, made("b", "worker", ".PWHFCM"), made("c", "runtime", "M"), made("d", "worker", "?")})); got != "map[b3:true b4:true b5:true b6:true]" {
		t.Error(got)
	}
}

// Who publishes to an exchange reaches all queues behind it on one cluster. Queues that applications make for themselves hold nothing up, but their
// applications have to be on the target before publishers go there.
func TestQueuesBehindOneExchange(t *testing.T) {
	one, none := int64(1), int64(0)
	plain := func(name string) broker.Queue {
		return broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true, State: "running", Consumers: &one, Ready: &none, Unacknowledged: &none, Messages: &none}
	}
	own := func(name string, consumers *int64) broker.Queue {
		q := plain(name)
		q.Exclusive, q.Consumers = true, consumers
		return q
	}
	bound := func(exchange string, queues ...string) (out []broker.Binding) {
		for _, name := range queues {
			out = append(out, broker.Binding{VHost: "/", Source: exchange, Destination: name})
		}
		return out
	}
	idle := func(name string) broker.Queue {
		q := plain(name)
		q.Consumers = &none
		return q
	}
	strict := func(m *v1alpha1.QueueMigration, _ *topology.Vhost) { m.Spec.Ordering = v1alpha1.OrderingStrict }
	for _, c := range []struct {
		name   string
		ledger string
		source []broker.Queue
		binds  []broker.Binding
		change func(m *v1alpha1.QueueMigration, target *topology.Vhost)
		along  string
		trust  link.Trust
		next   string // ledger
		says   string // what is in the way, or waited for
	}{
		{name: "alone", source: []broker.Queue{plain("a")}, next: "P"},
		{name: "with one that stays", source: []broker.Queue{plain("a"), plain("b")}, binds: bound("events", "a", "b"), next: ".", says: "publishers to exchange events also reach queue b"},
		{name: "with one that another migration has brought there", source: []broker.Queue{plain("a"), plain("b")}, binds: bound("events", "a", "b"), along: "b", next: "P"},
		{name: "with one that was bound later", ledger: "W", source: []broker.Queue{plain("a"), plain("b")}, binds: bound("events", "a", "b"), next: "W", says: "queue b to be moved too, or unbound from events"},
		{name: "none may begin", source: []broker.Queue{plain("a")}, next: ".", says: "spec.maxInFlight is 0",
			change: func(m *v1alpha1.QueueMigration, _ *topology.Vhost) { m.Spec.MaxInFlight = new(int32(0)) }},
		{name: "the target does not trust the source", source: []broker.Queue{plain("a")}, next: ".", says: "no authority", trust: link.Trust{Missing: "no authority"}},
		{name: "the target does not trust the source any more", ledger: "W", source: []broker.Queue{plain("a")}, next: "F", trust: link.Trust{Missing: "no authority"}},
		{name: "behind an exchange of dead letters", source: []broker.Queue{plain("a"), plain("b")}, binds: bound("dlx", "a", "b"), next: "P",
			change: func(m *v1alpha1.QueueMigration, _ *topology.Vhost) { m.Spec.DeadLetterExchanges = []string{"dlx"} }},
		{name: "with an application's own", source: []broker.Queue{plain("a"), own("amq.gen-1", &one)}, binds: bound("events", "a", "amq.gen-1"), next: "P"},
		{name: "whose application is not on the target", ledger: "W", source: []broker.Queue{plain("a"), own("amq.gen-1", &one)}, binds: bound("events", "a", "amq.gen-1"), next: "W",
			says: "bound to exchange events, such as amq.gen-1, to connect to the target: 0 of 1"},
		{name: "in order, whose application is not on the target", ledger: "W", source: []broker.Queue{idle("a"), own("amq.gen-1", &one)}, binds: bound("events", "a", "amq.gen-1"), next: "W",
			change: strict, says: "bound to exchange events, such as amq.gen-1, to connect to the target: 0 of 1"},
		{name: "in order, whose application is gone", ledger: "W", source: []broker.Queue{idle("a"), own("left", &none)}, binds: bound("events", "a", "left"), next: "H", change: strict},
		{name: "whose application is gone", ledger: "W", source: []broker.Queue{plain("a"), own("left", &none)}, binds: bound("events", "a", "left"), next: "F"},
		{name: "whose application is there", ledger: "W", source: []broker.Queue{plain("a"), own("amq.gen-1", &one)}, binds: bound("events", "a", "amq.gen-1"), next: "F",
			change: func(_ *v1alpha1.QueueMigration, target *topology.Vhost) {
				target.Queues, target.Bindings = append(target.Queues, own("amq.gen-7", &one)), append(target.Bindings, bound("events", "amq.gen-7")...)
			}},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere}}
			m.Spec.VHost, m.Spec.Queues, m.Status.Ledger = "/", []v1alpha1.MigratedQueue{{Name: "a"}}, c.ledger
			source := &topology.Vhost{Name: "/", Capabilities: capabilities(t, "3.10.8"), AlarmsKnown: true, Queues: c.source, Bindings: c.binds}
			target := &topology.Vhost{Name: "/", Capabilities: capabilities(t, "4.3.6"), AlarmsKnown: true, Queues: []broker.Queue{plain("a")}, Bindings: bound("events", "a")}
			if c.change != nil {
				c.change(m, target)
			}
			d, err := Next(Input{Object: m, Source: source, Target: target, SourceName: "old", Along: map[string]bool{c.along: true}, Trust: c.trust, Now: time.Unix(1e9, 0)})
			if says := fmt.Sprint(d.Blocked, d.Idle, d.InFlight); err != nil || d.Ledger != c.next || !strings.Contains(says, c.says) {
				t.Errorf("the ledger is %s, and says %s (%v)", d.Ledger, says, err)
			}
		})
	}
}

func TestAShovelNeedsAQueueThatKeepsItsBindings(t *testing.T) {
	mirrors := []broker.Policy{{Name: "ha", Pattern: ".*", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"ha-mode": "all"}}}
	for name, c := range map[string]struct {
		target  topology.Vhost
		blocked bool
	}{
		"two nodes of 3.10": {topology.Vhost{Capabilities: capabilities(t, "3.10.8"), RunningNodes: 2}, true},
		"mirrored":          {topology.Vhost{Capabilities: capabilities(t, "3.10.8"), RunningNodes: 2, Policies: mirrors}, false},
		"one node":          {topology.Vhost{Capabilities: capabilities(t, "3.10.8"), RunningNodes: 1}, false},
		"two nodes of 3.12": {topology.Vhost{Capabilities: capabilities(t, "3.12.13"), RunningNodes: 2}, false},
	} {
		p := &pass{in: Input{Object: &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Strategy: v1alpha1.StrategyShovel}}, Source: &topology.Vhost{}, Target: &c.target}}
		if why := p.unguarded(&broker.Queue{Name: "q", Type: broker.Classic}); (why != "") != c.blocked {
			t.Errorf("%s: %q", name, why)
		}
	}
}

func TestAQueueOfOversizedMessagesIsBlocked(t *testing.T) {
	for limit, blocked := range map[int64]bool{0: false, 16 << 20: true, 17 << 20: false} {
		in := aboutToBegin(t, "q")
		in.MessageSize, in.Source.Queues[0].Messages, in.Source.Queues[0].MessageBytes = limit, new(int64(2)), new(int64(34<<20))
		if got := prepared(t, in); strings.Contains(got, "max_message_size") != blocked {
			t.Errorf("with a limit of %d: %q", limit, got)
		}
	}
}
