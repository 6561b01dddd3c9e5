package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func TestWhatALeavingPolicyUncovers(t *testing.T) {
	const mine = "orders"
	refusing := map[string]any{"max-length": int64(100), "overflow": "reject-publish"}
	dropping := map[string]any{"max-length": int64(100)}
	other := func(name, pattern string, priority int, definition map[string]any) broker.Policy {
		return broker.Policy{Name: name, Pattern: pattern, Priority: priority, ApplyTo: broker.ApplyToQueues, Definition: definition}
	}
	queue := func(kind broker.QueueType, messages int64) broker.Queue {
		name := mine
		return broker.Queue{Name: "orders.1", Type: kind, Policy: &name, Messages: &messages, EffectiveDefinition: map[string]any{"queue-version": int64(2)}}
	}
	silent := queue(broker.Classic, 0)
	silent.Policy, silent.Messages, silent.EffectiveDefinition = nil, nil, nil
	narrower := other(mine, "^payments", 10, nil)
	same := other(mine, "^orders", 10, nil)
	expiring := func(more map[string]any) map[string]any {
		return broker.MergeOperator(map[string]any{"message-ttl": int64(60000)}, more)
	}
	kept := queue(broker.Classic, 500)
	kept.EffectiveDefinition = expiring(map[string]any{"dead-letter-exchange": "dlx"})
	shorter := queue(broker.Classic, 500)
	shorter.Arguments = map[string]any{"x-message-ttl": int64(5), "x-expires": int64(5)}
	unexpired := queue(broker.Stream, 500)
	for _, c := range []struct {
		name     string
		queue    broker.Queue
		next     *broker.Policy
		policies []broker.Policy
		want     string
	}{
		{"messages that expire", queue(broker.Quorum, 500), nil, []broker.Policy{other("below", ".*", 0, expiring(nil))}, "message-ttl of below drops"},
		{"no message is there to expire", queue(broker.Quorum, 0), nil, []broker.Policy{other("below", ".*", 0, expiring(nil))}, ""},
		{"messages that expire into another queue", queue(broker.Classic, 500), nil, []broker.Policy{other("below", ".*", 0, expiring(map[string]any{"dead-letter-exchange": "dlx"}))}, ""},
		{"they did, and are dropped now", kept, nil, []broker.Policy{other("below", ".*", 0, expiring(nil))}, "message-ttl of below drops"},
		{"messages and queue expire sooner anyway", shorter, nil, []broker.Policy{other("below", ".*", 0, expiring(map[string]any{"expires": int64(9)}))}, ""},
		{"an empty queue that expires", queue(broker.Classic, 0), nil, []broker.Policy{other("below", ".*", 0, map[string]any{"expires": int64(60000)})}, "expires of below drops"},
		{"a stream that is cut", unexpired, nil, []broker.Policy{other("below", ".*", 0, map[string]any{"max-age": "1h"})}, "max-age of below drops"},
		{"nothing is below", queue(broker.Classic, 500), nil, nil, ""},
		{"a limit that refuses", queue(broker.Classic, 500), nil, []broker.Policy{other("below", ".*", 0, refusing)}, "max-length of below"},
		{"on a queue that holds nothing", queue(broker.Classic, 0), nil, []broker.Policy{other("below", ".*", 0, refusing)}, ""},
		{"a quorum queue takes limit and overflow at once", queue(broker.Quorum, 500), nil, []broker.Policy{other("below", ".*", 0, refusing)}, ""},
		{"a limit that drops", queue(broker.Quorum, 500), nil, []broker.Policy{other("below", ".*", 0, dropping)}, "max-length of below drops"},
		{"a limit that drops, above what there is", queue(broker.Classic, 100), nil, []broker.Policy{other("below", ".*", 0, dropping)}, ""},
		{"a limit for other queues", queue(broker.Classic, 500), nil, []broker.Policy{other("below", "^payments", 0, dropping)}, ""},
		{"only the broker knows for which", queue(broker.Classic, 500), nil, []broker.Policy{other("below", "(?<!x)1$", 0, dropping)}, "max-length of below drops"},
		{"the next one below counts", queue(broker.Classic, 500), nil, []broker.Policy{other("lowest", ".*", 0, dropping), other("below", ".*", 1, map[string]any{"queue-version": int64(2)})}, ""},
		{"of equal ones both count", queue(broker.Classic, 500), nil, []broker.Policy{other("a", ".*", 0, refusing), other("b", ".*", 0, dropping)}, "max-length of b drops"},
		{"another pattern in its place", queue(broker.Classic, 500), &narrower, []broker.Policy{other("below", ".*", 0, refusing)}, "max-length of below"},
		{"the same pattern in its place", queue(broker.Classic, 500), &same, []broker.Policy{other("below", ".*", 0, refusing)}, ""},
		{"what a queue has is not known", silent, nil, []broker.Policy{other("below", ".*", 0, refusing)}, "max-length of below"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := &topology.Vhost{Capabilities: capabilities(t, "4.3.6"), Queues: []broker.Queue{c.queue}, Policies: append(slices.Clone(c.policies), other(mine, "^orders", 10, map[string]any{"queue-version": int64(2)}))}
			got := ""
			found := Uncovers(v, Removal{Leaves: func(name string) bool { return name == mine }, Next: c.next})
			for _, u := range found {
				got += u.Key + " of " + strings.Trim(strings.TrimPrefix(u.By, "policy "), `"`)
				if u.Drops {
					got += " drops"
				}
			}
			if got != c.want {
				t.Errorf("uncovers %q, want %q", got, c.want)
			}
			refusal := LossByLeaving(&v1alpha1.QueuePolicy{}, found)
			if drops := strings.HasSuffix(c.want, "drops"); drops != (refusal != nil) {
				t.Errorf("refused with %v", refusal)
			}
			if accepted := LossByLeaving(&v1alpha1.QueuePolicy{Spec: v1alpha1.QueuePolicySpec{AcceptDataLoss: true}}, found); accepted != nil {
				t.Errorf("accepted, and refused with %v", fmt.Sprint(accepted))
			}
		})
	}
}
