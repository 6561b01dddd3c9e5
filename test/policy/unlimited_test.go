//go:build broker && (!suite || suite_policy_long)

package policy_test

import (
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// manyDeliveries is above the default delivery limit of RabbitMQ 4.
const manyDeliveries = 30

// deliveries publishes a message, and requeues it until it is gone or has had manyDeliveries.
func (a application) deliveries(queue string) int {
	a.t.Helper()
	a.publish(queue, 1)
	deliveries, err := a.channel.Consume(queue, queue, false, false, false, false, nil)
	must(a.t, err)
	defer func() { must(a.t, a.channel.Cancel(queue, false)) }()

	for n := range manyDeliveries {
		select {
		case delivery := <-deliveries:
			must(a.t, delivery.Reject(true))
		case <-time.After(5 * time.Second):
			return n
		}
	}
	return manyDeliveries
}

// testUnlimited applies policies for quorum queues without deadLetter. Only a queue without arguments differs from an untouched one.
func (m matrix) testUnlimited(t *testing.T) {
	s, app := m.scene(t, "unlimited")
	_, untouched := m.scene(t, "limited")
	own := map[string]amqp.Table{"limit": {"x-delivery-limit": 5}, "exchange": {"x-dead-letter-exchange": ownExchange}}
	declare := func(on application, prefix string) {
		on.declare(prefix+"plain", "quorum", nil)
		for name, arguments := range own {
			on.declare(prefix+name, "quorum", arguments)
		}
	}

	declare(untouched, "")
	want := map[string]int{"plain": manyDeliveries}
	for name := range own {
		want[name] = untouched.deliveries(name)
	}
	hasDefault := !strings.HasPrefix(m.version, "3.")
	if got := untouched.deliveries("plain"); (got < manyDeliveries) != hasDefault {
		t.Fatalf("an untouched queue delivers a message %d times", got)
	}

	// The broker has the first policy as an earlier release wrote it.
	must(t, m.cluster.api.PutPolicy(t.Context(), broker.Policy{
		VHost: s.vhost, Name: "mode", Pattern: `^mode\.`, ApplyTo: broker.ApplyToQuorumQueues, Priority: 10,
		Definition: map[string]any{"queue-leader-locator": "balanced", "target-group-size": 1},
	}))
	declare(app, "mode.early.")
	s.apply("mode", `^mode\.`, quorumMode)
	s.apply("typed", `^typed\.`, "applyTo: QuorumQueues\nlimits: {maxLength: 1000}")
	s.warren()
	s.settled("mode")
	s.settled("typed")

	declare(app, "mode.late.")
	declare(app, "typed.late.")
	s.settled("mode")
	s.settled("typed")

	for _, prefix := range []string{"mode.early.", "mode.late.", "typed.late."} {
		for name, deliveries := range want {
			if got := app.deliveries(prefix + name); got != deliveries {
				t.Errorf("%s delivers a message %d times, want %d", prefix+name, got, deliveries)
			}
		}
		if hasDefault {
			app.take(sinkOf(prefix+"exchange"), 1)
		}
	}
}
