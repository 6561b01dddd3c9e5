//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/test/brokers"
)

// With Mnesia, the nodes wait for the one that may have stopped last, and if its disk is empty, it waits for them.
// The manual's remedy ends that, and a quorum queue keeps its message. On 4.1, the booting nodes also query the waiting one.
func TestAForcedBootEndsTheWaitForALostDisk(t *testing.T) {
	takesLong(t)
	for _, series := range []string{"3.10.8", "4.1.3"} {
		t.Run(series, func(t *testing.T) {
			nodes := threeNodes(t, series)
			emptied, forced, other := nodes[0], nodes[1], nodes[2]
			publishToQuorumQueue(t, forced, "kept")
			for _, node := range nodes {
				watchFromItsStart(t, node)
				listMembers(t, node, nodes)
				// RabbitMQ writes the names of new queue members to disk only after half a second.
				evaluate(t, node, "[dets:sync(Table) || Table <- dets:all()].")
			}

			// As in a power cut, no node sees another stop.
			for _, node := range nodes {
				must(t, node.Pause())
			}
			loseData(t, emptied)
			must(t, forced.Kill())
			must(t, other.Kill())

			started, interrupted := make(chan error, 2), make(chan error, 1)
			go func() { started <- restartAsKubelet(emptied) }()
			go func() { started <- restartAsKubelet(other) }()
			go func() { interrupted <- forced.Restart() }()
			within(t, 2*time.Minute, func() (bool, string) { return logged(forced, "timeout_waiting_for_tables") })

			_, err := forced.Run("rabbitmqctl", "force_boot")
			must(t, err)
			// Kill would wait for the start to end. The command fails, because the node exits without an answer.
			_, _ = forced.Run("rabbitmqctl", "eval", "erlang:halt().")
			<-interrupted
			must(t, restartAsKubelet(forced))
			must(t, <-started)
			must(t, <-started)

			if got := evaluate(t, emptied, "length(rabbit_nodes:all_running())."); got != "3" {
				t.Fatalf("the node is in a cluster of %s running nodes", got)
			}
			if _, found, err := dial(t, other.AMQP, "/").Get("kept", true); !found {
				t.Errorf("the message is missing: %v", err)
			}
		})
	}
}

func publishToQuorumQueue(t *testing.T, node *brokers.Broker, queue string) {
	t.Helper()
	channel := dial(t, node.AMQP, "/")
	_, err := channel.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
	must(t, err)
	must(t, channel.Confirm(false))
	confirmation, err := channel.PublishWithDeferredConfirm("", queue, true, false, amqp.Publishing{DeliveryMode: amqp.Persistent})
	must(t, err)
	if !confirmation.Wait() {
		t.Fatal("the broker has rejected the message")
	}
}
