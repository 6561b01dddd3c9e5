package advise_test

import (
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func smallFrames(o *advise.Observation, _ *advise.Target) {
	o.After.Connections[0].FrameMax = broker.Known(4096)
}

func unlimitedQuorum(o *advise.Observation, _ *advise.Target) {
	q := &o.After.Queues[0]
	q.Type, q.Arguments, q.Definition = broker.Quorum, broker.Table{}, broker.Table{}
}

func runByWarren(_ *advise.Observation, target *advise.Target) { target.Cluster = "orders" }
