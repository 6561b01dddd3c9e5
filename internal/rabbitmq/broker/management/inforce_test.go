package management

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestPoliciesFromStatistics(t *testing.T) {
	const limited = `"effective_policy_definition":{"max-length":5}`
	limit := map[string]any{"max-length": int64(5)}

	for _, c := range []struct {
		name, policy, statistics string
		operator                 *string
		definition               map[string]any
	}{
		{"null names", "", `{"policy":null,"operator_policy":null,"effective_policy_definition":{}}`, new(""), map[string]any{}},
		{"omitted names", "", `{"effective_policy_definition":{}}`, new(""), map[string]any{}},
		{"only an operator policy", "", `{"operator_policy":"cap",` + limited + `}`, new("cap"), limit},
		{"only a policy", "own", `{"policy":"own",` + limited + `}`, new(""), limit},
		{"no statistics yet", "", `{}`, nil, nil},
		{"statistics from before the policy", "own", `{"effective_policy_definition":{}}`, nil, nil},
		{"statistics of a deleted policy", "", `{"policy":"own",` + limited + `}`, nil, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			var reply queueReply
			if err := json.Unmarshal([]byte(c.statistics), &reply); err != nil {
				t.Fatal(err)
			}

			got := broker.Queue{Policy: &c.policy}
			explainByStatistics(&got, reply)

			want := broker.Queue{Policy: &c.policy, OperatorPolicy: c.operator, EffectiveDefinition: c.definition}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("got the operator policy %v and the definition %#v", got.OperatorPolicy, got.EffectiveDefinition)
			}
		})
	}
}

func TestThePolicyIsUnknownWhileTheLeaderIsDown(t *testing.T) {
	for _, c := range []struct {
		queue broker.Queue
		known bool
	}{
		{broker.Queue{State: "running", Node: "a"}, true},
		{broker.Queue{State: "down", Node: "a"}, false},
		{broker.Queue{State: "minority", Node: "a", Online: []string{"a"}}, true},
		{broker.Queue{State: "minority", Node: "a", Online: []string{"b"}}, false},
	} {
		nameFromSilence(&c.queue)

		if known := c.queue.Policy != nil; known != c.known {
			t.Errorf("state %s with %v online: the policy is known: %t", c.queue.State, c.queue.Online, known)
		}
	}
}
