package cutover_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhenACallerIsSeparatedFromItsServer(t *testing.T) {
	const separated = "separated: connection caller"
	serve := func(w *relaytest.World, key, name string, dropped int64) {
		w.Connect(key, broker.ClientConnection{Name: name, Delivered: 9, Published: 9, Dropped: dropped}, "a.q")
	}
	answer := func(w *relaytest.World) { w.Queue("b", "replies").Published = new(int64(1)) }

	relaytest.Run(t, []relaytest.Case{
		{Name: "never answered", Want: separated, Do: func(w *relaytest.World) { serve(w, relay.Source, "server", 0) }},
		{Name: "answered before", Not: separated, Do: func(w *relaytest.World) {
			serve(w, relay.Source, "server", 0)
			answer(w)
		}},
		{Name: "answered before, and replies are dropped", Want: separated, Do: func(w *relaytest.World) {
			serve(w, relay.Source, "server", 1)
			answer(w)
		}},
		{Name: "a server on its own cluster", Not: separated, Do: func(w *relaytest.World) {
			serve(w, relay.Source, "server", 1)
			serve(w, "b", "local", 0)
		}},
		{Name: "two servers", Want: "or by another server", Do: func(w *relaytest.World) {
			serve(w, relay.Source, "first", 0)
			serve(w, relay.Source, "second", 0)
		}},
		{Name: "no statistics", Want: "unknown: a does not report what its clients do: off", Do: func(w *relaytest.World) {
			w.Cluster("a").Clients.Unknown = "off"
		}},
	}, func(w *relaytest.World) {
		w.Connect("b", broker.ClientConnection{Name: "caller", Published: 9}, "replies")
	})
}

func TestWhyAClientIsMissing(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "its home is down", Want: "cannot be seen while a does not respond", Do: func(w *relaytest.World) { w.Cluster("a").Unreadable = "down" }},
		{Name: "it ignores the Service", Want: "is still on old: point it at the class's Service", Do: func(w *relaytest.World) {
			w.Connect(relay.Source, broker.ClientConnection{Name: "again"}, "a.q")
		}},
		{Name: "too many to name", Want: "; and 2 more", Do: (*relaytest.World).Step},
	}, func(w *relaytest.World) {
		for i := range 11 {
			w.Connect(relay.Source, broker.ClientConnection{Name: fmt.Sprint(i), User: fmt.Sprint(i)}, "a.q")
		}
		w.Queue("a", "a.q").Unacknowledged = new(int64(1))
		w.CutOver()
		w.Settle()
	})
}

func TestWhichServersAreNotSuspected(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "one that drops nothing", Not: "suspected:", Do: func(w *relaytest.World) {
			w.Connect(relay.Source, broker.ClientConnection{Name: "server", Delivered: 9, Published: 9, PublishRate: 1}, "a.q")
		}},
		{Name: "one whose direct replies only count as dropped", Not: "suspected:", Do: func(w *relaytest.World) {
			w.Connect(relay.Source, broker.ClientConnection{Name: "server", Delivered: 9, Published: 9, PublishRate: 1, DropRate: 1}, "a.q")
			w.Connect(relay.Source, broker.ClientConnection{Name: "caller", Published: 9, DirectReplies: new(true)})
		}},
	}, func(w *relaytest.World) { w.Queue("b", "a.q").PublishRate = new(1.0) })
}

func TestAPublisherIsNotTakenForACallerOfItsHost(t *testing.T) {
	w := relaytest.New(t, true)
	w.Connect(relay.Source, broker.ClientConnection{Name: "server", Host: "10.0.0.9", Delivered: 9, Published: 9}, "a.q")
	w.Connect(relay.Source, broker.ClientConnection{Name: "caller", Published: 9, DirectReplies: new(true)})
	w.Connect("b", publisher("sender", "", false))

	w.Pass(time.Minute)

	if got := w.Last.Callers.Separated; len(got) > 0 {
		t.Errorf("the separated callers are %q", got)
	}
}
