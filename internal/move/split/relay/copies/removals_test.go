package copies_test

import (
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhetherTheOtherClustersFollowTheLossOfAnExchange(t *testing.T) {
	const followed, restored = "DropExchange x on b", "DeclareExchange x on a"
	// lose declares an exchange with a binding everywhere, and then takes it from cluster a.
	lose := func(e broker.Exchange, meanwhile func(*relaytest.World)) func(*relaytest.World) {
		return func(w *relaytest.World) {
			e.Name = "x"
			e.Type = "topic"
			for _, c := range w.Clusters {
				w.DeclareExchange(c.Key, e)
				w.Bind(c.Key, "x", "a.q", "k")
			}
			w.Step()

			w.DropExchange("a", "x")
			meanwhile(w)
			w.Pass(time.Minute)
		}
	}
	nothing := func(*relaytest.World) {}
	restart := func(w *relaytest.World) { w.DropExchange("a", w.Names().Fixture("-transient", "a")) }
	subscriber := func(w *relaytest.World) {
		w.Declare("b", "listener").Exclusive = true
		w.Bind("b", "x", "listener", "k")
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "deleted", Want: followed, Not: restored, Do: lose(broker.Exchange{}, nothing)},
		{Name: "transient, in a restart", Want: restored, Not: followed, Do: lose(broker.Exchange{}, restart)},
		{Name: "durable, in a restart", Want: followed, Not: restored, Do: lose(broker.Exchange{Durable: true}, restart)},
		{Name: "auto-delete, and bound elsewhere", Want: restored, Not: "Bind x>a.q on a", Do: lose(broker.Exchange{AutoDelete: true}, subscriber)},
		{Name: "auto-delete, in an outage", Not: followed, Do: lose(broker.Exchange{AutoDelete: true}, func(w *relaytest.World) {
			w.Cluster(relay.Source).Unreadable = "down"
		})},
		{Name: "of a QueuePolicy", Want: "Bind x>a.q on a", Not: followed,
			Do: lose(broker.Exchange{Arguments: map[string]any{policy.MadeFor: "p"}}, nothing)},
		{Name: "declared with another type", Want: followed + "\nDeclareExchange x on b", Do: lose(broker.Exchange{}, func(w *relaytest.World) {
			w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "direct"})
		})},
	})
}

func TestWhatIsCopied(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "exchanges that differ from the start", Want: "DeclareExchange x on old", Not: "DropExchange", Do: func(w *relaytest.World) {
			w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "direct"})
			w.DeclareExchange("b", broker.Exchange{Name: "x", Type: "topic"})
		}},
		{Name: "an unbound exchange of a plugin", Not: "DeclareExchange", Do: func(w *relaytest.World) {
			w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "x-random"})
		}},
		{Name: "a binding whose exchange is not listed", Not: "Bind", Do: func(w *relaytest.World) { w.Bind("a", "x", "a.q", "k") }},
		{Name: "a binding that a stopped queue hides", Not: "Unbind", Do: func(w *relaytest.World) {
			w.Queue(relay.Source, "a.q").State = "down"
			w.Unbind(w.On(relay.Source), relaytest.Bound("a.q", "k"))
			w.Pass(time.Minute)
		}},
		{Name: "the deletion of a relay whose home is down", Not: "Unbind", Do: func(w *relaytest.World) {
			w.Cluster(relay.Source).Unreadable = "down"
			w.Drop("b", "a.q")
			w.Pass(time.Minute)
		}},
		{Name: "the deletion of a relay beside one of unknown length", Not: "Unbind", Do: func(w *relaytest.World) {
			w.Queue("a", "a.q").Messages = nil
			w.Drop("b", "a.q")
			w.Pass(time.Minute)
		}},
		{Name: "an expiry by a policy that is not reported", Want: "DeclareQueue a.q on b", Not: "Unbind", Do: func(w *relaytest.World) {
			w.Plan.Queues[0].Relay = split.SharedCopies
			w.On(relay.Source).Policies[0].Definition["expires"] = int64(9)
			w.Drop("b", "a.q")
			w.Pass(time.Minute)
		}},
		{Name: "a deleted queue whose copy gets a consumer", Want: "DeclareQueue a.q on old", Do: func(w *relaytest.World) {
			w.Fill("b", "a.q", 1, 1)
			w.Drop(relay.Source, "a.q")
			w.Pass(time.Minute)
			w.On("b").Consumers["a.q"] = relaytest.App
		}},
	})
}

