package subscribers_test

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/split/relay"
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
}

func TestWhenAHelperAndItsLinksAreNotCreated(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "before the subscribers of an auto-delete exchange arrive", Want: "-helper on a", Not: "-helper on old", Do: func(w *relaytest.World) {
			listen(w, broker.Exchange{Name: "x", Type: "fanout", AutoDelete: true}, "")
			w.Split.Spec.Classes[0].RollBack = true
			w.Pass(30 * time.Second)
		}},
		{Name: "for a subscriber that has just gone", Not: "-helper", Do: func(w *relaytest.World) { w.Bind("a", "events", "gone", "k") }},
		{Name: "for a queue with relays", Not: "-helper", Do: func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-expires": int64(86_400_000)})
		}},
		{Name: "on a retired source", Not: "-helper", Do: func(w *relaytest.World) {
			w.Split.Spec.SourceRetention = &metav1.Duration{}
			w.Subscribe(relay.Source, "listener", "k")
		}},
	}, func(w *relaytest.World) {
		w.MoveAll()
		w.Cluster("a").Federation = true
		w.Cluster(relay.Source).Federation = true
	})
}

func TestAFederationLinkWaitsForItsUpstreamExchange(t *testing.T) {
	w := relaytest.New(t, false)
	w.Cluster("a").Federation = true
	w.DropExchange("b", "events")
	w.Subscribe("a", "listener", "k")

	w.Step()

	if got := w.Last.Link; len(got) != 1 || got[0].From != relay.Source {
		t.Errorf("the new links are %+v", got)
	}
}
