package copies_test

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/test/relaytest"
)

func TestARemovalNeedsANodeThatRanThroughout(t *testing.T) {
	const followed, restored = "Unbind events>b.q on old", "Bind events>b.q on a"
	type step = func(*relaytest.World)
	do := func(steps ...step) step {
		return func(w *relaytest.World) {
			for _, next := range steps {
				next(w)
			}
			w.Pass(time.Minute)
		}
	}
	restart := func(nodes ...int) step {
		return func(w *relaytest.World) {
			for _, node := range nodes {
				w.Cluster("a").Nodes[node].Uptime = new(int64(1000))
			}
		}
	}
	drop := func(queue string) step { return func(w *relaytest.World) { w.Drop("a", queue) } }

	read := (*relaytest.World).Step
	crash := (*relaytest.World).Restart
	reset := func(w *relaytest.World) { w.Cluster("a").Nodes[1].QueuesCreated = new(int64(1)) }
	uncounted := func(w *relaytest.World) {
		w.Cluster("a").Nodes[1].QueuesCreated = new(int64(0))
		w.Pass(time.Minute)
	}
	neighbour := func(w *relaytest.World) { w.Declare("a", "b.other").Node = "n1" }
	stop := func(w *relaytest.World) { w.Cluster("a").Nodes[1].Running = false }
	leave := func(w *relaytest.World) { w.Cluster("a").Nodes = w.Cluster("a").Nodes[:1] }
	refill := func(w *relaytest.World) { w.Cluster("a").Refilling = []string{"n1"} }
	apart := func(w *relaytest.World) { w.Queue("a", "b.q").State = "down" }
	redeclare := func(w *relaytest.World) { w.Declare("a", "b.q").Node = "n0" }
	dropExchange := func(w *relaytest.World) { w.DropExchange("a", "events") }

	relaytest.Run(t, []relaytest.Case{
		{Name: "no interruption", Want: followed, Do: do(drop("b.q"))},
		{Name: "another node restarts", Want: followed, Do: do(restart(2), drop("b.q"))},
		{Name: "long after a restart", Want: followed, Do: do(restart(1), read, read, drop("b.q"))},
		{Name: "another queue survives", Want: followed, Do: do(neighbour, uncounted, drop("b.q"))},
		{Name: "a quorum queue", Want: "Unbind events>a.q on old", Do: do(restart(1), drop("a.q"))},
		{Name: "an exchange", Want: "DropExchange events on old", Do: do(restart(1), dropExchange)},

		{Name: "its node restarts", Want: restored, Not: "Unbind", Do: do(crash, restart(1), drop("b.q"))},
		{Name: "the restart shows first", Want: restored, Not: "Unbind", Do: do(restart(1), read, crash, drop("b.q"))},
		{Name: "the restart shows later", Want: restored, Not: "Unbind", Do: do(drop("b.q"), read, restart(1))},
		{Name: "its node is reset", Want: restored, Not: "Unbind", Do: do(crash, reset, drop("b.q"))},
		{Name: "no queue survives", Want: restored, Not: "Unbind", Do: do(neighbour, uncounted, drop("b.q"), drop("b.other"))},
		{Name: "its node is down", Want: restored, Not: "Unbind", Do: do(stop, drop("b.q"))},
		{Name: "its node leaves later", Want: restored, Not: "Unbind", Do: do(drop("b.q"), read, leave)},
		{Name: "its node is refilled", Want: restored, Not: "Unbind", Do: do(refill, drop("b.q"))},
		{Name: "its node is apart", Want: restored, Not: "Unbind", Do: do(apart, read, drop("b.q"))},
		{Name: "a publisher declares it again", Want: restored, Not: "Unbind", Do: do(restart(1), drop("b.q"), redeclare)},
		{Name: "older snapshots", Want: restored, Not: "DropExchange", Do: do(restart(0, 1, 2), dropExchange)},
	}, (*relaytest.World).ThreeNodes)
}
