package cutover_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhatAClassWaitsFor(t *testing.T) {
	unknownConsumers := func(w *relaytest.World) {
		w.Queue(relay.Source, "a.q").Consumers = nil
		w.Settle()
	}
	nothingToMove := func(w *relaytest.World) {
		w.Plan.Relays.Moves = map[string]split.Move{"a": {From: "a"}}
		w.Plan.Queues[0].From = "a"
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "a hold", Want: "class a: Source/Settled a backup", Do: func(w *relaytest.World) { w.Obstacle = "a backup" }},
		{Name: "a class that begins", Want: "class b: Source/Settled the cutover of class a", Do: func(w *relaytest.World) { w.Move(1) }},
		{Name: "a target that stops responding", Want: "Source/Switching a to respond", Do: func(w *relaytest.World) {
			w.Step()
			w.Cluster("a").Unreadable = "down"
			w.Pass(2 * time.Minute)
		}},
		{Name: "DNS caches after a late Service", Want: "Source/Switching DNS caches to expire", Do: func(w *relaytest.World) {
			w.ServicesStuck = true
			w.Settle()
			w.ServicesStuck = false
		}},
		{Name: "unknown consumers", Want: "Source/Switching old to report the consumers of a.q", Do: func(w *relaytest.World) {
			w.Plan.Relays.Classes[0].Service = false
			unknownConsumers(w)
		}},
		{Name: "an unknown active consumer", Want: "Source/Switching old to report the consumers of a.q", Do: func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-single-active-consumer": true})
			unknownConsumers(w)
		}},
		{Name: "a CA for its rehearsal", Want: "Source/Settled a fix: unknown CA", Do: func(w *relaytest.World) {
			w.Rehearsal = &rehearsal.State{}
			w.Cluster("a").Untrusted = map[string]string{"b": "unknown CA"}
		}},
		{Name: "nothing, with a global prefetch limit on a classic queue", Want: "class a: Source/Switching", Do: func(w *relaytest.World) {
			w.Obstacle = "the policies of the classic relays"
			w.Redeclare("a.q", nil)
			w.Settle()
			w.Obstacle = ""
			w.On("a").Capabilities.GlobalQoS = true
			w.On(relay.Source).GlobalQoS = map[string]broker.Consumer{"a.q": relaytest.App[0]}
		}},
		{Name: "nothing, without a move", Want: "class a: Target/Settled", Do: nothingToMove},
		{Name: "a hold, without a move", Want: "class a: Source/Settled a backup", Do: func(w *relaytest.World) {
			nothingToMove(w)
			w.Obstacle = "a backup"
		}},
	}, func(w *relaytest.World) { w.Move(0) })
}

func TestASplitWithoutStatusAndLinksBegins(t *testing.T) {
	reset := func(w *relaytest.World) {
		w.Split.Status.Classes = nil
		w.On(relay.Source).Exchanges = w.On(relay.Source).Exchanges[:1]
		clear(w.On("a").Shovels)
		clear(w.On("b").Shovels)
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "on the source", Want: "class a: Source/Settled", Not: "links:", Do: func(*relaytest.World) {}},
		{Name: "where its routes lead", Want: "class a: Target/", Do: func(w *relaytest.World) { w.Departed = map[string]bool{"a": true} }},
		{Name: "after its preparation", Want: "pending: the targets to be prepared", Not: "class a", Do: func(w *relaytest.World) { w.Prepared = false }},
		{Name: "when its targets respond", Want: "problem: cannot read b", Not: "class a", Do: func(w *relaytest.World) { w.Cluster("b").Unreadable = "down" }},
		{Name: "after its rehearsal", Want: "pending: the rehearsal of plan", Not: "class a", Do: func(w *relaytest.World) { w.Rehearsal = &rehearsal.State{} }},
		{Name: "when its source can rehearse", Want: "pending: old to respond", Not: "class a", Do: func(w *relaytest.World) {
			w.Rehearsal = &rehearsal.State{}
			w.Cluster(relay.Source).Unreadable = "down"
		}},
	}, reset)
}

func TestACutoverContinuesAfterAnInterruption(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "a lost status", Want: "class a: Source/Switching", Do: func(w *relaytest.World) {
			w.Step()
			w.Split.Status.Classes = nil
		}},
		{Name: "a source that may have messages", Want: "class a: Target/Draining old to respond", Do: func(w *relaytest.World) {
			w.Reach(v1alpha1.CutoverDraining)
			w.Cluster(relay.Source).Unreadable = "down"
			w.Pass(time.Minute)
		}},
		{Name: "a source that was removed on purpose", Not: "old to respond", Do: func(w *relaytest.World) {
			w.Reach(v1alpha1.CutoverDraining)
			w.Cluster(relay.Source).Unreadable = "down"
			w.Split.Spec.SourceRetention = &metav1.Duration{}
		}},
	}, func(w *relaytest.World) { w.Reach(v1alpha1.CutoverSwitching) })
}
