//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// TestANodeOf310StallsConfirms shows Capabilities.MirrorsStallConfirms on a cluster that Warren does not manage. A channel that always
// publishes to one mirrored queue gets every confirm. One that alternates between one queue and several does not.
func TestANodeOf310StallsConfirms(t *testing.T) {
	nodes := nodesForFaults(t, "3.10.8")
	_, err := nodes[0].Run("rabbitmqctl", "set_policy", "all", "", `{"ha-mode":"all"}`)
	must(t, err)
	setup := dial(t, nodes[0].AMQP, "/")
	for i := range 3 {
		name := fmt.Sprint("queue-", i)
		_, err := setup.QueueDeclare(name, true, false, false, false, nil)
		must(t, err)
		must(t, setup.QueueBind(name, name, "amq.direct", false, nil))
		must(t, setup.QueueBind(name, "all", "amq.direct", false, nil))
	}
	unconfirmed := func(keys ...string) (n int) {
		channel := dial(t, nodes[0].AMQP, "/")
		must(t, channel.Confirm(false))
		var confirms []*amqp.DeferredConfirmation
		for i := range 2000 {
			confirm, err := channel.PublishWithDeferredConfirm("amq.direct", keys[i%len(keys)], false, false, amqp.Publishing{DeliveryMode: amqp.Persistent})
			must(t, err)
			confirms = append(confirms, confirm)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		for _, confirm := range confirms {
			if _, _ = confirm.WaitContext(ctx); !confirm.Acked() {
				n++
			}
		}
		t.Logf("routing keys %v: %d of %d messages are not confirmed", keys, n, len(confirms))
		return n
	}
	if unconfirmed("queue-0") > 0 || unconfirmed("all") > 0 {
		t.Error("a channel with one routing key did not get every confirm")
	}
	if unconfirmed("all", "queue-0") == 0 {
		t.Error("a channel that alternates got every confirm, so the warning for this version may be wrong")
	}
}
