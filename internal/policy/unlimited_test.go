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

func operatorLimit(name string, limit int64) broker.Action {
	return broker.Action{Verb: broker.PutOperatorPolicy, Policy: broker.Policy{
		Name: name, Pattern: ".*", ApplyTo: broker.ApplyToQuorumQueues, Definition: map[string]any{keyDeliveryLimit: limit},
	}}
}

func TestAQuorumPolicyDropsNothingByDefault(t *testing.T) {
	const none, quorum = v1alpha1.ReplicationNone, v1alpha1.ReplicationQuorum
	plain := func(*broker.Queue) {}
	quorumQueues := brokerOf(v1alpha1.TargetQuorumQueues)
	five := ptr(int64(5))

	for _, c := range []struct {
		name, version string
		policy        *v1alpha1.QueuePolicy
		declared      func(*broker.Queue)
		want          string
	}{
		{"mode Quorum", "4.0", queuePolicy(quorum), plain, "-1"},
		{"limits of quorum queues", "4.3", queuePolicy(none, quorumQueues, lengthLimit), plain, "-1"},
		{"beside another exemption", "4.3", queuePolicy(quorum, lengthLimit), keepsNewest, "-1"},
		{"beside a hard length", "4.3", queuePolicy(quorum, hardLength), plain, "-1"},
		{"3.13 has no default to lift", "3.13", queuePolicy(quorum), plain, "<nil>"},
		{"an own exchange keeps the default", "4.3", queuePolicy(quorum), ownExchange, "<nil>"},
		{"deadLetter keeps the default", "4.3", queuePolicy(quorum, deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx"})), plain, "<nil>"},
		{"a raw exchange keeps the default", "4.3", queuePolicy(quorum, definition(`{"dead-letter-exchange":"dlx"}`)), plain, "<nil>"},
		{"classic queues would skip the policy", "4.3", queuePolicy(none, lengthLimit), plain, "<nil>"},
		{"a raw definition alone", "4.3", queuePolicy(none, quorumQueues, definition(`{"max-length":1}`)), plain, "<nil>"},
		{"the user's limit", "4.3", queuePolicy(quorum, limits(v1alpha1.QueueLimits{DeliveryLimit: five})), plain, "5"},
		{"the user's raw limit", "4.3", queuePolicy(quorum, definition(`{"delivery-limit":5}`)), plain, "5"},
		{"a hard limit", "4.3", queuePolicy(quorum, hardLimits(v1alpha1.HardLimits{DeliveryLimit: five})), plain, "5"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := vhostOf(t, c.version, held("orders.1", broker.Quorum, 0, c.declared))
			reconcile(t, c.policy, &v)

			if got := fmt.Sprint(v.Queues[0].EffectiveDefinition[keyDeliveryLimit]); got != c.want {
				t.Errorf("the delivery limit is %s, want %s", got, c.want)
			}
		})
	}
}

func TestTheLimitIsLiftedOnlyForTheCodeOf4(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationQuorum)
	for name, upgrading := range map[string]func(*topology.Vhost){
		"a node of 3.13":     func(v *topology.Vhost) { v.MayHaveNodesBefore4 = true },
		"the interim policy": func(v *topology.Vhost) { write(v, operatorLimit(broker.UnlimitedPolicy, broker.InterimDeliveryLimit)) },
	} {
		t.Run(name, func(t *testing.T) {
			v := vhostOf(t, "4.1", held("orders.1", broker.Quorum, 0, argument("x-delivery-limit", int64(-1))))
			expect := func(when string, want int64) {
				t.Helper()
				if refusals := DangersOf(p, renderIn(t, p, &v), *FoldExemptions(&v)).Refusals; len(refusals) > 0 {
					t.Errorf("%s, the policy is refused: %v", when, refusals)
				}
				reconcile(t, p, &v)
				if got := topology.Find(v.Policies, "orders").Definition[keyDeliveryLimit]; got != want {
					t.Errorf("%s, the delivery limit is %v, want %d", when, got, want)
				}
			}

			upgrading(&v)
			expect("during the upgrade", broker.InterimDeliveryLimit)

			v.MayHaveNodesBefore4 = false
			write(&v, operatorLimit(broker.UnlimitedPolicy, noDeliveryLimit))
			expect("after the upgrade", noDeliveryLimit)

			v.MayHaveNodesBefore4 = true
			expect("while a node is down", noDeliveryLimit)
		})
	}
}

func TestALiftedLimitYieldsToAnOperatorPolicy(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationNone, brokerOf(v1alpha1.TargetQuorumQueues), lengthLimit)
	v := vhostOf(t, "4.3", held("orders.1", broker.Quorum, 0))
	write(&v, operatorLimit("theirs", 5))
	reconcile(t, p, &v)

	if effect := EffectIn(p, renderIn(t, p, &v), &v); !effect.All() {
		t.Errorf("the status has %+v", effect.NotInForce)
	}
}

func TestALiftedLimitDoesNotMaskAChosenOneUnasked(t *testing.T) {
	for limit, refused := range map[int64]bool{5: true, 100_000: true, noDeliveryLimit: false} {
		v := vhostOf(t, "4.3", held("orders.1", broker.Quorum, 0))
		write(&v, broker.Action{Verb: broker.PutPolicy, Policy: operatorLimit("lower", limit).Policy})

		got, messages := reasons(dangersOf(t, queuePolicy(v1alpha1.ReplicationQuorum), v))
		named := slices.Contains(got, v1alpha1.ReasonNeedsAcceptMaskedKeys) && strings.Contains(messages, keyDeliveryLimit)
		if named != refused {
			t.Errorf("above a limit of %d, the refusals are %q", limit, messages)
		}
	}
}

// A rollout keeps its ID, and a copy on the target of a split is adopted, whichever form the broker has.
func TestEachFormOfALiftedLimitIsTheSamePolicy(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationQuorum)
	for _, version := range []string{"3.13", "4.3"} {
		v := vhostOf(t, version)
		want := renderIn(t, p, &v)

		if earlier := withoutDeliveryLimit(want.Policy); !want.Adopts(p, &earlier) {
			t.Errorf("%s: the policy without the key is not adopted", version)
		}
		for limit, adopted := range map[int64]bool{noDeliveryLimit: true, broker.InterimDeliveryLimit: true, 5: false} {
			if stored := withDeliveryLimit(want.Policy, limit); want.Adopts(p, &stored) != adopted {
				t.Errorf("%s: a limit of %d is adopted: %t", version, limit, !adopted)
			}
		}
	}
}
