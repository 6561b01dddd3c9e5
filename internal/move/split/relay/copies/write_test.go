package copies_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAClusterThatLeavesGetsNoCopies(t *testing.T) {
	declare := func(w *relaytest.World) { w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "topic"}) }
	relaytest.Run(t, []relaytest.Case{
		{Name: "a retired source", Want: "DeclareExchange x on b", Not: "DeclareExchange x on old", Do: func(w *relaytest.World) {
			w.Split.Spec.SourceRetention = &metav1.Duration{}
			declare(w)
		}},
		{Name: "a deleted split", Not: "DeclareExchange", Do: func(w *relaytest.World) {
			w.Leave()
			declare(w)
		}},
		{Name: "its markers are deleted", Want: "-transient on old", Do: (*relaytest.World).Leave},
		{Name: "its outdated relay is no problem", Not: "old rejects that declaration", Do: func(w *relaytest.World) {
			w.Split.Spec.SourceRetention = &metav1.Duration{}
			w.Fill(relay.Source, "a.q", 1, 1)
			w.Queue("a", "a.q").Arguments = map[string]any{"x-max-length": int64(5)}
		}},
	}, (*relaytest.World).MoveAll)
}

func TestARemovalOutlastsAnOutage(t *testing.T) {
	const followed, undone = "Unbind events>a.q on b", "Bind events>a.q"
	relaytest.Run(t, []relaytest.Case{
		{Name: "of a cluster that has yet to follow", Want: followed, Not: undone, Do: func(w *relaytest.World) {
			w.Cluster("b").Unreadable = "down"
			w.Pass(time.Minute)
			w.Cluster("b").Unreadable = ""
		}},
		{Name: "of a target that leaves and returns", Want: followed, Not: undone, Do: func(w *relaytest.World) {
			w.Fill("b", "a.q", 1, 1)
			w.Cluster("b").Former = true
			w.Pass(time.Minute)
			w.Cluster("b").Former = false
		}},
		{Name: "in which its own cluster loses data", Want: followed, Not: undone, Do: func(w *relaytest.World) {
			w.Step()
			w.DropExchange("a", w.Names().Fixture("-"+split.DurableMarker, "a"))
			w.Pass(time.Minute)
		}},
	}, func(w *relaytest.World) { w.Unbind(w.On("a"), relaytest.Bound("a.q", "k")) })
}

func TestWhatIsNotTakenForARemoval(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "a queue that is bound again elsewhere", Want: "DeclareQueue a.q on old", Not: "DeleteQueue", Do: func(w *relaytest.World) {
			w.Drop(relay.Source, "a.q")
			w.Step()
			w.Bind("b", "events", "a.q", "new")
		}},
		{Name: "the relay of a stream, which has other arguments", Not: "DisplaceQueue", Do: func(w *relaytest.World) {
			w.Plan.Queues[0].Type = broker.Stream
			w.Step()
			w.Queue(relay.Source, "a.q").Arguments = map[string]any{"x-max-length-bytes": int64(1e9)}
			w.Pass(time.Minute)
		}},
		{Name: "the bindings of a queue that expires just before its renewal", Want: "Bind events>a.q on old", Not: "Unbind", Do: func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-expires": int64(60_000)})
			w.On("a").Consumers["a.q"] = relaytest.App
			w.Settle()
			w.Now = w.Now.Add(50 * time.Second)
			w.Step()
			w.Unbind(w.On(relay.Source), relaytest.Bound("a.q", "k"))
			w.Pass(time.Minute)
		}},
	})
}

func TestHowExchangesAndTheirBindingsAreFollowed(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "a built-in exchange loses a binding", Want: "Unbind amq.topic>a.q on b", Do: func(w *relaytest.World) {
			for _, c := range w.Clusters {
				w.DeclareExchange(c.Key, broker.Exchange{Name: "amq.topic", Type: "topic", Durable: true})
			}
			w.Bind("a", "amq.topic", "a.q", "k")
			w.Settle()
			w.Unbind(w.On("a"), broker.Binding{Source: "amq.topic", Destination: "a.q", RoutingKey: "k"})
			w.Settle()
		}},
		{Name: "a stopped node hides no binding between exchanges", Want: "Unbind events>x on b", Do: func(w *relaytest.World) {
			between := broker.Binding{VHost: "/", Source: "events", Destination: "x", ToExchange: true}
			w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "topic", Durable: true})
			w.On("a").Bindings = append(w.On("a").Bindings, between)
			w.Settle()
			w.Cluster("a").Nodes = []broker.Node{{Name: "stopped"}, {Name: "running", Running: true}}
			w.Unbind(w.On("a"), between)
			w.Settle()
		}},
		{Name: "an auto-delete exchange returns with a replaced relay", Want: "DisplaceQueue a.q on b\nDeclareExchange x on b", Do: func(w *relaytest.World) {
			w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "topic", AutoDelete: true})
			w.Bind("a", "x", "a.q", "k")
			w.Settle()
			w.Queue(relay.Source, "a.q").Arguments = map[string]any{"x-max-length": int64(5)}
			w.Settle()
		}},
		{Name: "an outdated exchange is not copied", Not: "DeclareExchange x", Do: func(w *relaytest.World) {
			w.Cluster("b").Unreadable = "down"
			w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "topic"})
			w.Settle()
			w.Cluster(relay.Source).Unreadable = "down"
			w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "direct"})
			w.Step()
			w.Forget()
			w.Cluster("a").Unreadable = "down"
			w.Cluster("b").Unreadable = ""
			w.Cluster(relay.Source).Unreadable = ""
		}},
	})
}

func TestTheRecordForgetsWhatNoClusterHas(t *testing.T) {
	w := relaytest.New(t, false)
	for _, c := range w.Clusters {
		w.Drop(c.Key, "a.q")
	}

	w.Step()

	if got := w.Record.Len(); got != 3 {
		t.Errorf("it has %d entries for one exchange, one queue and one binding", got)
	}
}
