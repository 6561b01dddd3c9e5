package policy

import (
	"fmt"
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

var (
	lengthLimit = limits(v1alpha1.QueueLimits{MaxLength: ptr(int64(100))})
	deadQueue   = deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead"})
	keepsNewest = argument("x-max-length", int64(1))
	ownExchange = argument("x-dead-letter-exchange", "app")
)

func hardLength(p *v1alpha1.QueuePolicy) {
	p.Spec.HardLimits = &v1alpha1.HardLimits{MaxLength: ptr(int64(100))}
}

func renderIn(t *testing.T, p *v1alpha1.QueuePolicy, v *topology.Vhost) Rendered {
	t.Helper()
	want, err := Render(p, v.Capabilities)
	if err != nil {
		t.Fatal(err)
	}
	return want.ForVhost(p, v)
}

// write changes the policies of a vhost, and matches its queues as the broker does.
func write(v *topology.Vhost, actions ...broker.Action) {
	for _, action := range actions {
		list := &v.Policies
		if action.Verb == broker.PutOperatorPolicy || action.Verb == broker.DeleteOperatorPolicy {
			list = &v.OperatorPolicies
		}
		*list = slices.DeleteFunc(*list, func(p broker.Policy) bool { return p.Name == action.Policy.Name })
		if action.Verb == broker.PutPolicy || action.Verb == broker.PutOperatorPolicy {
			*list = append(*list, action.Policy)
		}
	}

	for i := range v.Queues {
		queue := &v.Queues[i]
		queue.Policy = ptr(nameOf(policyOn(queue, nil, v.Policies, v.Capabilities)))
		queue.OperatorPolicy = ptr(nameOf(policyOn(queue, nil, v.OperatorPolicies, v.Capabilities)))
		queue.EffectiveDefinition = nil
		queue.EffectiveDefinition = definitionOn(queue, v)
	}
}

// reconcile writes a QueuePolicy with its exemptions, and checks that a second reconcile writes nothing.
func reconcile(t *testing.T, p *v1alpha1.QueuePolicy, v *topology.Vhost, neighbours ...*v1alpha1.QueuePolicy) ExemptionPlan {
	t.Helper()
	want := renderIn(t, p, v)
	want.Neighbours = neighbours
	in := ExemptionInput{Object: p, Want: want, Vhost: v, OwnsOperator: want.Operator != nil}
	in.Watched = map[string]bool{}
	for _, queue := range v.Queues {
		in.Watched[queue.Name] = queue.Name != "orders.just-declared"
	}
	if len(want.Policy.Definition) > 0 {
		in.Writes = append(in.Writes, broker.Action{Verb: broker.PutPolicy, Policy: want.Policy})
	}
	if want.Operator != nil {
		in.Writes = append(in.Writes, broker.Action{Verb: broker.PutOperatorPolicy, Policy: *want.Operator})
	}

	plan := PlanExemptions(in)
	write(v, slices.Concat(plan.Before, in.Writes, plan.After)...)

	in.Writes = nil
	if again := PlanExemptions(in); len(again.Before)+len(again.After) > 0 {
		t.Errorf("the second reconcile writes: %+v", again)
	}
	return plan
}

func TestAddedKeysLeaveArgumentsAlone(t *testing.T) {
	const none, quorum = v1alpha1.ReplicationNone, v1alpha1.ReplicationQuorum
	namesDLX := argument("x-dead-letter-exchange", "dlx")
	longer := argument("x-max-length", int64(1000))
	patient := argument("x-delivery-limit", int64(100))
	explicit := limits(v1alpha1.QueueLimits{Overflow: v1alpha1.RejectPublish, DeliveryLimit: ptr(int64(20))})
	assured := deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Strategy: v1alpha1.AtLeastOnce})

	for _, c := range []struct {
		name, version string
		policy        *v1alpha1.QueuePolicy
		declared      func(*broker.Queue)
		key, want     string
	}{
		{"an own limit keeps the newest", "4.3", queuePolicy(none, lengthLimit), keepsNewest, "overflow", dropHead},
		{"a higher own limit drops nothing at the policy's", "4.3", queuePolicy(none, lengthLimit), longer, "max-length", "<nil>"},
		{"a queue without a limit rejects", "4.3", queuePolicy(none, lengthLimit), ownExchange, "overflow", rejectPublish},
		{"the user's overflow applies", "4.3", queuePolicy(none, explicit), keepsNewest, "overflow", rejectPublish},
		{"at-least-once keeps its overflow", "4.3", queuePolicy(quorum, assured), keepsNewest, "overflow", rejectPublish},
		{"below a hard limit", "4.3", queuePolicy(none, hardLength), keepsNewest, "overflow", dropHead},
		{"below a hard limit on 3.10", "3.10", queuePolicy(none, hardLength), keepsNewest, "overflow", dropHead},
		{"above a hard limit", "4.3", queuePolicy(none, hardLength), longer, "overflow", rejectPublish},
		{"above a hard limit, accepted", "4.3", queuePolicy(none, hardLength, accept("loss")), longer, "overflow", dropHead},
		{"a hard limit stays", "4.3", queuePolicy(none, hardLength, accept("loss")), longer, "max-length", "100"},
		{"an own exchange gets no routing key", "4.3", queuePolicy(none, deadQueue), ownExchange, keyRoutingKey, "<nil>"},
		{"the policy's exchange needs the routing key", "4.3", queuePolicy(none, deadQueue), namesDLX, keyRoutingKey, "dead"},
		{"the default delivery limit needs no key", "4.3", queuePolicy(quorum, deadQueue), keepsNewest, keyDeliveryLimit, "<nil>"},
		{"3.13 has no default delivery limit", "3.13", queuePolicy(quorum, deadQueue), keepsNewest, keyDeliveryLimit, "20"},
		{"an own delivery limit", "3.13", queuePolicy(quorum, deadQueue), patient, keyDeliveryLimit, "<nil>"},
		{"an own exchange gets no delivery limit", "3.13", queuePolicy(quorum, deadQueue), ownExchange, keyDeliveryLimit, "<nil>"},
		{"the user's delivery limit applies", "4.3", queuePolicy(quorum, deadQueue, explicit), patient, keyDeliveryLimit, "20"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := vhostOf(t, c.version, held("orders.1", broker.Quorum, 0, c.declared))
			reconcile(t, c.policy, &v)

			if got := fmt.Sprint(v.Queues[0].EffectiveDefinition[c.key]); got != c.want {
				t.Errorf("%s is %s, want %s", c.key, got, c.want)
			}
			for _, group := range EffectIn(c.policy, renderIn(t, c.policy, &v), FoldExemptions(&v)).NotInForce {
				if group.Reason == v1alpha1.ReasonNotYetApplied || group.Reason == v1alpha1.ReasonMaskedByPriority {
					t.Errorf("the status has %+v", group)
				}
			}
		})
	}
}

