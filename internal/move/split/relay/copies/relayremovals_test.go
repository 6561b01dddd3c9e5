package copies_test

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestTheDeletionOfARelayReachesOnlyAQueueThatIsEmptyAndUnused(t *testing.T) {
	const followed = "Unbind events>a.q"
	deleteRelay := func(w *relaytest.World) {
		w.Drop(relay.Source, "a.q")
		w.Pass(time.Minute)
	}
	replaceRelay := func(w *relaytest.World) {
		w.Drop(relay.Source, "a.q")
		w.Declare(relay.Source, "a.q").Arguments = map[string]any{"x-max-priority": int64(5)}
		w.Pass(time.Minute)
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "empty and unused", Want: followed + " on a", Not: "DeclareQueue", Do: deleteRelay},
		{Name: "messages at home", Want: "because it is in use on a. To delete it, do so on a", Not: followed, Do: func(w *relaytest.World) {
			w.Fill("a", "a.q", 1, 1)
			deleteRelay(w)
		}},
		{Name: "messages in the outbox of the relay", Want: "is in use on b", Not: followed, Do: func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-delivery-limit": int64(5)})
			w.Settle()
			w.Forget()
			w.Fill("b", w.Names().Outbox("a.q"), 1, 1)
			w.Drop("b", "a.q")
			w.Pass(time.Minute)
		}},
		{Name: "a relay that cannot be read", Want: "may be in use on b", Not: followed, Do: func(w *relaytest.World) {
			w.Cluster("b").Unreadable = "down"
			deleteRelay(w)
		}},
		{Name: "a home that cannot be read", Want: "Bind events>a.q on old", Not: followed, Do: func(w *relaytest.World) {
			w.Cluster("a").Unreadable = "down"
			deleteRelay(w)
		}},
		{Name: "a home of unknown length", Want: "Bind events>a.q on old", Not: followed, Do: func(w *relaytest.World) {
			w.Queue("a", "a.q").Messages = nil
			deleteRelay(w)
		}},
		{Name: "a home with unknown consumers", Want: "may be in use on a", Not: followed, Do: func(w *relaytest.World) {
			w.Queue("a", "a.q").Consumers = nil
			deleteRelay(w)
		}},
		{Name: "statistics of unknown age", Want: "may be in use on a", Not: followed, Do: func(w *relaytest.World) {
			w.On("a").StatisticsUnmeasured = true
			deleteRelay(w)
		}},
		{Name: "messages that slow statistics show late", Want: "is in use on a", Not: followed, Do: func(w *relaytest.World) {
			w.On("a").SlowStatistics = time.Minute
			deleteRelay(w)
			w.Fill("a", "a.q", 1, 1)
		}},
		{Name: "replaced, and unused", Want: followed + " on a", Do: replaceRelay},
		{Name: "replaced, in an outage", Want: "Bind events>a.q on old", Not: followed, Do: func(w *relaytest.World) {
			w.Cluster("a").Unreadable = "down"
			replaceRelay(w)
		}},
		{Name: "replaced, and consumed", Want: "Bind events>a.q on old", Not: followed, Do: func(w *relaytest.World) {
			w.On("a").Consumers["a.q"] = relaytest.App
			replaceRelay(w)
		}},
	}, (*relaytest.World).MoveAll)
}
