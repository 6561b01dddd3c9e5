package subscribers_test

import (
	"fmt"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestSubscribersThatFederationCannotFullyServe(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "too many exchanges", Want: "subscribers on more than 500 exchanges", Do: func(w *relaytest.World) {
			for i := range 501 {
				listen(w, broker.Exchange{Name: fmt.Sprint("x", i), Type: "fanout"}, "")
			}
		}},
		{Name: "a name on two clusters", Want: "auto-delete queue shared exists on several clusters", Do: func(w *relaytest.World) {
			w.Declare("a", "shared").AutoDelete = true
			w.Declare("b", "shared").AutoDelete = true
			w.Bind("a", "events", "shared", "k")
		}},
		{Name: "a binding without effect", Want: "problem: a subscriber on a misses the messages of other clusters", Do: func(w *relaytest.World) {
			loseTap := func(w *relaytest.World) { w.DropExchange("a", w.Names().Fixture(snapshot.TapSuffix, "listener")) }
			w.Subscribe("a", "listener", "k")
			w.Keep(loseTap)
			loseTap(w)
		}},
		{Name: "a helper that is gone", Want: "DropQueue federation: events", Do: func(w *relaytest.World) {
			w.Declare("b", "federation: events -> a:"+w.Names().Fixture(snapshot.HelperSuffix))
		}},
	}, func(w *relaytest.World) { w.Cluster("a").Federation = true })
}

func TestATapHasTheBindingOfItsSubscriber(t *testing.T) {
	w := relaytest.New(t, false)
	w.Cluster("a").Federation = true
	listen(w, broker.Exchange{Name: "x", Type: "headers"}, "")
	w.On("a").Bindings[len(w.On("a").Bindings)-1].Arguments = map[string]any{"kind": "order"}
	w.Step()

	writes := w.Last.Subscriptions["a"]
	if len(writes) != 3 || writes[1].Verb != broker.BindExclusive || writes[2].Binding.Arguments["kind"] != "order" {
		t.Errorf("want the tap, its binding to the queue, and then that of the helper: %+v", writes)
	}
	if !w.Last.Subscribed {
		t.Error("a cluster without events is not polled for its subscribers")
	}
}
