package relaytest

import (
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ThreeNodes makes cluster a a WorkloadCluster with the nodes n0, n1 and n2. Its copy of b.q becomes a classic queue on n1.
func (w *World) ThreeNodes() {
	c := w.Cluster("a")
	c.Managed = true
	c.NodesReadAt = w.Now
	for _, name := range []string{"n0", "n1", "n2"} {
		c.Nodes = append(c.Nodes, broker.Node{Name: name, Running: true, Uptime: new(time.Hour.Milliseconds()), QueuesCreated: new(int64(5))})
	}

	w.Queue("a", "b.q").Type = broker.Classic
	w.Queue("a", "b.q").Node = "n1"
	w.Pass(time.Minute)
}
