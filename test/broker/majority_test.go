//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/test/brokers"
)

// With Mnesia, the node that stopped last has all it needs to start, and RabbitMQ does not pause it. It waits for a second node.
func TestTheNodeThatStoppedLastDoesNotStartAlone(t *testing.T) {
	takesLong(t)
	for _, version := range []string{"3.10.8", "4.1.3"} {
		t.Run(version, func(t *testing.T) {
			nodes := threeNodes(t, version)
			last, second := nodes[0], nodes[1]
			watchFromItsStart(t, last)
			for _, node := range []*brokers.Broker{nodes[2], second, last} {
				_, err := node.Run("rabbitmqctl", "-q", "stop_app")
				must(t, err)
			}
			must(t, nodes[2].Kill())
			must(t, second.Kill())

			started := make(chan error, 1)
			go func() { started <- restartAsKubelet(last) }()
			logs(t, last, "Waiting for connections to a majority")
			select {
			case err := <-started:
				t.Fatalf("the node has started alone: %v", err)
			case <-time.After(20 * time.Second): // nothing is to happen, for longer than a start takes
			}

			must(t, restartAsKubelet(second))
			must(t, <-started)
			sees(t, last, "{1,2}")
		})
	}
}

// A node that loses the others while it boots does not pause. Here RabbitMQ is told to pause only after they have gone.
func TestAMnesiaNodeThatFindsItselfAloneKeepsNoClients(t *testing.T) {
	nodes := nodesForFaults(t, "3.10.8")
	connects := func() bool {
		connection, err := amqp.Dial(nodes[0].AMQP)
		return err == nil && connection.Close() == nil
	}
	must(t, nodes[1].Kill())
	must(t, nodes[2].Kill())
	sees(t, nodes[0], "{0,1}")

	watched(t, nodes[0])
	within(t, time.Minute, func() (bool, string) { return !connects(), "a node in a minority takes clients" })

	must(t, nodes[1].Restart())
	within(t, time.Minute, func() (bool, string) { return connects(), "a node in a majority takes no clients" })
}

// RabbitMQ 3.10 can deadlock if a second process asks for a feature flag while it boots (rabbitmq-server pull request 8112).
func TestTheWatchdogAsksForNoFeatureFlagBeforeTheNodeIsReady(t *testing.T) {
	node, err := brokers.Start("3.10.8", fmt.Sprint("not-ready-", os.Getpid()))
	t.Cleanup(func() { _ = node.Stop() })
	must(t, err)
	_, err = node.Run("rabbitmqctl", "-q", "stop_app")
	must(t, err)

	const question = "{rabbit_feature_flags, is_enabled, 2}"
	evaluate(t, node, "1 = erlang:trace_pattern("+question+", true, [call_count]), "+nodeops.Watch(100*time.Millisecond))
	if got := evaluate(t, node, "timer:sleep(1000), erlang:trace_info("+question+", call_count)."); got != "{call_count,0}" {
		t.Errorf("the watchdog has asked: %s", got)
	}
}

// watchFromItsStart has a node start as in Warren's pods from now on.
func watchFromItsStart(t *testing.T, node *brokers.Broker) {
	t.Helper()
	_, err := node.Run("sh", "-ec", desired.Watches(10*time.Second))
	must(t, err)
	must(t, os.WriteFile(filepath.Join(node.Dir, "etc", "rabbitmq-env.conf"), []byte("SERVER_START_ARGS="+desired.WatchFlag+"\n"), 0o644))
	must(t, os.WriteFile(filepath.Join(node.Dir, "etc", "conf.d", "20-pause.conf"), []byte("cluster_partition_handling = pause_minority\n"), 0o644))
}

// restartAsKubelet starts a node once more if the watchdog has ended its boot. Erlang's global name registry can deadlock when members
// boot at the same time.
func restartAsKubelet(node *brokers.Broker) error {
	err := node.Restart()
	if deadlocked, _ := logged(node, "waits in vain for the names of other nodes"); err != nil && deadlocked {
		return node.Restart()
	}
	return err
}
