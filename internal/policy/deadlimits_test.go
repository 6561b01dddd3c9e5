package policy

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

var (
	atMostOnceRoute  = map[string]any{keyExchange: "dlx"}
	atLeastOnceRoute = map[string]any{keyExchange: "dlx", keyStrategy: atLeastOnce, keyOverflow: rejectPublish}
)

// deadLettersInto is a vhost in which a quorum queue with a definition dead-letters into another queue.
func deadLettersInto(t *testing.T, receiver broker.Queue, route map[string]any) topology.Vhost {
	v := vhostOf(t, "4.3.6", receiver, held("work", broker.Quorum, 0, under("work", route)))
	return withRouting(v, exchangeOf("dlx", "fanout"), bound("dlx", receiver.Name, ""))
}

func limitOfTen() *v1alpha1.QueuePolicy {
	return queuePolicy(v1alpha1.ReplicationNone, limits(v1alpha1.QueueLimits{MaxLength: new(int64(10))}))
}

func TestALimitOnAClassicDeadLetterQueueNeedsConsent(t *testing.T) {
	p, dead := limitOfTen(), held("orders.dead", broker.Classic, 0)
	if _, said := reasons(dangersOf(t, p, deadLettersInto(t, dead, atMostOnceRoute))); !strings.Contains(said, "drops the dead letters") {
		t.Errorf("the refusals are %q", said)
	}
	if _, said := reasons(dangersOf(t, p, deadLettersInto(t, dead, atLeastOnceRoute))); said != "" {
		t.Errorf("dead letters that wait for a confirm are refused with %q", said)
	}

	limited := held("orders.dead", broker.Classic, 0, under("orders", map[string]any{"max-length": int64(10), keyOverflow: rejectPublish}))
	if dangersOf(t, p, deadLettersInto(t, limited, atMostOnceRoute)).Ongoing == nil {
		t.Error("a queue that gets dead letters after its limit is not reported")
	}
}

func TestALimitThatDeadLettersExceedIsNotInEffect(t *testing.T) {
	p := limitOfTen()
	want, err := Render(p, capabilities(t, "4.3.6"))
	if err != nil {
		t.Fatal(err)
	}
	dead := held("orders.dead", broker.Quorum, 0, under(want.Policy.Name, want.Policy.Definition))

	for inForce, route := range []map[string]any{atMostOnceRoute, atLeastOnceRoute} {
		v := deadLettersInto(t, dead, route)
		if effect := EffectIn(p, want, &v); effect.InForce != inForce {
			t.Errorf("with %v, the effect is %+v", route, effect)
		}
	}
}

func TestQuorumQueuesDeadLetterAtLeastOnceByDefault(t *testing.T) {
	dead := deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx"})
	for name, c := range map[string]struct {
		policy *v1alpha1.QueuePolicy
		want   any
	}{
		"quorum queues": {queuePolicy(v1alpha1.ReplicationQuorum, dead), atLeastOnce},
		"any queues":    {queuePolicy(v1alpha1.ReplicationNone, dead), nil},
		"drop-head":     {queuePolicy(v1alpha1.ReplicationQuorum, dead, definition(`{"overflow": "drop-head"}`)), nil},
		"a raw limit":   {queuePolicy(v1alpha1.ReplicationQuorum, dead, definition(`{"max-length": 1}`)), nil},
		"at most once": {queuePolicy(v1alpha1.ReplicationQuorum, deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Strategy: v1alpha1.AtMostOnce})),
			"at-most-once"},
	} {
		want, err := Render(c.policy, capabilities(t, "4.3.6"))
		if err != nil || want.Policy.Definition[keyStrategy] != c.want {
			t.Errorf("%s: the definition is %v (%v)", name, want.Policy.Definition, err)
		}
	}

	// The default must not make a queue reject what its own limit would drop, nor need consent for that.
	own := held("orders.latest", broker.Quorum, 0, argument("x-max-length", int64(1)))
	if _, said := reasons(dangersOf(t, queuePolicy(v1alpha1.ReplicationQuorum, dead), vhostOf(t, "4.3.6", own))); said != "" {
		t.Errorf("the refusals are %q", said)
	}
}
