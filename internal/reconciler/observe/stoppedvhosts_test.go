package observe

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func TestTheQueuesOfAStoppedVHostAreNotTakenForDeleted(t *testing.T) {
	server := brokertest.New(t, brokertest.V4)
	server.AddQueue(broker.Queue{VHost: "/", Name: "orders", Type: broker.Classic, Durable: true})
	b, clock := snapshotOf(t, server)

	// read expects an error exactly if the vhost is stopped.
	read := func(step string, stopped ...string) {
		t.Helper()
		node := brokertest.Node("rabbit@a")
		node.StoppedVHosts = stopped
		server.SetNodes(node)
		clock.pass(failurePause)

		_, err := clock.vhost(t, b, Parts{}, 0)
		if len(stopped) == 0 && err != nil {
			t.Errorf("%s: %v", step, err)
		}
		if len(stopped) > 0 && (err == nil || !strings.Contains(err.Error(), "stopped on node rabbit@a")) {
			t.Errorf("%s: got the error %v", step, err)
		}
	}

	read("a first listing", "/")
	read("the vhost has started")

	before := reads(server, "/api/vhosts")
	clock.pass(2 * poll)
	read("no change")
	if after := reads(server, "/api/vhosts"); before == 0 || after != before {
		t.Errorf("an unchanged listing raised the reads of the vhosts from %d to %d", before, after)
	}

	if err := b.DeleteQueue(t.Context(), "/", "orders"); err != nil {
		t.Fatal(err)
	}
	read("a queue is missing", "/")
	read("it is still missing", "/")
	read("it was deleted")
}
