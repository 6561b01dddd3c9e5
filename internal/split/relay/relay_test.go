package relay

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/topology"
)

const (
	before, linksBefore = "Source/Settled Source/Settled", "a.q:a>old a.q:b>old b.q:a>old b.q:b>old"
	half, linksHalf     = "Target/Settled Source/Settled", "a.q:b>a a.q:old>a b.q:a>old b.q:b>old"
	moved, linksMoved   = "Target/Settled Target/Settled", "a.q:b>a a.q:old>a b.q:a>b b.q:old>b"
)

var app = []broker.Consumer{{Connection: "c1", User: "app"}}

func TestAClassMovesAndReturns(t *testing.T) {
	w := newWorld(t, false)
	w.expect(before, linksBefore)
	w.on(Source).Consumers["a.q"] = app
	w.move(0)
	w.settle()
	w.expect("Source/Switching Source/Settled", linksBefore)
	w.reports("consumers of a.q on a")
	w.on("a").Consumers["a.q"] = app
	w.queue(Source, "a.q").Ready = new(int64(5))
	w.settle()
	w.reports("the consumers of a.q to leave old: connection c1 of user app")
	delete(w.on(Source).Consumers, "a.q")
	w.settle()
	w.reports("the backlog of a.q")
	w.queue(Source, "a.q").Ready = new(int64)
	w.settle()
	w.expect(half, linksHalf)
	relay := topology.Find(w.on(Source).Policies, *w.queue(Source, "a.q").Policy).Definition
	if relay["message-ttl"] != nil || relay["ha-mode"] != "all" || relay["dead-letter-exchange"] != "dlx" {
		t.Errorf("the relay on the source has %v", relay)
	}
	if home := w.queue("a", "a.q"); home.IsRelay() || topology.Find(w.on("a").OperatorPolicies, *home.OperatorPolicy).Definition[deliveryLimit] != int64(-1) {
		t.Errorf("the home has policies %s and %s", *home.Policy, *home.OperatorPolicy)
	}
	delete(w.on("a").Consumers, "a.q")
	w.Split.Spec.Classes[0].RollBack = true
	w.settle()
	if w.expect(before, linksBefore); len(w.closed) > 0 {
		t.Errorf("connections of a class without a Service are closed: %q", w.closed)
	}
}

func TestConnectionsAreClosedThreeTimesAtMost(t *testing.T) {
	w := newWorld(t, true)
	w.on(Source).Consumers["a.q"], w.on(Source).Consumers["b.q"] = app, app
	w.move(0)
	w.settle()
	w.expect(before, linksBefore)
	w.reports("connection c1 of user app consumes from classes a and b")
	w.on(Source).Consumers["b.q"] = []broker.Consumer{{Connection: "c2"}}
	if w.pass(50 * time.Second); len(w.closed) > 0 || w.links() != linksBefore {
		t.Fatal("it does not wait for DNS caches")
	}
	if w.settle(); !slices.Equal(w.closed, []string{"c1", "c1", "c1"}) {
		t.Errorf("closed: %q", w.closed)
	}
}

// A class that has its new home never gets the previous one again, whenever the status and the memory are lost.
func TestARestoreNeverReverses(t *testing.T) {
	for seed := range uint64(40) {
		w, chance, arrived := newWorld(t, seed%2 == 0), rand.New(rand.NewPCG(seed, 1)), false
		w.move(0, 1)
		for range 60 {
			if chance.IntN(8) == 0 {
				w.Split.Status.Classes, w.Memory, w.Record = nil, Memory{}, Record{}
			}
			w.step()
			now := len(w.on("a").Shovels) > 0 && slices.ContainsFunc(w.last.Link, func(l Link) bool { return l.Queue == "a.q" && l.To == Source })
			if arrived && now {
				t.Fatalf("seed %d: class a returns to the source", seed)
			}
			arrived = arrived || slices.ContainsFunc(w.last.Link, func(l Link) bool { return l.To == "a" })
		}
		w.settle()
		w.expect(moved, linksMoved)
	}
}

