package cutover_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// withoutItsClient has a class whose STOMP consumer has been closed, and has not arrived. A message waits for it.
func withoutItsClient(t *testing.T) *relaytest.World {
	w := relaytest.New(t, true)
	w.Connect(relay.Source, relaytest.Speaking("worker", "STOMP 1.2"), "a.q")
	w.Cluster("a").Plugins, w.Queue("a", "a.q").Messages = []string{}, new(int64(1))
	w.CutOver()
	w.Move(1)
	return w
}

func TestAMissingClientHoldsItsClassAndTheNext(t *testing.T) {
	w := withoutItsClient(t)
	w.Restart()
	if w.Pass(time.Minute); w.Last.Missing != "" {
		t.Errorf("after a minute: %s", w.Last.Missing)
	}
	w.Reports("the clients of class a to return, such as user worker (STOMP)")
	w.Settle()
	w.Expect(relaytest.Draining, relaytest.LinksHalf)
	w.Misses("user worker (STOMP) cannot connect: enable rabbitmq_stomp on a", "the consumer of a.q (user worker) has not reconnected",
		`kubectl -n n patch csplit s --type json -p '[{"op":"add","path":"/spec/classes/0/rollBack","value":true}]'`)
	w.Connect("a", relaytest.Speaking("worker", "STOMP 1.1"))
	w.Step()
	w.Misses("the consumer of a.q (user worker) does not consume, although its user is connected to a")
	w.On("a").Consumers["a.q"] = relaytest.App
	if w.Settle(); len(w.Record.Census) > 0 {
		t.Errorf("the record keeps %+v", w.Record.Census)
	}
	w.Expect(relaytest.Moved, relaytest.LinksMoved)
}

func TestOnlyARollbackBeginsWithoutAStoredCensus(t *testing.T) {
	w := relaytest.New(t, true)
	w.Move(0)
	w.Settle()
	for class, want := range []v1alpha1.CutoverPhase{v1alpha1.CutoverSwitching, v1alpha1.CutoverSettled} {
		in := w.Input
		in.Split = w.Split.DeepCopy()
		in.Split.Spec.Classes[class].RollBack = class == 0
		d := relay.Next(in)
		if d.Classes[class].Phase != v1alpha1.CutoverSwitching {
			t.Fatalf("no cutover begins: %+v", d.Classes)
		}
		if d.Postpone(in.Split); d.Classes[class].Phase != want {
			t.Errorf("want %s: %+v", want, d.Classes[class])
		}
	}
}

func TestAnApplicationThatWasScaledToZeroIsReleased(t *testing.T) {
	for name, release := range map[string]func(*relaytest.World){
		"its user": func(w *relaytest.World) {
			w.Split.Annotations = map[string]string{v1alpha1.AnnotationAcceptMissing: "other, worker"}
		},
		"its queue": func(w *relaytest.World) {
			w.Split.Annotations = map[string]string{v1alpha1.AnnotationAcceptMissing: "a.q"}
		},
		"a deletion": func(w *relaytest.World) { w.Split.DeletionTimestamp = &metav1.Time{Time: w.Now} },
	} {
		w := withoutItsClient(t)
		release(w)
		if w.Settle(); w.Split.Status.Classes[0].Phase != v1alpha1.CutoverSettled {
			t.Errorf("%s: %+v", name, w.Split.Status.Classes[0])
		}
	}
}

func TestARollbackExpectsTheMissingClientsToo(t *testing.T) {
	w := withoutItsClient(t)
	w.Split.Spec.Classes[0].RollBack, w.Split.Spec.Classes[1].RollBack = true, true
	w.Queue(relay.Source, "a.q").Unacknowledged = new(int64(1))
	w.Settle()
	if w.Misses("the consumer of a.q (user worker) has not reconnected"); strings.Contains(w.Last.Missing, "roll back") {
		t.Errorf("it advises a rollback: %s", w.Last.Missing)
	}
	w.Connect(relay.Source, relaytest.Speaking("worker", "STOMP 1.2"), "a.q")
	w.Settle()
	w.Expect(relaytest.Before, relaytest.LinksBefore)
}

func TestAClientThatACloseDoesNotReachIsToBeRestarted(t *testing.T) {
	w := relaytest.New(t, true)
	w.Connect(relay.Source, relaytest.Speaking("worker", "AMQP 1.0"), "a.q")
	w.CutOver()
	w.Settle()
	w.HasClosed()
	w.Misses("is still on old, which cannot make an AMQP 1.0 client reconnect: restart it")
}

func TestAPollerIsExpectedAtHome(t *testing.T) {
	w := relaytest.New(t, true)
	polls := func(key string) {
		for range 3 {
			w.Queue(key, "a.q").Polled = new(snapshot.OrZero(w.Queue(key, "a.q").Polled) + 1)
			w.Step()
		}
	}
	w.Connect(relay.Source, broker.ClientConnection{Name: "poller", Polls: 1})
	polls(relay.Source)
	w.Queue("a", "a.q").Messages = new(int64(1))
	w.CutOver()
	w.Connect("a", broker.ClientConnection{Name: "poller", Polls: 1})
	w.Settle()
	w.Misses("the consumer of a.q (user app)")
	polls("a")
	w.Expect(relaytest.Half, relaytest.LinksHalf)
}

func TestAServerWithAnAutoDeleteQueueIsExpected(t *testing.T) {
	w := relaytest.New(t, true)
	serves := func(key string) {
		w.Connect(key, broker.ClientConnection{Name: "server"}, "rpc")
		w.Queue(key, "rpc").Exclusive, w.Queue(key, "rpc").AutoDelete = false, true
	}
	serves(relay.Source)
	w.CutOver()
	w.Connect("a", broker.ClientConnection{Name: "a caller with its user"}, "replies")
	w.Settle()
	w.Misses("the consumer of rpc (user app)")
	serves("a")
	w.Settle()
	w.Expect(relaytest.Half, relaytest.LinksHalf)
}

func TestWhichClientsAreStillExpected(t *testing.T) {
	serve := func(w *relaytest.World, key, queue string) {
		w.Declare(key, queue).AutoDelete = true
		w.Connect(key, broker.ClientConnection{Name: "server"}, queue)
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "a poller whose user is unknown", Want: "the consumer of a.q has not reconnected", Do: func(w *relaytest.World) {
			w.Connect(relay.Source, broker.ClientConnection{Name: "first", User: "first", Polls: 1})
			w.Connect(relay.Source, broker.ClientConnection{Name: "second", User: "second", Polls: 1})
			w.Queue(relay.Source, "a.q").Polled = new(int64(1))
			w.Queue(relay.Source, "a.q").PolledLately = true
			w.Reach(v1alpha1.CutoverSwitching)
			w.Queue(relay.Source, "a.q").PolledLately = false
			w.CutOver()
			w.Settle()
		}},
		{Name: "a user of whose two queues one is empty", Want: "the consumer of a.q (user app) has not reconnected", Do: func(w *relaytest.World) {
			w.Load(relay.Source)
			w.Declare(relay.Source, "a.empty")
			w.Connect(relay.Source, broker.ClientConnection{Name: "worker"}, "a.q", "a.empty")
			w.CutOver()
			w.Settle()
		}},
		{Name: "not a server whose auto-delete queue has a new name", Want: "class a: Target/Settled", Do: func(w *relaytest.World) {
			serve(w, relay.Source, "rpc.first")
			w.CutOver()
			serve(w, "a", "rpc.second")
			w.Settle()
		}},
	}, func(w *relaytest.World) { w.Queue("a", "a.q").Unacknowledged = new(int64(1)) })
}
