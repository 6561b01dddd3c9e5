package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func exchangeOf(name, kind string) broker.Exchange {
	return broker.Exchange{VHost: "/", Name: name, Type: kind, Durable: true, Arguments: map[string]any{}}
}

// restOf has an alternate exchange by its argument, ruled by a policy.
func restOf(name, rest string) broker.Exchange {
	e := exchangeOf(name, "direct")
	e.Arguments["alternate-exchange"] = rest
	return e
}

func ruled(name, policy string) broker.Exchange {
	e := exchangeOf(name, "direct")
	e.Policy = &policy
	return e
}

func bound(source, destination, key string) broker.Binding {
	return broker.Binding{VHost: "/", Source: source, Destination: destination, RoutingKey: key}
}

func toExchange(b broker.Binding) broker.Binding {
	b.ToExchange = true
	return b
}

// withRouting is a vhost with the broker's own exchanges, and more.
func withRouting(v topology.Vhost, parts ...any) topology.Vhost {
	v.Exchanges = append([]broker.Exchange{}, exchangeOf("", "direct"), exchangeOf("amq.direct", "direct"))
	for _, part := range parts {
		switch part := part.(type) {
		case broker.Exchange:
			v.Exchanges = append(v.Exchanges, part)
		case broker.Binding:
			v.Bindings = append(v.Bindings, part)
		case broker.Policy:
			v.Policies = append(v.Policies, part)
		}
	}
	return v
}

// actionsOf as `DeclareExchange dlx`.
func actionsOf(actions []broker.Action) (out []string) {
	for _, a := range actions {
		switch a.Verb {
		case broker.DeclareExchange, broker.DeleteExchange:
			out = append(out, fmt.Sprintf("%s %s", a.Verb, a.Exchange.Name))
		case broker.DeclareQueue, broker.DeleteQueue:
			out = append(out, fmt.Sprintf("%s %s", a.Verb, a.Queue.Name))
		case broker.Bind, broker.Unbind:
			out = append(out, fmt.Sprintf("%s %s -> %s by %q", a.Verb, a.Binding.Source, a.Binding.Destination, a.Binding.RoutingKey))
		default:
			out = append(out, string(a.Verb))
		}
	}
	return out
}

