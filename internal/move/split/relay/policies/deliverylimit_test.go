package policies_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestNoQueueGainsADeliveryLimitByMoving(t *testing.T) {
	const lifted = "map[delivery-limit:-1] on a"
	newQueue := func(w *relaytest.World) {
		w.Declare(relay.Source, "a.new")
		w.Move(0)
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "the default is lifted", Want: lifted, Do: (*relaytest.World).Step},
		{Name: "a limit of its own stays", Not: lifted, Do: func(w *relaytest.World) {
			w.On("a").Policies = append(w.On("a").Policies, broker.Policy{Name: "mine", Pattern: "new", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"delivery-limit": int64(5)}})
		}},
		{Name: "a classic queue has none", Not: lifted, Do: func(w *relaytest.World) { w.Declare("a", "a.new") }},
		{Name: "another operator policy applies", Want: "in operator policy mine on a", Not: lifted, Do: func(w *relaytest.World) {
			w.On("a").OperatorPolicies = append(w.On("a").OperatorPolicies, broker.Policy{Name: "mine", Pattern: "new",
				ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"max-length": int64(5)}})
		}},
		{Name: "operator policies are locked", Want: "a fix: queue a.new would drop a message after 20 deliveries", Not: lifted, Do: func(w *relaytest.World) {
			w.On("a").Capabilities.OperatorPoliciesLocked = true
		}},
	}, newQueue)
}

func TestAPolicyIsDeletedOnlyAfterItsSuccessorExists(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "the first reconcile", Want: "PutOperatorPolicy", Not: "DeleteOperatorPolicy", Do: func(*relaytest.World) {}},
		{Name: "the second", Want: "DeleteOperatorPolicy", Do: (*relaytest.World).Step},
	}, func(w *relaytest.World) { w.Declare(relay.Source, "a.new") })
}