func TestTheTypeOfANewCopy(t *testing.T) {
	for _, c := range []struct {
		arguments map[string]any
		want      broker.QueueType
		awaited   bool
	}{
		{nil, broker.Quorum, true},
		{map[string]any{"x-expires": int64(60_000)}, broker.Classic, true},
		{map[string]any{"x-expires": int64(60_000), "x-message-ttl": int64(9), "x-dead-letter-exchange": "events"}, broker.Classic, false},
	} {
		w := relaytest.New(t, false)
		w.Declare(relay.Source, "a.new").Arguments = c.arguments
		w.Bind(relay.Source, "events", "a.new", "k")
		w.Step()

		w.Binds("a.new", 3)
		if got := w.Queue("a", "a.new").Type; got != c.want || w.Last.Writes() != c.awaited {
			t.Errorf("%v: the copy is a %s queue, and the split waits for %q", c.arguments, got, w.Last.Pending)
		}
	}
}

func TestWhatCountsAsAWishOfAnApplication(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "not a change on a former target", Not: "Unbind", Do: func(w *relaytest.World) {
			w.Plan.Relays.Classes[1].Target = "a"
			w.Cluster("b").Former = true
			w.Unbind(w.On("b"), relaytest.Bound("a.q", "k"))
			w.Pass(time.Minute)
		}},
		{Name: "not a removal on a cluster that is gone", Want: "Bind events>a.q on a", Do: func(w *relaytest.World) {
			w.Unbind(w.On("b"), relaytest.Bound("a.q", "k"))
			w.Step()
			w.Cluster("b").Unreadable = "deleted"
			w.Cluster("b").Gone = true
			w.On("a").Exchanges = nil // it loses its data
			w.On("a").Bindings = nil
		}},
	})
}

func TestAnAutoDeleteExchangeStaysWhileItHasABinding(t *testing.T) {
	w := relaytest.New(t, false)
	w.DeclareExchange("a", broker.Exchange{Name: "x", Type: "topic", AutoDelete: true})
	w.Bind("a", "x", "a.q", "first")
	w.Bind("a", "x", "a.q", "second")
	w.Settle()

	w.On("a").Bindings = slices.DeleteFunc(w.On("a").Bindings, func(b broker.Binding) bool { return b.RoutingKey == "first" })
	w.Pass(15 * time.Second)
	if writes := w.Last.Actions["b"]; len(writes) != 1 || writes[0].Verb != broker.Unbind {
		t.Errorf("want only the removal of the binding: %+v", writes)
	}
}

func TestAnObjectThatIsDeclaredAgainAfterItsRemovalStays(t *testing.T) {
	// redeclares declares the object before each reading at which cluster b lacks it.
	redeclares := func(w *relaytest.World, exists func() bool, declare func()) {
		for range 60 {
			if !exists() {
				declare()
			}
			w.Step()
		}
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "a binding", Want: "Bind events>a.q on a", Not: "pending", Do: func(w *relaytest.World) {
			w.Unbind(w.On("a"), relaytest.Bound("a.q", "k"))
			exists := func() bool {
				return slices.ContainsFunc(w.On("b").Bindings, func(b broker.Binding) bool { return b.Destination == "a.q" })
			}
			redeclares(w, exists, func() { w.Bind("b", "events", "a.q", "k") })
		}},
		{Name: "an exchange", Want: "DeclareExchange events on a", Not: "pending", Do: func(w *relaytest.World) {
			isEvents := func(e broker.Exchange) bool { return e.Name == "events" }
			events := w.On("b").Exchanges[slices.IndexFunc(w.On("b").Exchanges, isEvents)]
			w.DropExchange("a", "events")
			redeclares(w, func() bool { return slices.ContainsFunc(w.On("b").Exchanges, isEvents) }, func() { w.DeclareExchange("b", events) })
		}},
		{Name: "a queue", Want: "DeclareQueue a.q on old", Not: "pending", Do: func(w *relaytest.World) {
			w.Drop(relay.Source, "a.q")
			redeclares(w, func() bool { return w.Queue("b", "a.q") != nil }, func() { w.Declare("b", "a.q") })
		}},
	})
}