func TestAnOperatorPolicyReplacesTheDefaultDeliveryLimit(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationQuorum, deadQueue)
	for name, want := range map[string]bool{"unlimited": true, keeperOf("/", "dead").Name: false} {
		v := vhostOf(t, "4.3")
		v.OperatorPolicies = []broker.Policy{{Name: name, Definition: map[string]any{keyDeliveryLimit: int64(-1)}}}
		if _, written := renderIn(t, p, &v).Policy.Definition[keyDeliveryLimit]; written != want {
			t.Errorf("beside %s, the limit is written: %v", name, written)
		}
	}
}

func TestAnExemptionDoesNotUndoTheOverflowOfAUser(t *testing.T) {
	lower := queuePolicy(v1alpha1.ReplicationNone, lengthLimit)
	lower.Name = "lower"
	lower.Spec.Priority = 1

	for want, neighbours := range map[string][]*v1alpha1.QueuePolicy{rejectPublish: nil, dropHead: {lower}} {
		v := vhostOf(t, "4.3", held("orders.1", broker.Classic, 0, keepsNewest))
		write(&v, broker.Action{Verb: broker.PutPolicy, Policy: renderIn(t, lower, &v).Policy})

		reconcile(t, queuePolicy(v1alpha1.ReplicationNone, lengthLimit), &v, neighbours...)
		if got := v.Queues[0].EffectiveDefinition[keyOverflow]; got != want {
			t.Errorf("with %d neighbours: overflow %v, want %s", len(neighbours), got, want)
		}
	}
}

func TestARoutingKeyThatDeliversIsKept(t *testing.T) {
	namesDLX := argument("x-dead-letter-exchange", "dlx")
	released := map[string]any{keyExchange: "dlx", keyRoutingKey: "dead"}
	v := vhostOf(t, "4.3", held("orders.new", broker.Classic, 0, namesDLX), held("orders.old", broker.Classic, 0, namesDLX, under("orders", released)))
	v = withRouting(v, exchangeOf("dlx", "direct"), bound("dlx", "parked", "orders.new"), bound("dlx", "dead", "dead"))

	reconcile(t, queuePolicy(v1alpha1.ReplicationNone, deadQueue), &v)
	if key := v.Queues[0].EffectiveDefinition[keyRoutingKey]; key != nil {
		t.Errorf("a queue with a binding of its own got the key %v", key)
	}
	if v.Queues[1].EffectiveDefinition[keyRoutingKey] != "dead" {
		t.Error("a queue lost the key that delivered its dead letters")
	}
}

