package cutover_test

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhichConnectionsAreClosed(t *testing.T) {
	// withoutQueues leaves class a with no lasting queue, and connects the consumer of a temporary one.
	withoutQueues := func(autoDelete bool) func(*relaytest.World) {
		return func(w *relaytest.World) {
			w.Plan.Queues[0].Fate = split.Stays
			w.Connect(relay.Source, broker.ClientConnection{Name: "server"}, "a.rpc")
			w.Queue(relay.Source, "a.rpc").AutoDelete = autoDelete
			w.Queue(relay.Source, "a.rpc").Exclusive = !autoDelete
			w.Move(0)
			w.Settle()
		}
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "those of the target, in a rollback", Want: "closed: worker", Do: func(w *relaytest.World) {
			w.MoveAll()
			w.Connect("a", broker.ClientConnection{Name: "worker"}, "a.q")
			w.Split.Spec.Classes[0].RollBack = true
			w.Settle()
		}},
		{Name: "those of a class with only an auto-delete queue", Want: "closed: server", Do: withoutQueues(true)},
		{Name: "none for an exclusive queue", Not: "closed:", Do: withoutQueues(false)},
		{Name: "a publisher that survives the first round", Want: "closed: sender\nclosed: sender", Not: "Target/Settled", Do: func(w *relaytest.World) {
			w.Connect(relay.Source, publisher("sender", "", false))
			w.CloseFirst()
			w.Pass(time.Minute)
		}},
		{Name: "no caller before the home changes", Want: "closed: worker", Not: "closed: caller", Do: func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-single-active-consumer": true})
			w.Connect(relay.Source, broker.ClientConnection{Name: "worker"}, "a.q")
			w.Connect(relay.Source, broker.ClientConnection{Name: "caller", Published: 9}, "replies")
			w.Connect("a", broker.ClientConnection{Name: "server", Delivered: 9, Published: 9, Dropped: 9}, "a.q")
			w.CloseFirst()
		}},
	})
}

func TestAnExclusiveConsumerIsClosedOnlyWhileTheOtherLinksOfItsClusterRun(t *testing.T) {
	stop := func(from string) func(*relaytest.World) {
		return func(w *relaytest.World) {
			for range 5 {
				w.Step()
				w.StopLink("a.q", relay.Source, "a")
				w.StopLink("a.second", from, "a")
			}
		}
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "one of them is down", Want: "the links from old to run", Not: "closed:", Do: stop(relay.Source)},
		{Name: "one of another cluster is down", Want: "closed: c1", Do: stop("b")},
	}, func(w *relaytest.World) {
		w.Declare(relay.Source, "a.second")
		w.On(relay.Source).Consumers["a.q"] = []broker.Consumer{{Connection: "c1", User: "app", Exclusive: true}}
		w.Reach(v1alpha1.CutoverDraining)
	})
}
