//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

// The only member of a quorum queue with a backlog is to leave right after another one was added, which has yet to copy the messages.
func TestANodeKeepsItsMemberUntilTheNextOneHasTheMessages(t *testing.T) {
	takesLong(t)
	const backlog = 3000
	for _, line := range append([]string{"3.10.8", "4.3.6"}, between()...) {
		t.Run(line, func(t *testing.T) {
			nodes := nodesForFaults(t, line)
			stays, leaves := nodes[0].Name+"@localhost", nodes[1].Name+"@localhost"
			channel := dial(t, nodes[1].AMQP, "/")
			_, err := channel.QueueDeclare("alone", true, false, false, false,
				amqp.Table{"x-queue-type": "quorum", "x-quorum-initial-group-size": 1, "x-queue-leader-locator": "client-local"})
			must(t, err)
			must(t, channel.Confirm(false))
			var last *amqp.DeferredConfirmation
			for range backlog {
				last, err = channel.PublishWithDeferredConfirm("", "alone", false, false, amqp.Publishing{Body: make([]byte, 16<<10)})
				must(t, err)
			}
			if !last.Wait() {
				t.Fatal("the backlog was rejected")
			}

			move := desired.MoveMembers(stays, []desired.Replica{{VHost: "/", Queue: "alone", Node: stays, Add: true}, {VHost: "/", Queue: "alone", Node: leaves}})
			within(t, 2*time.Minute, func() (bool, string) {
				err := run(nodes[0], move)
				return err == nil, fmt.Sprint(err)
			})
			must(t, run(nodes[0], move)) // a repeated Job finds the member gone
			must(t, nodes[1].Kill())
			within(t, 30*time.Second, func() (bool, string) {
				q, err := dial(t, nodes[0].AMQP, "/").QueueDeclarePassive("alone", true, false, false, false, nil)
				return q.Messages == backlog, fmt.Sprintf("the queue has %d of %d messages: %v", q.Messages, backlog, err)
			})
			more(t, "alone", publish(t, nodes[0], "alone"))
		})
	}
}
