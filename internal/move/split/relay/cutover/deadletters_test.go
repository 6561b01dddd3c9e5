package cutover_test

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAClassWaitsForItsDeadLetterQueue(t *testing.T) {
	w := relaytest.New(t, false)
	createDeadLetterQueue := func(key string) {
		made := map[string]any{ownership.MadeFor: "n/p"}
		w.DeclareExchange(key, broker.Exchange{VHost: "/", Name: "dlx", Type: "fanout", Durable: true, Arguments: made})
		w.Declare(key, "dead").Arguments = made
		w.Bind(key, "dlx", "dead", "")
	}
	createDeadLetterQueue(relay.Source)
	w.On("a").Policies = append(w.On("a").Policies, broker.Policy{VHost: "/", Name: "p", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"dead-letter-exchange": "dlx"}})

	w.Move(0)
	w.Settle()
	w.Reports("a dead-letter queue for")
	if class := w.Split.Status.Classes[0]; class.Home != v1alpha1.HomeSource {
		t.Fatalf("the class has moved: %+v", class)
	}

	createDeadLetterQueue("a")
	w.Reach(v1alpha1.CutoverDraining)
}
