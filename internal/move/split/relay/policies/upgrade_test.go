package policies_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestRelaysHaveTheInterimLimitDuringAnUpgrade(t *testing.T) {
	const interim = "delivery-limit:1000000000"
	announce := func(p broker.Policy) func(*relaytest.World) {
		return func(w *relaytest.World) { w.On("a").OperatorPolicies = append(w.On("a").OperatorPolicies, p) }
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "the cluster announces it", Want: interim, Do: announce(gate.InterimPolicy("/"))},
		{Name: "it is over", Not: interim, Do: announce(gate.Lifted(gate.InterimPolicy("/")))},
		{Name: "a node runs the old version", Want: interim, Do: func(w *relaytest.World) {
			w.Clusters[1].Nodes = []broker.Node{{Name: "old", Running: true, RabbitMQVersion: "3.13.7"}}
		}},
	})
}
