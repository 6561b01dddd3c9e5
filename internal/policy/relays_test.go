package policy_test

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const nameOfSplit = "warren-0123456789ab-0123456789abcdef-relay"

func TestADeadLetterQueueOfASplitIsNotDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		policy   string
		bindings []broker.Binding
		kept     bool
	}{
		"outside a split": {},
		"a relay":         {policy: nameOfSplit, kept: true},
		"a home":          {bindings: []broker.Binding{{Source: nameOfSplit, Destination: "dead"}}, kept: true},
	} {
		made := map[string]any{policy.MadeFor: "n/p"}
		vhost := topology.Vhost{
			Queues:    []broker.Queue{{Name: "dead", Arguments: made, Policy: &c.policy, Messages: new(int64(0))}},
			Exchanges: []broker.Exchange{{Name: "dlx.to.dead", Type: "fanout", Arguments: made}},
			Bindings:  c.bindings,
		}

		got := policy.DepartDeadLetters(v1alpha1.OwnedDeadLetter{Exchange: "dlx", Queue: "dead"}, vhost, false, false)
		if (len(got.Actions) == 0) != c.kept {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestAPolicyDoesNotReachRelays(t *testing.T) {
	for reported, want := range map[string]bool{"": true, nameOfSplit: false} {
		vhost := &topology.Vhost{Queues: []broker.Queue{{Name: "q", Policy: &reported}}}
		if got := policy.ReachesQueues(broker.Policy{Name: "p", Pattern: "q"}, vhost); got != want {
			t.Errorf("it reaches a queue with the policy %q: %t", reported, got)
		}
	}
}
