package cutover_test

import (
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAQueueFromAnotherClassMovesWithItsConsumers(t *testing.T) {
	w := relaytest.New(t, true)
	w.Move(0, 1)
	w.Settle()
	w.On("a").Queues = append(w.On("a").Queues, relaytest.Durable("a.second"), relaytest.Durable("a.stays"))
	w.Settle()
	consumer := func(name string) []broker.Consumer { return []broker.Consumer{{Connection: name, User: name}} }
	w.On("a").Consumers = map[string][]broker.Consumer{"a.q": consumer("alone"), "a.second": consumer("both"), "a.stays": consumer("both")}
	w.Reclassify("a.q", "a.second")
	const others = " a.stays:b>a a.stays:old>a b.q:a>b b.q:old>b"
	w.Pass(20 * time.Minute)
	w.Expect("Target/Settled Previous/Switching", "a.q:b>a a.q:old>a a.second:b>a a.second:old>a"+others)
	if w.Reports("point them at Service s-b"); !slices.Equal(w.Closed, []string{"alone", "alone", "alone"}) {
		t.Errorf("closed: %q", w.Closed)
	}

	delete(w.On("a").Consumers, "a.q")
	w.On("b").Consumers["a.q"] = consumer("alone")
	w.Settle()
	const oneMoved = "a.q:a>b a.q:old>b a.second:b>a a.second:old>a" + others
	w.Expect("Target/Settled Previous/Switching", oneMoved)
	delete(w.On("b").Consumers, "a.q") // it restarts, and so does the operator
	w.Memory = relay.Memory{}
	w.Settle()
	w.Expect("Target/Settled Previous/Switching", oneMoved)

	delete(w.On("a").Consumers, "a.second")
	w.On("b").Consumers["a.q"], w.On("b").Consumers["a.second"] = consumer("alone"), consumer("both")
	w.Settle()
	w.Expect("Target/Settled Target/Settled", "a.q:a>b a.q:old>b a.second:a>b a.second:old>b"+others)
	if slices.Contains(w.Closed, "both") {
		t.Error("a consumer of a queue that stays was closed")
	}

	w.Split.Spec.Classes[1].RollBack = true
	w.Pass(20 * time.Minute)
	w.Reports("point them at Service s-a")
}

func TestAQueueFromAnotherClassWaitsForItsClosedConsumer(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "for a while", Want: "Previous/Switching the consumers of a.q to connect to b", Do: (*relaytest.World).Step},
		{Name: "but not for ever", Want: "class b: Target/", Do: (*relaytest.World).Settle},
	}, func(w *relaytest.World) {
		w.Move(0, 1)
		w.Settle()
		w.Connect("a", broker.ClientConnection{Name: "worker"}, "a.q")
		w.Reclassify("a.q")
		w.Pass(2 * time.Minute)
		w.HasClosed("worker")
		w.Disconnect("a", "worker")
	})
}

func TestTheMoveOfAQueueFromAnotherClass(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "has its own rehearsal", Want: "the cutover of class b (move 1)", Do: func(w *relaytest.World) {
			w.Rehearsal = &rehearsal.State{}
			w.Settle()
		}},
		{Name: "needs no Service", Want: "class b: Target/", Do: func(w *relaytest.World) {
			w.Plan.Relays.Classes[1].Service = false
			w.On("a").Consumers["a.q"] = []broker.Consumer{{Connection: "c1", Exclusive: true}}
			w.Settle()
		}},
		{Name: "keeps its home while consumers are on both clusters", Want: "a.q:b>a a.q:old>a", Do: func(w *relaytest.World) {
			w.On("a").Consumers["a.q"] = relaytest.App
			w.On("b").Consumers["a.q"] = relaytest.App
			w.Pass(30 * time.Second)
		}},
	}, func(w *relaytest.World) {
		w.MoveAll()
		w.Reclassify("a.q")
	})
}
