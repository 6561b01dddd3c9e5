package migration

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Each remedy names the place of the limit. The case after it is the state that the remedy leads to.
func TestTheRemedyForADeliveryLimit(t *testing.T) {
	limit := func(n int64) map[string]any { return map[string]any{"delivery-limit": n} }
	for _, c := range []struct {
		name, version               string
		policy, operator, arguments map[string]any
		unreported                  bool
		remedy                      string
	}{
		{name: "none on 3.13", version: "3.13.7"},
		{name: "policy on 3.13", version: "3.13.7", policy: limit(1), remedy: "set delivery-limit to 1000000000 in policy own on the source"},
		{name: "lifted on 3.13", version: "3.13.7", policy: limit(1_000_000_000)},
		{name: "both policies", version: "4.1.3", policy: limit(1), operator: limit(5), remedy: "-1 in policy own and operator policy hard on the source"},
		{name: "one lifted", version: "4.1.3", policy: limit(1), operator: limit(-1), remedy: "-1 in policy own on the source"},
		{name: "both lifted", version: "4.1.3", policy: limit(-1), operator: limit(-1)},
		{name: "default", version: "4.1.3", remedy: "give it a policy with delivery-limit -1 on the source"},
		{name: "default beside a policy", version: "4.1.3", policy: map[string]any{"max-length": int64(5)},
			remedy: "with the keys of policy own and a priority above 3"},
		{name: "default lifted", version: "4.1.3", policy: limit(-1)},
		{name: "argument", version: "4.1.3", policy: limit(-1), arguments: map[string]any{"x-delivery-limit": int64(3)},
			remedy: "no policy can lift its argument x-delivery-limit"},
		{name: "unlimited by argument", version: "4.1.3", arguments: map[string]any{"x-delivery-limit": int64(-1)}},
		{name: "unreported", version: "3.13.7", unreported: true, remedy: "which may set one"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := aboutToBegin(t, "scans")
			in.Source.Capabilities = capabilities(t, c.version)
			if c.policy != nil {
				in.Source.Policies = []broker.Policy{{Name: "own", Pattern: "scans", ApplyTo: broker.ApplyToQueues, Priority: 3, Definition: c.policy}}
			}
			if c.operator != nil {
				in.Source.OperatorPolicies = []broker.Policy{{Name: "hard", Pattern: "scans", ApplyTo: broker.ApplyToQueues, Definition: c.operator}}
			}

			queue := &in.Source.Queues[0]
			queue.Type = broker.Quorum
			queue.Arguments = c.arguments
			if !c.unreported {
				queue.EffectiveDefinition = broker.MergeOperator(c.policy, c.operator)
			}

			decision, err := Next(in)
			if err != nil {
				t.Fatal(err)
			}
			blocked := len(decision.Blocked) > 0
			if blocked != (c.remedy != "") || (blocked && !strings.HasSuffix(decision.Blocked[0].Why, c.remedy)) {
				t.Errorf("blocked: %q, want the remedy %q", decision.Blocked, c.remedy)
			}
		})
	}
}
