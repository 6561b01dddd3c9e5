//go:build broker && (!suite || suite_test_broker)

package broker_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
)

// A classic queue of a forgotten node is back with its arguments and its binding, and gets the next message.
func TestTheQueuesOfAForgottenNodeAreDeclaredAgain(t *testing.T) {
	for _, version := range append([]string{"3.10.8", "4.3.6"}, between()...) {
		t.Run(version, func(t *testing.T) {
			nodes := threeNodes(t, version)
			arguments := amqp.Table{"x-max-length": 1000}
			onLostNode := dial(t, nodes[2].AMQP, "/")
			_, err := onLostNode.QueueDeclare("only", true, false, false, false, arguments)
			must(t, err)
			must(t, onLostNode.QueueBind("only", "key", "amq.topic", false, nil))
			name := strings.Trim(evaluate(t, nodes[2], "node()."), "'")
			_, err = nodes[2].Run("rabbitmqctl", "-q", "stop_app")
			must(t, err)

			evaluate(t, nodes[0], nodeops.Forget(name, true)+".")

			channel := dial(t, nodes[1].AMQP, "/")
			must(t, channel.Publish("amq.topic", "key", false, false, amqp.Publishing{}))
			within(t, time.Minute, func() (bool, string) {
				queue, err := channel.QueueDeclare("only", true, false, false, false, arguments)
				must(t, err)
				return queue.Messages == 1, "the queue has no message"
			})
		})
	}
}

// An application that keeps its delay queue alive by declaring it loses messages where quorum queues are the default type. That is why
// they are not Warren's default. A release series on which this test fails may get that default.
func TestADefaultOfQuorumQueuesDropsDelayedMessages(t *testing.T) {
	const sent, delay, lease = 100, 3 * time.Second, 5 * time.Second
	for i, version := range append([]string{"4.3.6"}, between()...) {
		node, err := brokers.Start(version, fmt.Sprintf("delays-%d-%d", i, os.Getpid()), "--plugins", "rabbitmq_management")
		t.Cleanup(func() { _ = node.Stop() })
		must(t, err)
		api, err := management.NewConnector(management.Options{}).Connect(node.Target())
		must(t, err)

		for _, kind := range []broker.QueueType{broker.Classic, broker.Quorum} {
			t.Run(version+"/"+string(kind), func(t *testing.T) {
				t.Parallel()
				vhost := string(kind)
				for _, command := range [][]string{{"add_vhost", vhost}, {"set_permissions", "-p", vhost, node.Username, ".*", ".*", ".*"}} {
					_, err := node.Run(append([]string{"rabbitmqctl"}, command...)...)
					must(t, err)
				}
				must(t, api.SetDefaultQueueType(t.Context(), vhost, kind))
				channel := dial(t, node.AMQP, vhost)
				must(t, channel.Confirm(false))
				_, err := channel.QueueDeclare("work", true, false, false, false, nil)
				must(t, err)

				confirmed := 0
				for range sent {
					_, err := channel.QueueDeclare("delay", true, false, false, false, amqp.Table{"x-message-ttl": delay.Milliseconds(),
						"x-expires": lease.Milliseconds(), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "work"})
					must(t, err)
					confirm, err := channel.PublishWithDeferredConfirm("", "delay", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent})
					must(t, err)
					if confirm.Wait() {
						confirmed++
					}
					time.Sleep(250 * time.Millisecond)
				}
				time.Sleep(delay + lease)

				arrived, err := brokers.Ready(channel, "work")
				must(t, err)
				t.Logf("%d of %d confirmed messages arrived", arrived, confirmed)
				if drops := arrived < confirmed; drops != (kind == broker.Quorum) {
					t.Errorf("the vhost drops messages: %t", drops)
				}
			})
		}
	}
}