func TestAnAddedClassWhoseTargetIsDownDoesNotStopTheOthers(t *testing.T) {
	w := newWorld(t, true)
	w.move(0)
	w.settle()
	w.cluster("b").Unreadable, w.Split.Status.Classes = "no answer", w.Split.Status.Classes[:1]
	w.Split.Spec.Classes[0].RollBack = true
	w.pass(5 * time.Minute)
	if classes := w.Split.Status.Classes; len(classes) != 2 || classes[0].Home != v1alpha1.HomeSource {
		t.Errorf("the classes are %+v", classes)
	}
	w.reports("cannot read b")
}

func TestAClassReturnsFromATargetThatIsDown(t *testing.T) {
	w := newWorld(t, true)
	w.move(0)
	w.settle()
	w.cluster("a").Unreadable, w.Split.Spec.Classes[0].RollBack = "no answer", true
	w.move(1)
	w.pass(5 * time.Minute)
	w.expect("Source/Draining Source/Settled", "a.q:b>a a.q:b>old a.q:old>a b.q:a>old b.q:b>old")
	w.reports("cannot read a")
	w.cluster("a").Unreadable = ""
	w.settle()
	w.expect("Source/Settled Target/Settled", "a.q:a>old a.q:b>old b.q:a>b b.q:old>b")
}

func TestBindingsFollowTheApplications(t *testing.T) {
	w, later := newWorld(t, false), bound("a.q", "later")
	has := func() (n int) {
		for _, c := range w.Clusters {
			if slices.ContainsFunc(c.VHosts["/"].Bindings, func(b broker.Binding) bool { return bindingID(b) == bindingID(later) }) {
				n++
			}
		}
		return n
	}
	w.on("b").Bindings = append(w.on("b").Bindings, later)
	if w.settle(); has() != 3 {
		t.Errorf("%d clusters have a binding that was added to a relay", has())
	}
	w.queue(Source, "a.q").Messages = new(int64(1))
	w.drop("b", "a.q")
	if w.settle(); has() != 3 {
		t.Errorf("%d clusters have it after the relay of a queue with messages was deleted", has())
	}
	w.reports("queue a.q was deleted on one cluster, and is restored there because it is in use on old")
	w.unbind(w.on(Source), later)
	if w.step(); has() != 2 {
		t.Errorf("%d clusters have it just after it was removed at home", has())
	}
	if w.settle(); has() != 0 {
		t.Errorf("%d clusters still have it", has())
	}
}

func TestLaterQueues(t *testing.T) {
	w := newWorld(t, false)
	w.move(0, 1)
	w.settle()
	declare := func(key, name string) {
		w.on(key).Queues, w.on(key).Bindings = append(w.on(key).Queues, durable(name)), append(w.on(key).Bindings, bound(name, "k"))
	}
	declare("a", "a.new")
	declare("a", "b.stray")
	declare("a", "other")
	w.on("a").Consumers["b.stray"] = app
	w.settle()
	w.expect(moved, "a.new:b>a a.new:old>a "+linksMoved)
	w.reports("queue b.stray has no relays")
	w.reports("queue other has no relays")

	// The application deletes its queue. The relay with messages stays.
	w.drop("a", "a.new")
	w.queue("b", "a.new").Messages = new(int64(1))
	w.pass(20 * time.Minute)
	if w.expect(moved, linksMoved); w.queue(Source, "a.new") != nil || w.queue("a", "a.new") != nil || w.queue("b", "a.new") == nil {
		t.Errorf("the source has %+v", w.on(Source).Queues)
	}
	w.reports("queue a.new was deleted, but its copy on b holds messages")
}

