//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/test/brokers"
)

// RabbitMQ would start a node with an empty disk alone if no peer answers. The node waits for the others instead,
// and its classic queue keeps its binding.
func TestANodeWithAnEmptyDiskWaitsForItsCluster(t *testing.T) {
	takesLong(t)
	for _, series := range append([]string{"3.10.8", "4.3.6"}, between()...) {
		t.Run(series, func(t *testing.T) {
			nodes := threeNodes(t, series)
			emptied, others := nodes[0], nodes[1:]
			channel := dial(t, emptied.AMQP, "/")
			_, err := channel.QueueDeclare("only", true, false, false, false, nil)
			must(t, err)
			must(t, channel.QueueBind("only", "key", "amq.topic", false, nil))
			watchFromItsStart(t, emptied)
			listMembers(t, emptied, nodes)

			loseData(t, emptied)
			for _, node := range others {
				must(t, node.Pause())
			}
			started := make(chan error, 1)
			go func() { started <- emptied.Restart() }()
			logs(t, emptied, "Waiting for a running member")
			select {
			case err := <-started:
				t.Fatalf("the node has started alone: %v", err)
			case <-time.After(15 * time.Second): // nothing is to happen, for longer than a start takes
			}

			for _, node := range others {
				must(t, node.Resume())
			}
			must(t, <-started)
			if got := evaluate(t, emptied, "length(rabbit_nodes:all_running())."); got != "3" {
				t.Fatalf("the node is in a cluster of %s running nodes", got)
			}

			channel = dial(t, others[0].AMQP, "/")
			must(t, channel.Publish("amq.topic", "key", false, false, amqp.Publishing{}))
			within(t, time.Minute, func() (bool, string) {
				queue, err := channel.QueueDeclarePassive("only", true, false, false, false, nil)
				must(t, err)
				return queue.Messages == 1, "the classic queue has no message"
			})
		})
	}
}

// listMembers writes the file that the operator maintains for starting nodes.
func listMembers(t *testing.T, reader *brokers.Broker, members []*brokers.Broker) {
	t.Helper()
	var lines strings.Builder
	for i, member := range members {
		fmt.Fprintf(&lines, "cluster_formation.classic_config.nodes.%d = %s@localhost\n", i, member.Name)
	}
	must(t, os.WriteFile(filepath.Join(reader.Dir, "etc", "conf.d", "05-cluster-size.conf"), []byte(lines.String()), 0o644))
}

func loseData(t *testing.T, node *brokers.Broker) {
	t.Helper()
	must(t, node.Kill())
	must(t, os.RemoveAll(filepath.Join(node.Dir, "data", "mnesia")))
}
