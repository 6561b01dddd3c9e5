package policy

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func ofCollectorOrKeeper(a broker.Action) bool {
	return strings.Contains(a.Exchange.Name+a.Binding.Source, ".to.") || isKeeper(a.Policy.Name)
}

// prepared is a vhost with the exchanges, the queue and the bindings of deadQueue.
func prepared(t *testing.T, version string, edits ...func(*broker.Queue)) topology.Vhost {
	v := vhostOf(t, version, held("dead", broker.Quorum, 0, edits...))
	dead := renderIn(t, queuePolicy(v1alpha1.ReplicationNone, deadQueue), &v).DeadLetter
	return withRouting(v, dead.Exchange, *dead.Binding, *dead.Collector, bound("dlx.to.dead", "dead", collectorKey))
}

func planOf(t *testing.T, v topology.Vhost, edits ...edit) DeadPlan {
	p := queuePolicy(v1alpha1.ReplicationNone, edits...)
	return PlanDeadLetters(p, renderIn(t, p, &v), v)
}

func TestTheCollectorRoutesAsTheExchangeDoes(t *testing.T) {
	bind := func(b broker.Binding) func(*topology.Vhost) {
		return func(v *topology.Vhost) { v.Bindings = append(v.Bindings, b) }
	}
	for _, c := range []struct {
		name string
		edit func(*topology.Vhost)
		want string
	}{
		{"after an upgrade", func(v *topology.Vhost) {
			v.Exchanges = v.Exchanges[:3]
			v.Bindings = v.Bindings[:1]
		}, `DeclareExchange dlx.to.dead; Bind dlx.to.dead -> dead by "warren"`},
		{"an audit queue", bind(bound("dlx", "audit", "dead")), `Bind dlx.to.dead -> audit by "warren"`},
		{"the queue of another policy", bind(bound("dlx", "other", "other")), ""},
		{"an audit queue that was unbound", bind(bound("dlx.to.dead", "audit", collectorKey)), `Unbind dlx.to.dead -> audit by "warren"`},
		{"a user's binding of the collector", bind(bound("dlx.to.dead", "audit", "")), ""},
		{"a headers exchange", func(v *topology.Vhost) { v.Exchanges[2].Type = "headers" }, `Bind dlx.to.dead -> dlx by "warren"`},
	} {
		v := prepared(t, "3.13")
		c.edit(&v)
		if got := strings.Join(actionsOf(planOf(t, v, deadQueue).Actions), "; "); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestACollectorHasANameThatRabbitMQAllows(t *testing.T) {
	for _, exchange := range []string{"amq.direct", "amq", strings.Repeat("x", 255)} {
		if name := CollectorName(exchange, "dead"); strings.HasPrefix(name, "amq.") || len(name) > 255 {
			t.Errorf("the collector of %s is %s", exchange, name)
		}
	}
}

func TestACollectorThatWouldLoseMessagesIsRefused(t *testing.T) {
	taken := prepared(t, "3.13")
	taken.Exchanges[3].Type = "direct"

	chained := prepared(t, "3.13", ownExchange)
	chained.Exchanges = append(chained.Exchanges, exchangeOf("app", "direct"))
	chained.Bindings = append(chained.Bindings, bound("app", "parked", "dead"))
	chained.Policies = []broker.Policy{{Name: "orders", Definition: map[string]any{keyExchange: "dlx", keyRoutingKey: "dead"}}}

	for name, v := range map[string]topology.Vhost{"the name is taken": taken, "a later hop needs the key": chained} {
		if refusals := planOf(t, v, deadQueue).Refusals; len(refusals) != 1 || refusals[0].Reason != v1alpha1.ReasonDeadLetterUnusable {
			t.Errorf("%s: %v", name, refusals)
		}
	}
}

func TestADeadLetterQueueHasNoDeliveryLimit(t *testing.T) {
	put := func(verb broker.ActionVerb, key string) broker.Action {
		return broker.Action{Verb: verb, Policy: broker.Policy{Name: "theirs", Pattern: ".", Definition: map[string]any{key: int64(5)}}}
	}
	for _, c := range []struct {
		name   string
		others []broker.Action
		want   string
	}{
		{"without a policy", nil, "PutPolicy"},
		{"under a policy", []broker.Action{put(broker.PutPolicy, "max-length")}, "PutOperatorPolicy"},
		{"under both kinds", []broker.Action{put(broker.PutPolicy, "max-length"), put(broker.PutOperatorPolicy, "max-length")}, ""},
		{"under the user's limit", []broker.Action{put(broker.PutPolicy, keyDeliveryLimit)}, ""},
	} {
		v := prepared(t, "4.3")
		write(&v, c.others...)
		plan := planOf(t, v, deadQueue)
		if got := strings.Join(actionsOf(plan.Actions), "; "); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}

		write(&v, plan.Actions...)
		again := planOf(t, v, deadQueue)
		unlimited := v.Queues[0].EffectiveDefinition[keyDeliveryLimit] == int64(-1)
		if warned := len(again.Warnings) > 0; unlimited == warned || len(again.Actions) > 0 {
			t.Errorf("%s: the queue has %v, and the plan is %+v", c.name, v.Queues[0].EffectiveDefinition, again)
		}
	}
}

func TestTheCollectorAndTheKeeperStayWhileTheyAreNeeded(t *testing.T) {
	sender := func(definition map[string]any) func(*topology.Vhost) {
		return func(v *topology.Vhost) {
			v.Queues = append(v.Queues, broker.Queue{Name: "orders.1", EffectiveDefinition: definition})
		}
	}
	for _, c := range []struct {
		name     string
		edit     func(*topology.Vhost)
		removals int
	}{
		{"unused", sender(map[string]any{}), 3},
		{"the queue holds messages", func(v *topology.Vhost) { v.Queues[0].Messages = ptr(int64(1)) }, 2},
		{"a queue still uses the collector", sender(map[string]any{keyExchange: "dlx.to.dead"}), 0},
		{"a queue does not report its definition", sender(nil), 0},
		{"a user has bound the collector", func(v *topology.Vhost) { v.Bindings = append(v.Bindings, bound("dlx.to.dead", "audit", "")) }, 0},
	} {
		v := prepared(t, "4.3", argument(MadeFor, "messaging/orders"))
		v.Policies = []broker.Policy{keeperOf("/", "dead")}
		c.edit(&v)

		departure := DepartDeadLetters(v1alpha1.OwnedDeadLetter{Exchange: "dlx", Queue: "dead"}, v, true, false)
		removals := slices.DeleteFunc(departure.Actions, func(a broker.Action) bool { return !ofCollectorOrKeeper(a) })
		if len(removals) != c.removals {
			t.Errorf("%s: %q", c.name, actionsOf(removals))
		}
	}
}

func TestARawDefinitionBehavesAsItDidElsewhere(t *testing.T) {
	raw := definition(`{"dead-letter-exchange": "failures"}`)
	expiring := definition(`{"dead-letter-exchange": "failures", "message-ttl": 5}`)
	queues := vhostOf(t, "4.3", held("orders.1", broker.Quorum, 0), held("orders.failed", broker.Quorum, 0))

	for name, v := range map[string]topology.Vhost{
		"an empty cluster":                 withRouting(vhostOf(t, "4.3")),
		"it matches its dead-letter queue": withRouting(queues, exchangeOf("failures", "fanout"), bound("failures", "orders.failed", "")),
	} {
		if plan := planOf(t, v, raw); len(plan.Refusals) > 0 || len(plan.Warnings) != 1 {
			t.Errorf("%s: %+v", name, plan)
		}
		if len(planOf(t, v, expiring).Refusals) == 0 {
			t.Errorf("%s: a TTL that would drop messages is accepted", name)
		}
	}

	if planOf(t, withRouting(queues), raw).Ongoing == nil {
		t.Error("queues that dead-letter to a missing exchange are not reported")
	}
}
