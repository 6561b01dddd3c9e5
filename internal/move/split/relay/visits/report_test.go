package visits_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestApplicationsThatMissMessagesAreNamed(t *testing.T) {
	poll := func(w *relaytest.World) {
		w.Queue("a", "a.q").PolledLately = true
		w.Step()
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "a poller without a connection", Want: "a client that has disconnected since polls", Do: poll},
		{Name: "several pollers", Want: "one of the polling connections", Do: func(w *relaytest.World) {
			w.Connect("a", broker.ClientConnection{Name: "first", Polls: 1})
			w.Connect("a", broker.ClientConnection{Name: "second", Polls: 1})
			poll(w)
		}},
		{Name: "the consumer of a delay queue", Want: "warning: delay queue a.q has consumers", Do: func(w *relaytest.World) {
			w.Plan.Queues[0].Relay = split.LocalCopies
			w.On(relay.Source).Consumers["a.q"] = relaytest.App
		}},
	})
}
