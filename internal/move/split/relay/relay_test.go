package relay_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAClassMovesAndReturns(t *testing.T) {
	w := relaytest.New(t, false)
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	w.On(relay.Source).Consumers["a.q"] = relaytest.App
	w.Move(0)
	w.Settle()
	w.Expect("Source/Switching Source/Settled", relaytest.LinksBefore)
	w.Reports("consumers of a.q on a")
	w.On("a").Consumers["a.q"] = relaytest.App
	w.Queue(relay.Source, "a.q").Ready = new(int64(5))
	w.Settle()
	w.Reports("the consumers of a.q to leave old: connection c1 of user app")
	delete(w.On(relay.Source).Consumers, "a.q")
	w.Settle()
	w.Reports("the backlog of a.q")
	w.Queue(relay.Source, "a.q").Ready = new(int64)
	w.Settle()
	w.Expect(relaytest.Half, relaytest.LinksHalf)
	settings := topology.Find(w.On(relay.Source).Policies, *w.Queue(relay.Source, "a.q").Policy).Definition
	if settings["message-ttl"] != nil || settings["ha-mode"] != "all" || settings["dead-letter-exchange"] != "dlx" {
		t.Errorf("the relay on the source has %v", settings)
	}
	if home := w.Queue("a", "a.q"); ownership.IsRelay(home) || topology.Find(w.On("a").OperatorPolicies, *home.OperatorPolicy).Definition["delivery-limit"] != int64(-1) {
		t.Errorf("the home has policies %s and %s", *home.Policy, *home.OperatorPolicy)
	}
	delete(w.On("a").Consumers, "a.q")
	w.Split.Spec.Classes[0].RollBack = true
	w.Settle()
	if w.Expect(relaytest.Before, relaytest.LinksBefore); len(w.Closed) > 0 {
		t.Errorf("connections of a class without a Service are closed: %q", w.Closed)
	}
}

func TestConnectionsAreClosedThreeTimesAtMost(t *testing.T) {
	w := relaytest.New(t, true)
	w.On(relay.Source).Consumers["a.q"], w.On(relay.Source).Consumers["b.q"] = relaytest.App, relaytest.App
	w.Move(0)
	w.Settle()
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	w.Reports("connection c1 of user app consumes from classes a and b")
	w.On(relay.Source).Consumers["b.q"] = []broker.Consumer{{Connection: "c2"}}
	if w.Pass(50 * time.Second); len(w.Closed) > 0 || w.Links() != relaytest.LinksBefore {
		t.Fatal("it does not wait for DNS caches")
	}
	if w.Settle(); !slices.Equal(w.Closed, []string{"c1", "c1", "c1"}) {
		t.Errorf("closed: %q", w.Closed)
	}
}

// A class that has its new home never gets the previous one again, whenever the status and the memory are lost.
func TestARestoreNeverReverses(t *testing.T) {
	for seed := range uint64(40) {
		w, chance, arrived := relaytest.New(t, seed%2 == 0), rand.New(rand.NewPCG(seed, 1)), false
		w.Move(0, 1)
		for range 60 {
			if chance.IntN(8) == 0 {
				w.Split.Status.Classes, w.Memory, w.Record = nil, relay.Memory{}, relay.Record{}
			}
			w.Step()
			now := len(w.On("a").Shovels) > 0 && slices.ContainsFunc(w.Last.Link, func(l relay.Link) bool { return l.Queue == "a.q" && l.To == relay.Source })
			if arrived && now {
				t.Fatalf("seed %d: class a returns to the source", seed)
			}
			arrived = arrived || slices.ContainsFunc(w.Last.Link, func(l relay.Link) bool { return l.To == "a" })
		}
		w.Settle()
		w.Expect(relaytest.Moved, relaytest.LinksMoved)
	}
}

func TestAnAddedClassWhoseTargetIsDownDoesNotStopTheOthers(t *testing.T) {
	w := relaytest.New(t, true)
	w.Move(0)
	w.Settle()
	w.Cluster("b").Unreadable, w.Split.Status.Classes = "no answer", w.Split.Status.Classes[:1]
	w.Split.Spec.Classes[0].RollBack = true
	w.Pass(5 * time.Minute)
	if classes := w.Split.Status.Classes; len(classes) != 2 || classes[0].Home != v1alpha1.HomeSource {
		t.Errorf("the classes are %+v", classes)
	}
	w.Reports("cannot read b")
}

func TestAClassReturnsFromATargetThatIsDown(t *testing.T) {
	w := relaytest.New(t, true)
	w.Move(0)
	w.Settle()
	w.Cluster("a").Unreadable, w.Split.Spec.Classes[0].RollBack = "no answer", true
	w.Move(1)
	w.Pass(5 * time.Minute)
	w.Expect("Source/Draining Source/Settled", "a.q:b>a a.q:b>old a.q:old>a b.q:a>old b.q:b>old")
	w.Reports("cannot read a")
	w.Cluster("a").Unreadable = ""
	w.Settle()
	w.Expect("Source/Settled Target/Settled", "a.q:a>old a.q:b>old b.q:a>b b.q:old>b")
}

func TestLaterQueues(t *testing.T) {
	w := relaytest.New(t, false)
	w.Move(0, 1)
	w.Settle()
	declare := func(key, name string) {
		w.On(key).Queues, w.On(key).Bindings = append(w.On(key).Queues, relaytest.Durable(name)), append(w.On(key).Bindings, relaytest.Bound(name, "k"))
	}
	declare("a", "a.new")
	declare("a", "b.stray")
	declare("a", "other")
	w.On("a").Consumers["b.stray"] = relaytest.App
	w.Settle()
	w.Expect(relaytest.Moved, "a.new:b>a a.new:old>a "+relaytest.LinksMoved+" b.stray:b>a b.stray:old>a other:b>a other:old>a")
}

