package relay_test

import (
	"maps"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAClusterThatCannotBeUsedIsReported(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "a missing vhost", Want: `problem: a has no vhost "rpc": create it`, Do: func(w *relaytest.World) { w.Plan.WithoutQueues = []string{"rpc"} }},
		{Name: "a source with queues", Want: "problem: cannot read old: down", Not: "on purpose", Do: func(w *relaytest.World) {
			w.Cluster(relay.Source).Unreadable = "down"
		}},
		{Name: "a source without queues", Want: "cannot read old: down (if you removed it on purpose", Do: func(w *relaytest.World) {
			w.Move(0, 1)
			w.Settle()
			w.Cluster(relay.Source).Unreadable = "down"
		}},
	})
}

func TestAQueueWithoutRelaysIsReported(t *testing.T) {
	declare := func(w *relaytest.World, name string) {
		w.Bind("a", "events", name, "k")
		w.Declare("a", name)
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "without a class, on a shared cluster", Want: "warning: queue other has no relays", Do: func(w *relaytest.World) {
			declare(w, "other")
			w.Shared = map[string]bool{"a": true}
		}},
		{Name: "of another application", Not: "has no relays", Do: func(w *relaytest.World) {
			declare(w, "other")
			w.Plan.Relays.Foreign = []split.Object{{VHost: "/", Name: "other"}}
		}},
	})
}

func TestWhatTheDeletionOfAPreviousHomeWaitsFor(t *testing.T) {
	moveFromBToA := func(w *relaytest.World) {
		w.Move(0, 1)
		w.Settle()
		w.Plan.Relays.Classes[1].Target = "a"
		w.Plan.Relays.Moves = map[string]split.Move{"b": {Number: 1, From: "b", Origins: []string{"b"}}}
		w.Plan.Queues[1].From = "b"
		w.Step()
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "its queues", Want: "cluster b: its queues to move", Do: (*relaytest.World).Step},
		{Name: "no retention", Want: "cluster b: spec.sourceRetention to be set", Do: (*relaytest.World).Settle},
		{Name: "its retention", Want: "cluster b: spec.sourceRetention to pass", Do: func(w *relaytest.World) {
			w.Split.Spec.SourceRetention = &metav1.Duration{Duration: time.Hour}
			w.Settle()
		}},
		{Name: "its relays", Want: "cluster b: its relays to be empty and unused", Not: "cluster a:", Do: func(w *relaytest.World) {
			w.Settle()
			w.Split.Spec.SourceRetention = &metav1.Duration{}
		}},
		{Name: "an answer", Want: "cluster b: it to respond", Do: func(w *relaytest.World) {
			w.Settle()
			w.Cluster("b").Unreadable = "down"
		}},
		{Name: "a client", Want: "cluster b: the end of its use: it still has 1 connection", Do: func(w *relaytest.World) {
			w.Cluster("b").Connections = []broker.Connection{{VHost: "/", User: "app"}}
			w.Settle()
		}},
	}, moveFromBToA)
}

func TestWhatRemainsIsNamedOnlyOnAClusterThatTheClassesHaveLeft(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "before they move", Not: "remains:", Do: (*relaytest.World).Step},
		{Name: "afterwards", Want: "remains: 1 connection", Do: (*relaytest.World).MoveAll},
	}, func(w *relaytest.World) {
		w.Cluster(relay.Source).Connections = []broker.Connection{{VHost: "/", User: "app"}}
	})
}

func TestOnlyQueuesThatMoveCountForTheirClass(t *testing.T) {
	w := relaytest.New(t, false)
	w.Plan.Queues = append(w.Plan.Queues,
		split.Queue{VHost: "/", Name: "a.stays", Class: "a", Fate: split.Stays},
		split.Queue{VHost: "/", Name: "a.there", Class: "a", Fate: split.Moves, From: "a", Target: "a"})

	w.Step()

	want := map[string]int{"": 1, "a": 1, "b": 1}
	if !maps.Equal(w.Last.Queues, want) {
		t.Errorf("got %v, want %v", w.Last.Queues, want)
	}
}

func TestTheWantedHomeFollowsRollBack(t *testing.T) {
	w := relaytest.New(t, false)
	w.Move(0)
	for class, want := range []v1alpha1.SplitHome{v1alpha1.HomeTarget, v1alpha1.HomeSource} {
		if got := relay.Wanted(w.Split, w.Split.Status.Classes[class]); got != want {
			t.Errorf("class %d wants %s instead of %s", class, got, want)
		}
	}
}