func TestTheSourceIsRetiredWhenAllOfItIsUnused(t *testing.T) {
	w := newWorld(t, false)
	w.move(0, 1)
	w.settle()
	w.Split.Spec.SourceRetention = &metav1.Duration{}
	for n := range int64(50) {
		w.queue(Source, "a.q").Published = &n
		w.step()
	}
	if w.expect(moved, linksMoved); w.last.SourceIdle || w.last.Left != 2 {
		t.Errorf("a source with a publisher: %+v", w.last)
	}
	w.cluster(Source).Unreadable = "no answer"
	w.settle()
	w.expect(moved, linksMoved)
	w.cluster(Source).Unreadable = ""
	w.settle()
	if w.expect(moved, "a.q:b>a b.q:a>b"); len(w.on(Source).Queues) > 0 || len(w.on(Source).Policies) != 1 {
		t.Errorf("the source has %+v", w.on(Source).Vhost)
	}
	w.cluster(Source).Unreadable = "no answer"
	if w.settle(); len(w.last.Problems) > 0 {
		t.Errorf("a retired source is missed: %q", w.last.Problems)
	}
}

func TestADeletionFinishesOrAbandonsTheCutover(t *testing.T) {
	for after, want := range map[time.Duration][2]string{30 * time.Second: {before, linksBefore}, 65 * time.Second: {half, linksHalf}} {
		w := newWorld(t, true)
		w.move(0, 1)
		w.pass(after)
		w.Split.DeletionTimestamp = &metav1.Time{Time: w.Now}
		w.settle()
		w.expect(want[0], want[1])
		w.Split.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
		w.settle()
		if w.expect(want[0], ""); !w.last.Settled() || w.last.Left > 0 || len(w.on("b").Queues) > 0 {
			t.Errorf("after the removal: %+v", w.last)
		}
	}
}

func TestALinkThatIsDownIsReportedAndHoldsTheCutover(t *testing.T) {
	w := newWorld(t, false)
	w.move(0)
	recreated := 0
	for range 60 {
		for name, shovel := range w.on("b").Shovels {
			shovel.State = broker.ShovelStarting
			w.on("b").Shovels[name] = shovel
		}
		w.step()
		recreated += len(w.last.Link)
	}
	w.expect(before, linksBefore)
	if w.reports("the link of a.q from b to old is down"); recreated != 4 {
		t.Errorf("two links were recreated %d times in five minutes", recreated)
	}
}

func TestACopyThatAnApplicationDeclaresOfADeletedQueueStaysBound(t *testing.T) {
	w := newWorld(t, false)
	w.drop(Source, "a.q")
	w.pass(20 * time.Minute)
	w.on("b").Queues, w.on("b").Bindings = append(w.on("b").Queues, durable("a.q")), append(w.on("b").Bindings, bound("a.q", "k"))
	w.settle()
	w.expect(before, linksBefore)
	w.binds("a.q", 3)
}

func TestAFormerTargetLosesItsRelaysWhenTheyAreEmpty(t *testing.T) {
	w := newWorld(t, false)
	w.Plan.Relays.Classes[1].Target, w.cluster("b").Former = "a", true
	w.queue("b", "a.q").Messages = new(int64(1))
	w.settle()
	w.expect(before, linksBefore)
	w.queue("b", "a.q").Messages = new(int64)
	w.settle()
	if w.expect(before, "a.q:a>old b.q:a>old"); len(w.on("b").Queues)+len(w.on("b").Policies) > 0 {
		t.Errorf("b has %+v", w.on("b").Vhost)
	}
}

func TestConsumersStayWhileTheirNewHomeIsDown(t *testing.T) {
	w := newWorld(t, true)
	w.on(Source).Consumers["a.q"] = app
	w.move(0)
	w.pass(65 * time.Second)
	w.cluster("a").Unreadable = "no answer"
	if w.pass(5 * time.Minute); len(w.closed) > 0 || w.Split.Status.Classes[0].Phase != v1alpha1.CutoverDraining {
		t.Errorf("closed %q in %+v", w.closed, w.Split.Status.Classes[0])
	}
	w.cluster("a").Gone, w.Split.Spec.Classes[0].RollBack = true, true
	if w.pass(5 * time.Minute); w.Split.Status.Classes[0].Phase != v1alpha1.CutoverSettled {
		t.Errorf("after the rollback from a deleted target: %+v", w.Split.Status.Classes[0])
	}
}