func TestAnExemptionEndsOnlyWithoutLoss(t *testing.T) {
	explicit := limits(v1alpha1.QueueLimits{MaxLength: ptr(int64(100)), Overflow: v1alpha1.RejectPublish})
	longer := argument("x-max-length", int64(1000))
	v := vhostOf(t, "4.3",
		held("orders.deep", broker.Classic, 500, longer),
		held("orders.short", broker.Classic, 100, longer),
		held("orders.uncounted", broker.Classic, 0, longer, uncounted))
	reconcile(t, queuePolicy(v1alpha1.ReplicationNone, lengthLimit), &v)

	plan := reconcile(t, queuePolicy(v1alpha1.ReplicationNone, explicit), &v)
	if !slices.Equal(plan.Held, []string{"orders.deep", "orders.uncounted"}) || len(plan.Warnings()) != 1 {
		t.Errorf("held: %v", plan.Held)
	}
	for _, queue := range v.Queues {
		if limited := limitsLength(queue.EffectiveDefinition); limited == slices.Contains(plan.Held, queue.Name) {
			t.Errorf("%s has %v", queue.Name, queue.EffectiveDefinition)
		}
	}
}

func TestExemptionsFollowTheQueues(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationNone, lengthLimit)
	v := vhostOf(t, "4.3")
	for i := range 200 {
		v.Queues = append(v.Queues, held(fmt.Sprint("orders.", i), broker.Classic, 0, keepsNewest))
	}
	if refusals := dangersOf(t, p, v).Refusals; len(refusals) > 0 {
		t.Errorf("exempt queues need consent: %v", refusals)
	}
	reconcile(t, p, &v)

	v.Queues = append(v.Queues, held("orders.00", broker.Classic, 0, keepsNewest))
	if plan := reconcile(t, p, &v); len(plan.Before) != 1 || len(plan.After) > 1 {
		t.Errorf("a new queue costs %d writes and %d deletions", len(plan.Before), len(plan.After))
	}

	v.Queues[0] = broker.Queue{Name: "orders.0", State: "down"}
	if plan := PlanExemptions(ExemptionInput{Object: p, Want: renderIn(t, p, &v), Vhost: &v}); plan.Pending() {
		t.Errorf("a queue that is down loses its exemption: %+v", plan)
	}

	v.Queues = v.Queues[1:]
	v.Policies = append(v.Policies, broker.Policy{Name: "higher", Pattern: "^orders", Priority: 8, Definition: map[string]any{"expires": int64(1)}})
	reconcile(t, p, &v)
	if left := ExemptionsOf("orders", v.Policies); len(left) > 0 {
		t.Errorf("%d exemptions compete with a policy of higher priority", len(left))
	}
}

func TestABatchOfARolloutHasItsOwnExemption(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationNone, lengthLimit)
	v := vhostOf(t, "4.3", held("orders.1", broker.Classic, 0, keepsNewest), held("orders.2", broker.Classic, 0, keepsNewest))
	want := renderIn(t, p, &v)
	batch := want.Policy
	batch.Name = TemporaryName("orders", "0123456789ab", 1, 1)
	batch.Pattern = topology.ExactPatterns([]string{"orders.1"})[0]
	batch.Priority++

	plan := PlanExemptions(ExemptionInput{Object: p, Want: want, Vhost: &v, Writes: []broker.Action{{Verb: broker.PutPolicy, Policy: batch}}})
	if len(plan.Before) != 1 || plan.Before[0].Policy.Pattern != batch.Pattern || plan.Before[0].Policy.Priority <= batch.Priority {
		t.Errorf("before the batch: %+v", plan.Before)
	}
}

func TestLateStatisticsDoNotEndAnExemption(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationNone, hardLength)
	v := vhostOf(t, "4.1", held("orders.1", broker.Quorum, 0, keepsNewest))
	reconcile(t, p, &v)
	want := renderIn(t, p, &v)

	// The statistics still show the original, or an exemption that has been replaced.
	for _, reported := range []string{want.Operator.Name, want.Operator.Name + exemptionInfix + shortHash("previous")} {
		v.Queues[0].OperatorPolicy = &reported
		v.Queues[0].EffectiveDefinition = want.Operator.Definition

		if plan := PlanExemptions(ExemptionInput{Object: p, Want: want, Vhost: &v, OwnsOperator: true}); plan.Pending() {
			t.Errorf("with %s reported, the plan is %+v", reported, plan)
		}
	}
}
