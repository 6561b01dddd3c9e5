package policy

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAKeyAgainstAnArgumentIsNamedFirst(t *testing.T) {
	ten := func(name string) func(*broker.Queue) { return argument(name, int64(10)) }
	const retry = `{"delayed-retry-type": "failed", "delayed-retry-min": 5, "delayed-retry-max": 5}`

	for _, c := range []struct {
		key       string
		spec      edit
		queueType broker.QueueType
		declared  func(*broker.Queue)
		ongoing   bool
	}{
		{keyRoutingKey, definition(`{"dead-letter-exchange": "dlx", "dead-letter-routing-key": "k"}`), broker.Classic, ownExchange, true},
		{keyMessageTTL, definition(`{"dead-letter-exchange": "dlx", "message-ttl": 5}`), broker.Classic, ten("x-message-ttl"), false},
		{keyMessageTTL, definition(`{"dead-letter-exchange": "dlx", "message-ttl": 5}`), broker.Classic, ownExchange, false},
		{keyDeliveryLimit, definition(`{"delivery-limit": 5}`), broker.Quorum, ten("x-delivery-limit"), false},
		{keyDeliveryLimit, definition(`{"delivery-limit": 5}`), broker.Quorum, argument("x-delivery-limit", int64(-1)), false},
		{keyOverflow, definition(`{"overflow": "drop-head"}`), broker.Quorum, argument("x-overflow", rejectPublish), true},
		{keyOverflow, definition(`{"overflow": "reject-publish-dlx"}`), broker.Classic, keepsNewest, false},
		{keyOverflow, definition(`{"dead-letter-exchange": "dlx", "dead-letter-strategy": "at-least-once"}`), broker.Quorum, keepsNewest, false},
		{keyOverflow, hardLength, broker.Classic, ten("x-max-length-bytes"), false},
		{"consumer-timeout", definition(`{"consumer-timeout": 5}`), broker.Quorum, ten("x-consumer-timeout"), false},
		{"delayed-retry-min", definition(retry), broker.Quorum, ten("x-delayed-retry-min"), false},
		{"delayed-retry-max", definition(retry), broker.Quorum, ten("x-delayed-retry-max"), false},
		{"delayed-retry-type", definition(retry), broker.Quorum, argument("x-delayed-retry-type", "all"), false},
	} {
		t.Run(c.key, func(t *testing.T) {
			p := queuePolicy(v1alpha1.ReplicationNone, c.spec)
			accepted := queuePolicy(v1alpha1.ReplicationNone, c.spec, accept("loss"))
			v := vhostOf(t, "4.3.6", held("orders.own", c.queueType, 0, c.declared), held("orders.plain", c.queueType, 0))

			if _, message := reasons(dangersOf(t, p, v)); !strings.HasPrefix(message, c.key) || !strings.Contains(message, "1 queue (orders.own)") {
				t.Errorf("refusals: %q", message)
			}
			if refusals := dangersOf(t, accepted, v).Refusals; len(refusals) > 0 {
				t.Errorf("refused despite consent: %v", refusals)
			}

			// A queue that is declared later has the key before Warren sees it.
			reconcile(t, p, &v)
			later := dangersOf(t, p, v)
			if len(later.Refusals) > 0 || !strings.HasPrefix(strings.Join(later.Warnings, "\n"), c.key) || (later.Ongoing != nil) != c.ongoing {
				t.Errorf("once the queue has the key: %+v", later)
			}
		})
	}
}

func TestAnUnreportedPolicyIsNotTakenForNone(t *testing.T) {
	v := vhostOf(t, "4.1", held("orders.1", broker.Quorum, 0, func(q *broker.Queue) { q.OperatorPolicy = nil }))
	v.OperatorPolicies = []broker.Policy{{Name: "theirs", Pattern: ".", Definition: map[string]any{keyOverflow: dropHead}}}

	if _, message := reasons(dangersOf(t, queuePolicy(v1alpha1.ReplicationNone, lengthLimit), v)); !strings.Contains(message, "drop the oldest") {
		t.Errorf("refusals: %q", message)
	}
}

func TestAnOverflowAloneNeedsTheLengthsOfLimitedQueues(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationNone, limits(v1alpha1.QueueLimits{Overflow: v1alpha1.DropHead}))
	v := vhostOf(t, "4.3", held("orders.1", broker.Quorum, 0, keepsNewest))
	if needs := NeedsToWrite(p, renderIn(t, p, &v), &v); !needs.Counts || !needs.Bytes {
		t.Errorf("the write would wait forever for lengths that are not read: %+v", needs)
	}
}
