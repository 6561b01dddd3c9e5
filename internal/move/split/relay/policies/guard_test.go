package policies_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestTheInletsOfAClusterThatHidesBindingsAreGuarded(t *testing.T) {
	twoNodes := func(w *relaytest.World) {
		w.Cluster(relay.Source).Nodes = []broker.Node{{Name: "1", Running: true}, {Name: "2", Running: true}}
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "by a queue", Want: "-guard on old\nBind", Not: "without mirrors", Do: (*relaytest.World).Settle},
		{Name: "by a policy", Want: link.InletSuffix + "$ map[alternate-exchange:", Do: (*relaytest.World).Step},
		{Name: "not fully without mirrors", Want: "because of 2 queues without mirrors, such as a.q", Do: func(w *relaytest.World) {
			delete(w.On(relay.Source).Policies[0].Definition, "ha-mode")
		}},
		{Name: "which concerns only its own queues", Want: "1 queue without mirrors, such as b.q", Do: func(w *relaytest.World) {
			delete(w.On(relay.Source).Policies[0].Definition, "ha-mode")
			w.Drop(relay.Source, "a.q")
		}},
		{Name: "until it has one node", Want: "DeleteQueue warren-", Do: func(w *relaytest.World) {
			w.Step()
			w.Cluster(relay.Source).Nodes = nil
		}},
		{Name: "and while the guard has messages", Want: "holds messages that did not reach their home", Not: "DeleteQueue", Do: func(w *relaytest.World) {
			w.Step()
			w.Cluster(relay.Source).Nodes = nil
			w.Fill(relay.Source, w.Names().Fixture("-guard", "guard"), 1, 1)
		}},
	}, twoNodes)
}
