//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/test/brokers"
)

// takesLong leaves a test to make faults-nodes, where it runs beside the others.
func takesLong(t *testing.T) {
	t.Helper()
	if !*long {
		t.Skip("takes minutes: make faults-nodes")
	}
	t.Parallel()
}

// nodesForFaults are three for a test that takes long.
func nodesForFaults(t *testing.T, version string) []*brokers.Broker {
	t.Helper()
	takesLong(t)
	return threeNodes(t, version)
}

// A node of 3.10 hears neither of the others, and Erlang would give up its queue's mirror first. It confirms nothing that it alone has, pauses, and serves again with them.
func TestANodeThatIsCutOffConfirmsNothing(t *testing.T) {
	nodes := nodesForFaults(t, "3.10.8")
	leader, mirror, third := nodes[0], nodes[1], nodes[2]
	_, err := leader.Run("rabbitmqctl", "set_policy", "two", "", fmt.Sprintf(`{"ha-mode":"nodes","ha-params":["%s@localhost","%s@localhost"]}`, leader.Name, mirror.Name))
	must(t, err)
	channel := dial(t, leader.AMQP, "/")
	must(t, channel.Confirm(false))
	_, err = channel.QueueDeclare("mirrored", true, false, false, false, nil)
	must(t, err)
	watched(t, leader)

	must(t, mirror.Pause())
	confirmation, err := channel.PublishWithDeferredConfirm("", "mirrored", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent})
	must(t, err)
	time.Sleep(15 * time.Second) // part of the fault: so far apart Erlang may give up two connections that were cut together
	must(t, third.Pause())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if confirmed, err := confirmation.WaitContext(ctx); confirmed || err != nil {
		t.Fatalf("confirmed: %t, %v; want the connection to end", confirmed, err)
	}
	logs(t, leader, "Cluster minority/secondary status detected")
	within(t, 3*time.Minute, func() (bool, string) {
		return evaluate(t, leader, "mnesia:system_info(is_running).") == "no", "it has not paused"
	})

	must(t, mirror.Resume())
	must(t, third.Resume())
	sees(t, third, "{2,3}")
	_, err = leader.Run("rabbitmqctl", "await_startup")
	must(t, err)
	more(t, "mirrored", publish(t, leader, "mirrored"))
}

// A node that hears one of the others serves. One that hears neither sends its clients away, and takes none until one is back.
func TestANodeThatIsCutOffKeepsNoClients(t *testing.T) {
	takesLong(t)
	for _, version := range append(between(), "4.3.6") {
		t.Run(version, func(t *testing.T) { keepsNoClients(t, nodesForFaults(t, version)) })
	}
}

func keepsNoClients(t *testing.T, nodes []*brokers.Broker) {
	channel := dial(t, nodes[0].AMQP, "/")
	connects := func() (bool, string) {
		connection, err := amqp.Dial(nodes[0].AMQP)
		return err == nil && connection.Close() == nil, fmt.Sprint(err)
	}
	watched(t, nodes[0])

	must(t, nodes[1].Pause())
	time.Sleep(40 * time.Second) // nothing is to happen, for longer than the 30 seconds of silence after which a node acts
	if channel.IsClosed() {
		t.Fatal("a node in a majority has sent its client away")
	}
	must(t, nodes[2].Pause())
	within(t, time.Minute, func() (bool, string) { return channel.IsClosed(), "the client is still there" })
	logs(t, nodes[0], "the node is in a minority, and serves nobody")
	time.Sleep(15 * time.Second) // nothing is to happen, for longer than the two looks after which a node lets clients in again
	if connected, _ := connects(); connected {
		t.Error("a node in a minority has taken a client")
	}
	must(t, nodes[2].Resume())
	within(t, 2*time.Minute, connects)
	must(t, nodes[1].Resume())
}

// The network came back before a node of 3.10 had found itself in a minority, so it runs on beside the others. It ends, they do not, and it joins them when it starts again.
func TestANodeThatMissedItsPauseEnds(t *testing.T) {
	nodes := nodesForFaults(t, "3.10.8")
	apart := nodes[2]
	for _, node := range nodes { // who is told that another one still sees the node would part from that one too
		evaluate(t, node, "sys:suspend(rabbit_node_monitor).")
	}
	evaluate(t, apart, `[erlang:set_cookie(N, apart) || N <- nodes()], [erlang:disconnect_node(N) || N <- nodes()].`)
	for _, node := range nodes {
		evaluate(t, node, "sys:resume(rabbit_node_monitor).")
	}
	sees(t, apart, "{0,1}")
	evaluate(t, apart, `[begin erlang:set_cookie(N, erlang:get_cookie()), net_kernel:connect_node(N) end || N <- mnesia:system_info(db_nodes) -- [node()]].`)
	sees(t, apart, "{2,1}")
	for _, node := range nodes {
		watched(t, node)
	}
	logs(t, apart, "runs in a minority and has not paused")
	must(t, apart.Kill())
	must(t, apart.Restart())
	for _, node := range nodes {
		sees(t, node, "{2,3}")
	}
}

// watched has a node handle partitions as in Warren's pods.
func watched(t *testing.T, node *brokers.Broker) {
	t.Helper()
	evaluate(t, node, "group_leader(whereis(init), self()), application:set_env(rabbit, cluster_partition_handling, pause_minority), "+nodeops.Watch(10*time.Second))
}

// sees waits until a node has so many connections, and knows so many nodes to run.
func sees(t *testing.T, node *brokers.Broker, want string) {
	t.Helper()
	within(t, time.Minute, func() (bool, string) {
		got := evaluate(t, node, "{length(nodes()), length(mnesia:system_info(running_db_nodes))}.")
		return got == want, fmt.Sprintf("%s: connections and nodes that run are %s, want %s", node.Name, got, want)
	})
}

// logs waits until a node has logged a text.
func logs(t *testing.T, node *brokers.Broker, text string) {
	t.Helper()
	within(t, time.Minute, func() (bool, string) { return logged(node, text) })
}

func logged(node *brokers.Broker, text string) (bool, string) {
	log, err := os.ReadFile(filepath.Join(node.Dir, "log"))
	return strings.Contains(string(log), text), fmt.Sprintf("%s has not logged %q: %v", node.Name, text, err)
}