func TestDeadLettersHaveAWayBeforeThePolicy(t *testing.T) {
	const none, quorum = v1alpha1.ReplicationNone, v1alpha1.ReplicationQuorum
	const loop, missing, unusable, loss = v1alpha1.ReasonDeadLetterLoop, v1alpha1.ReasonDeadLetterMissing, v1alpha1.ReasonDeadLetterUnusable, v1alpha1.ReasonNeedsAcceptDataLoss
	dlq := deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead"})
	inner := deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "orders.dead"})
	keyed := deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead", RoutingKey: "k"})
	alone := deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx"})
	order, dead := held("orders.1", broker.Quorum, 0), held("dead", broker.Quorum, 0)
	all := []string{"DeclareExchange dlx", "DeclareQueue dead", `Bind dlx -> dead by "dead"`}
	for _, c := range []struct {
		name    string
		policy  *v1alpha1.QueuePolicy
		vhost   topology.Vhost
		actions []string
		reason  string
		says    string // in the refusal or the only warning
	}{
		{"C13: nothing is there", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order)), all, "", ""},
		{"C13: of an older line", queuePolicy(none, keyed), withRouting(vhostOf(t, "3.10.8", order)), []string{"DeclareExchange dlx", "DeclareQueue dead", `Bind dlx -> dead by "k"`}, "", ""},
		{"C13: all is there", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "direct"), bound("dlx", "dead", "dead")), nil, "", ""},
		{"a crash came before the queue", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order), exchangeOf("dlx", "direct")), all[1:], "", ""},
		{"a crash came before the binding", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "direct")), all[2:], "", ""},
		{"bound by another key", queuePolicy(none, keyed), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "direct"), bound("dlx", "dead", "dead")), []string{`Bind dlx -> dead by "k"`}, "", ""},
		{"somebody's fanout", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "fanout")), []string{`Bind dlx -> dead by ""`}, "", ""},
		{"somebody's fanout, bound by any key", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "fanout"), bound("dlx", "dead", "z")), nil, "", ""},
		{"somebody's topic", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "topic")), all[2:], "", ""},
		{"somebody's topic, bound to all", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "topic"), bound("dlx", "dead", "#")), nil, "", ""},
		{"somebody's headers", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "headers")), []string{`Bind dlx -> dead by ""`}, "", ""},
		{"somebody's plugin", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "x-delayed-message")), nil, unusable, "x-delayed-message"},
		{"one of the broker's own", queuePolicy(none, deadLetter(v1alpha1.DeadLetterSpec{Exchange: "amq.direct", Queue: "dead"})), withRouting(vhostOf(t, "4.3.6", order)), []string{"DeclareQueue dead", `Bind amq.direct -> dead by "dead"`}, "", ""},
		{"a name that nobody may make", queuePolicy(none, deadLetter(v1alpha1.DeadLetterSpec{Exchange: "amq.mine"})), withRouting(vhostOf(t, "4.3.6", order)), nil, unusable, "amq.*"},
		{"not durable", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), broker.Exchange{Name: "dlx", Type: "direct"}, bound("dlx", "dead", "dead")), nil, "", "not durable"},
		{"C13: unbound", queuePolicy(none, alone), withRouting(vhostOf(t, "4.3.6", order), exchangeOf("dlx", "direct")), nil, "", "nothing is bound to the dead-letter exchange"},
		{"C13: made and unbound", queuePolicy(none, alone), withRouting(vhostOf(t, "4.3.6", order)), all[:1], "", "nothing is bound"},
		{"bound by somebody", queuePolicy(none, alone), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "direct"), bound("dlx", "dead", "any")), nil, "", ""},
		{"the queue is somebody's connection's", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, held("dead", broker.Classic, 0, func(q *broker.Queue) { q.Exclusive = true }))), nil, unusable, "exclusive"},
		{"the queue has another type", queuePolicy(none, deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead", QueueType: v1alpha1.DeadLetterQuorum})),
			withRouting(vhostOf(t, "4.3.6", held("dead", broker.Classic, 0)), exchangeOf("dlx", "direct"), bound("dlx", "dead", "dead")), nil, "", "exists with the type classic"},
		{"the queue has no limits", queuePolicy(none, deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead", Limits: &v1alpha1.DeadLetterLimits{MessageTTL: span(time.Hour)}})),
			withRouting(vhostOf(t, "4.3.6", dead), exchangeOf("dlx", "direct"), bound("dlx", "dead", "dead")), nil, "", "without the limits"},
		{"the exchanges are not known", queuePolicy(none, dlq), vhostOf(t, "4.3.6", order), nil, v1alpha1.ReasonUnknown, "has not reported its exchanges"},

		{"the pattern leaves the policy's own dead-letter queue out", queuePolicy(none, inner), withRouting(vhostOf(t, "4.3.6", order)),
			[]string{"DeclareExchange dlx", "DeclareQueue orders.dead", `Bind dlx -> orders.dead by "orders.dead"`}, "", ""},
		{"one that is there", queuePolicy(none, inner), withRouting(vhostOf(t, "4.3.6", held("orders.dead", broker.Quorum, 0))),
			[]string{"DeclareExchange dlx", `Bind dlx -> orders.dead by "orders.dead"`}, "", ""},
		{"not when another policy stands above it", queuePolicy(none, inner), withRouting(vhostOf(t, "4.3.6", order), broker.Policy{Name: "dead", Pattern: "dead$", ApplyTo: broker.ApplyToQueues, Priority: 99, Definition: map[string]any{"max-length": int64(9)}}),
			[]string{"DeclareExchange dlx", "DeclareQueue orders.dead", `Bind dlx -> orders.dead by "orders.dead"`}, "", ""},
		{"nor when the queue is of another type", queuePolicy(none, inner, brokerOf(v1alpha1.TargetClassicQueues)), withRouting(vhostOf(t, "4.3.6", order)),
			[]string{"DeclareExchange dlx", "DeclareQueue orders.dead", `Bind dlx -> orders.dead by "orders.dead"`}, "", ""},
		{"the operator policy leaves it out too", queuePolicy(none, inner, hardLimits(v1alpha1.HardLimits{MaxLength: ptr(int64(5))})),
			withRouting(vhostOf(t, "4.3.6", order), broker.Policy{Name: "dead", Pattern: "dead$", ApplyTo: broker.ApplyToQueues, Priority: 99, Definition: map[string]any{"max-length": int64(9)}}), []string{"DeclareExchange dlx", "DeclareQueue orders.dead", `Bind dlx -> orders.dead by "orders.dead"`}, "", ""},
		{"C3: the queue is excluded where only the broker could tell", queuePolicy(none, dlq, pattern("^(?=orders).*")), withRouting(vhostOf(t, "4.3.6", order)), all, "", ""},
		{"C3: only the broker could tell", queuePolicy(none, inner, pattern("(*UTF8)^orders")), withRouting(vhostOf(t, "4.3.6", order)), nil, loss, "only the broker can evaluate"},
		{"C3: and has told", queuePolicy(none, inner, pattern("(*UTF8)^orders")),
			withRouting(vhostOf(t, "4.3.6", held("orders.dead", broker.Quorum, 0)), exchangeOf("dlx", "direct"), bound("dlx", "orders.dead", "orders.dead"),
				broker.Policy{Name: "orders", Pattern: "(*UTF8)^orders", ApplyTo: broker.ApplyToQueues, Priority: 7}), nil, "", ""},
		{"C3: accepted", queuePolicy(none, dlq, pattern("(*UTF8)^orders"), accept("loss")), withRouting(vhostOf(t, "4.3.6", order)), all, "", ""},

		{"a way back to the queues", queuePolicy(none, alone), withRouting(vhostOf(t, "4.3.6", order), exchangeOf("dlx", "fanout"), bound("dlx", "orders.1", "")), nil, loop, `"dlx" routes back to queue "orders.1"`},
		{"a way back through another exchange", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "topic"), exchangeOf("more", "fanout"),
			bound("dlx", "dead", "#"), toExchange(bound("dlx", "more", "dead")), bound("more", "orders.1", "")), nil, loop, "orders.1"},
		{"exchanges in a circle", queuePolicy(none, alone), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "fanout"), exchangeOf("more", "fanout"),
			toExchange(bound("dlx", "more", "")), toExchange(bound("more", "dlx", "")), bound("more", "dead", "")), nil, "", ""},
		{"a way back for some messages", queuePolicy(none, alone), withRouting(vhostOf(t, "4.3.6", order), exchangeOf("dlx", "topic"), bound("dlx", "orders.1", "back.*")), nil, "", "may route back"},
		{"a way back for others", queuePolicy(none, dlq), withRouting(vhostOf(t, "4.3.6", order, dead), exchangeOf("dlx", "topic"), bound("dlx", "dead", "dead"), bound("dlx", "orders.1", "back.*")), nil, "", ""},

		{"C13: by hand, missing", queuePolicy(none, definition(`{"dead-letter-exchange":"dlx"}`)), withRouting(vhostOf(t, "4.3.6", order)), nil, missing, `exchange "dlx" of dead-letter-exchange does not exist`},
		{"by hand, unbound", queuePolicy(none, definition(`{"dead-letter-exchange":"dlx"}`)), withRouting(vhostOf(t, "4.3.6", order), exchangeOf("dlx", "direct")), nil, "", "nothing is bound"},
		{"by hand, to what has an alternate exchange", queuePolicy(none, definition(`{"dead-letter-exchange":"dlx"}`)), withRouting(vhostOf(t, "4.3.6", order, dead), restOf("dlx", "rest"), exchangeOf("rest", "fanout"), bound("rest", "dead", "")), nil, "", ""},
		{"by hand, with an alternate exchange by a policy", queuePolicy(none, definition(`{"dead-letter-exchange":"dlx"}`)), withRouting(vhostOf(t, "4.3.6", order, dead), ruled("dlx", "ae"), exchangeOf("rest", "fanout"), bound("rest", "dead", ""),
			broker.Policy{Name: "ae", Definition: map[string]any{"alternate-exchange": "rest"}}), nil, "", ""},
		{"by hand, an alternate exchange that leads nowhere", queuePolicy(none, definition(`{"dead-letter-exchange":"dlx"}`)), withRouting(vhostOf(t, "4.3.6", order, dead), restOf("dlx", "rest"), exchangeOf("rest", "fanout")), nil, "", "nothing is bound"},
		{"by hand, a way back by an alternate exchange", queuePolicy(none, definition(`{"dead-letter-exchange":"dlx"}`)), withRouting(vhostOf(t, "4.3.6", order), restOf("dlx", "rest"), exchangeOf("rest", "fanout"), bound("rest", "orders.1", "")), nil, loop, "orders.1"},
		{"by hand, an alternate exchange that gets nothing", queuePolicy(none, definition(`{"dead-letter-exchange":"dlx","dead-letter-routing-key":"k"}`)), withRouting(vhostOf(t, "4.3.6", order, dead), restOf("dlx", "rest"), exchangeOf("rest", "fanout"), bound("rest", "orders.1", ""), bound("dlx", "dead", "k")), nil, "", ""},
		{"by hand, round in a circle", queuePolicy(none, definition(`{"dead-letter-exchange":"dlx","dead-letter-routing-key":"k"}`)), withRouting(vhostOf(t, "4.3.6", order), exchangeOf("dlx", "direct"), bound("dlx", "orders.1", "k")), nil, loop, "orders.1"},
		{"by hand, to a queue", queuePolicy(none, definition(`{"dead-letter-exchange":"","dead-letter-routing-key":"dead"}`)), withRouting(vhostOf(t, "4.3.6", order, dead)), nil, "", ""},
		{"by hand, to a queue that is missing", queuePolicy(none, definition(`{"dead-letter-exchange":"","dead-letter-routing-key":"dead"}`)), withRouting(vhostOf(t, "4.3.6", order)), nil, missing, `queue "dead", which does not exist`},
		{"by hand, to a queue of the policy", queuePolicy(none, definition(`{"dead-letter-exchange":"","dead-letter-routing-key":"orders.1"}`)), withRouting(vhostOf(t, "4.3.6", order)), nil, loop, "orders.1"},
		{"by hand, to itself", queuePolicy(none, definition(`{"dead-letter-exchange":""}`)), withRouting(vhostOf(t, "4.3.6", order)), nil, loop, "set dead-letter-routing-key to another queue"},
		{"none", queuePolicy(quorum), vhostOf(t, "4.3.6", order), nil, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			want, err := Render(c.policy, c.vhost.Capabilities)
			if err != nil {
				t.Fatal(err)
			}
			got := PlanDeadLetters(c.policy, want, c.vhost)
			got.Actions = slices.DeleteFunc(got.Actions, ofCollectorOrKeeper) // see collector_test.go
			if actions := actionsOf(got.Actions); !slices.Equal(actions, c.actions) {
				t.Errorf("actions %q, want %q", actions, c.actions)
			}
			var said []string
			for _, r := range got.Refusals {
				if r.Reason != c.reason {
					t.Errorf("refused: %s: %s", r.Reason, r.Message)
				}
				said = append(said, r.Message)
			}
			if (len(said) > 0) != (c.reason != "") {
				t.Errorf("refusals %q", said)
			}
			said = append(said, got.Warnings...)
			if (len(said) == 1) != (c.says != "" || c.reason != "") || len(said) > 0 && !strings.Contains(said[0], c.says) {
				t.Errorf("said %q, want %q", said, c.says)
			}
		})
	}
}