func TestTheRelayOfADeletedQueueGoesWithItsMessages(t *testing.T) {
	deleted := func(w *relaytest.World) {
		w.MoveAll()
		w.Fill("b", "a.q", 5, 1)
		w.Drop("a", "a.q")
	}
	const dropped = "DropQueue a.q on b"

	relaytest.Run(t, []relaytest.Case{
		{Name: "once none arrive", Want: dropped, Not: "problem", Do: (*relaytest.World).Settle},
		{Name: "not while they are sent to its name", Want: "once no more arrive", Not: dropped, Do: func(w *relaytest.World) {
			w.Keep(func(w *relaytest.World) { w.Fill("b", "a.q", *w.Queue("b", "a.q").Messages+1, 1) })
		}},
		{Name: "not while it has a consumer", Want: "DeclareQueue a.q on a", Not: dropped, Do: func(w *relaytest.World) {
			w.On("b").Consumers["a.q"] = relaytest.App
			w.Settle()
		}},
		{Name: "not while its home is unreadable", Not: dropped, Do: func(w *relaytest.World) {
			w.Pass(20 * time.Second)
			w.Cluster("a").Unreadable = "no answer"
			w.Pass(5 * time.Minute)
		}},
	}, deleted)
}

func TestTheSourceIsRetiredWhenAllOfItIsUnused(t *testing.T) {
	w := relaytest.New(t, false)
	w.Move(0, 1)
	w.Settle()
	w.Split.Spec.SourceRetention = &metav1.Duration{}
	for n := range int64(50) {
		w.Queue(relay.Source, "a.q").Published = &n
		w.Step()
	}
	if w.Expect(relaytest.Moved, relaytest.LinksMoved); w.Last.SourceIdle || w.Last.Left != 2 {
		t.Errorf("a source with a publisher: %+v", w.Last)
	}
	w.Cluster(relay.Source).Unreadable = "no answer"
	w.Settle()
	w.Expect(relaytest.Moved, relaytest.LinksMoved)
	w.Cluster(relay.Source).Unreadable = ""
	w.Settle()
	if w.Expect(relaytest.Moved, "a.q:b>a b.q:a>b"); len(w.On(relay.Source).Queues) > 0 || len(w.On(relay.Source).Policies) != 1 {
		t.Errorf("the source has %+v", w.On(relay.Source).Vhost)
	}
	w.Cluster(relay.Source).Unreadable = "no answer"
	if w.Settle(); len(w.Last.Problems) > 0 {
		t.Errorf("a retired source is missed: %q", w.Last.Problems)
	}
}

func TestADeletionFinishesOrAbandonsTheCutover(t *testing.T) {
	for after, want := range map[time.Duration][2]string{30 * time.Second: {relaytest.Before, relaytest.LinksBefore}, 65 * time.Second: {relaytest.Half, relaytest.LinksHalf}} {
		w := relaytest.New(t, true)
		w.Move(0, 1)
		w.Pass(after)
		w.Split.DeletionTimestamp = &metav1.Time{Time: w.Now}
		w.Settle()
		w.Expect(want[0], want[1])
		w.Split.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
		w.Settle()
		if w.Expect(want[0], ""); !w.Last.Settled() || w.Last.Left > 0 || len(w.On("b").Queues) > 0 {
			t.Errorf("after the removal: %+v", w.Last)
		}
	}
}

func TestALinkThatIsDownIsReportedAndHoldsTheCutover(t *testing.T) {
	w := relaytest.New(t, false)
	w.Move(0)
	recreated := 0
	for range 60 {
		for name, shovel := range w.On("b").Shovels {
			shovel.State = broker.ShovelStarting
			w.On("b").Shovels[name] = shovel
		}
		w.Step()
		recreated += len(w.Last.Link)
	}
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	if w.Reports("the link of a.q from b to old is down"); recreated != 4 {
		t.Errorf("two links were recreated %d times in five minutes", recreated)
	}
}

func TestAFormerTargetLosesItsRelaysWhenTheyAreEmpty(t *testing.T) {
	w := relaytest.New(t, false)
	w.Plan.Relays.Classes[1].Target, w.Cluster("b").Former = "a", true
	w.Queue("b", "a.q").Messages = new(int64(1))
	w.Settle()
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	w.Queue("b", "a.q").Messages = new(int64)
	w.Settle()
	if w.Expect(relaytest.Before, "a.q:a>old b.q:a>old"); len(w.On("b").Queues)+len(w.On("b").Policies) > 0 {
		t.Errorf("b has %+v", w.On("b").Vhost)
	}
}

func TestConsumersStayWhileTheirNewHomeIsDown(t *testing.T) {
	w := relaytest.New(t, true)
	w.On(relay.Source).Consumers["a.q"] = relaytest.App
	w.Move(0)
	w.Pass(65 * time.Second)
	w.Cluster("a").Unreadable = "no answer"
	if w.Pass(5 * time.Minute); len(w.Closed) > 0 || w.Split.Status.Classes[0].Phase != v1alpha1.CutoverDraining {
		t.Errorf("closed %q in %+v", w.Closed, w.Split.Status.Classes[0])
	}
	w.Cluster("a").Gone, w.Split.Spec.Classes[0].RollBack = true, true
	if w.Pass(5 * time.Minute); w.Split.Status.Classes[0].Phase != v1alpha1.CutoverSettled {
		t.Errorf("after the rollback from a deleted target: %+v", w.Split.Status.Classes[0])
	}
}
