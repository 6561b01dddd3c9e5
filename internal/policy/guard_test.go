package policy

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// exemptBacklog has a classic queue that is exempt from a limit of 100, and holds 500 messages.
func exemptBacklog(t *testing.T) topology.Vhost {
	v := vhostOf(t, "4.3", held("orders.1", broker.Classic, 500, argument("x-max-length", int64(1000))))
	reconcile(t, queuePolicy(v1alpha1.ReplicationNone, lengthLimit), &v)
	return v
}

func TestAnExemptionStaysAboveAPriorityThatFalls(t *testing.T) {
	v := exemptBacklog(t)
	p := queuePolicy(v1alpha1.ReplicationNone, lengthLimit)
	p.Spec.Priority = 1
	want := renderIn(t, p, &v)
	writes := []broker.Action{{Verb: broker.PutPolicy, Policy: want.Policy}}

	plan := PlanExemptions(ExemptionInput{Object: p, Want: want, Vhost: &v, Writes: writes})
	for _, action := range slices.Concat(plan.Before, writes, plan.After) {
		write(&v, action)
		if limitsLength(v.Queues[0].EffectiveDefinition) {
			t.Errorf("the queue has the limit after the write of %s", action.Policy.Name)
		}
	}
}

func TestAPatternOfTheBrokerDoesNotEndAnExemptionUnasked(t *testing.T) {
	v := exemptBacklog(t)
	p := queuePolicy(v1alpha1.ReplicationNone, lengthLimit, pattern(`^orders(?<!x)`))
	if got, _ := reasons(dangersOf(t, p, *FoldExemptions(&v))); !slices.Contains(got, v1alpha1.ReasonNeedsAcceptDataLoss) {
		t.Errorf("refusals: %v", got)
	}
}

func TestThePolicyOfAnEarlierSpecKeepsItsExemptions(t *testing.T) {
	withoutLimits := queuePolicy(v1alpha1.ReplicationNone, definition(`{"queue-version": 2}`))
	otherLimit := queuePolicy(v1alpha1.ReplicationNone, limits(v1alpha1.QueueLimits{MaxLength: ptr(int64(2000))}))
	back := func(keys ...string) *v1alpha1.RolloutStatus {
		return &v1alpha1.RolloutStatus{Phase: v1alpha1.RolloutRollingBack, ExemptBefore: keys}
	}

	for _, c := range []struct {
		name         string
		spec         *v1alpha1.QueuePolicy
		rollout      *v1alpha1.RolloutStatus
		exempt, want bool
	}{
		{"a rollout removes the limit", withoutLimits, nil, true, true},
		{"and is rolled back", withoutLimits, back(keyOverflow), false, true},
		{"a rollout removes the user's overflow", otherLimit, nil, false, false},
		{"and is rolled back too", otherLimit, back(), true, false},
	} {
		v := exemptBacklog(t)
		v.Queues[0].Messages = ptr(int64(0))
		if !c.exempt {
			write(&v, broker.Action{Verb: broker.DeletePolicy, Policy: ExemptionsOf("orders", v.Policies)[0]})
		}

		plan := PlanExemptions(ExemptionInput{Object: c.spec, Want: renderIn(t, c.spec, &v), Vhost: &v, Rollout: c.rollout})
		write(&v, slices.Concat(plan.Before, plan.After)...)
		if exempt := v.Queues[0].EffectiveDefinition[keyOverflow] == dropHead; exempt != c.want {
			t.Errorf("%s: the queue has %v", c.name, v.Queues[0].EffectiveDefinition)
		}
	}
}

func TestAnEditKeepsTheDeadLettersOfAQueueThatNamesTheExchange(t *testing.T) {
	for want, next := range map[string]v1alpha1.DeadLetterSpec{
		"dead":    {Exchange: "dlx", Queue: "dead"},
		"renamed": {Exchange: "dlx", Queue: "renamed"},
		"k":       {Exchange: "other", Queue: "dead"},
	} {
		previous := under("orders", map[string]any{keyExchange: "dlx", keyRoutingKey: "k"})
		v := vhostOf(t, "4.3", held("orders.1", broker.Classic, 0, argument("x-dead-letter-exchange", "dlx"), previous))
		v = withRouting(v, exchangeOf("dlx", "direct"), bound("dlx", "dead", "k"), bound(next.Exchange, next.Queue, next.Queue))

		reconcile(t, queuePolicy(v1alpha1.ReplicationNone, deadLetter(next)), &v)
		if got := v.Queues[0].EffectiveDefinition[keyRoutingKey]; got != want {
			t.Errorf("%+v: the routing key is %v, want %s", next, got, want)
		}
	}
}

func TestAnExemptionDropsNothingAtTheHardLimitOfANeighbour(t *testing.T) {
	hard := queuePolicy(v1alpha1.ReplicationNone, hardLength)
	hard.Name = "hard"
	v := vhostOf(t, "3.10", held("orders.1", broker.Classic, 0, argument("x-max-length", int64(1000))))

	reconcile(t, queuePolicy(v1alpha1.ReplicationNone, lengthLimit), &v, hard)
	if got := v.Queues[0].EffectiveDefinition[keyOverflow]; got != rejectPublish {
		t.Errorf("the overflow is %v", got)
	}
}

func TestAFullQuorumQueueWaitsForItsExemption(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationNone, lengthLimit)
	ten := argument("x-max-length", int64(10))
	v := vhostOf(t, "4.3",
		held("orders.classic", broker.Classic, 10, ten),
		held("orders.full", broker.Quorum, 9, ten),
		held("orders.just-declared", broker.Quorum, 0, ten),
		held("orders.short", broker.Quorum, 8, ten),
		held("orders.uncounted", broker.Quorum, 0, ten, uncounted))
	write(&v, broker.Action{Verb: broker.PutPolicy, Policy: renderIn(t, p, &v).Policy})

	plan := reconcile(t, p, &v)
	if !slices.Equal(plan.Full, []string{"orders.full", "orders.just-declared", "orders.uncounted"}) || plan.Problem() == nil {
		t.Errorf("full: %v", plan.Full)
	}
	for _, queue := range v.Queues {
		if rejectsAtLimit(queue.EffectiveDefinition) != slices.Contains(plan.Full, queue.Name) {
			t.Errorf("%s has %v", queue.Name, queue.EffectiveDefinition)
		}
	}
}

func TestAQueuePassesToTheExemptionOfAnotherPolicy(t *testing.T) {
	v := exemptBacklog(t)
	lower := queuePolicy(v1alpha1.ReplicationNone, lengthLimit)
	lower.Name = "lower"
	lower.Spec.Priority = 1
	narrowed := queuePolicy(v1alpha1.ReplicationNone, lengthLimit, pattern("^other"))

	reconcile(t, lower, &v, narrowed)
	reconcile(t, narrowed, &v, lower)
	reconcile(t, lower, &v, narrowed)
	reconcile(t, narrowed, &v, lower)
	if queue := v.Queues[0]; rootName(*queue.Policy) != "lower" || limitsLength(queue.EffectiveDefinition) {
		t.Errorf("the queue has %v of %s", queue.EffectiveDefinition, *queue.Policy)
	}
}

func TestAMaskedPolicyDoesNotEndAnExemption(t *testing.T) {
	v := exemptBacklog(t)
	v.Policies = append(v.Policies, broker.Policy{Name: "retained", Pattern: ".", Definition: map[string]any{keyOverflow: rejectPublish}})
	if plan := reconcile(t, queuePolicy(v1alpha1.ReplicationNone, lengthLimit), &v); plan.Pending() {
		t.Errorf("the plan is %+v", plan)
	}
}
