//go:build api

package controllers_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A QueuePolicy on a target claims the name of a policy of the source, and is refused because it lacks acceptDataLoss.
func TestASplitDoesNotLoseAPolicyToARefusedQueuePolicy(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	claim := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: r.s.Namespace, Name: "ttl"}, Spec: v1alpha1.QueuePolicySpec{
		ClusterRef: &v1alpha1.PolicyClusterReference{Name: "runtime"}, Pattern: "^runtime",
		Replication: v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationNone},
		Definition:  &runtime.RawExtension{Raw: []byte(`{"message-ttl": 5000}`)},
	}}
	must(t, kube.Create(t.Context(), claim))

	withoutPolicy := r.s.Status.Plan.Hash
	must(t, r.apis["outside"].PutPolicy(t.Context(), broker.Policy{VHost: "/", Name: "ttl", Pattern: "^runtime", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"message-ttl": 60000}}))
	r.until("the plan has the policy", func() error {
		must(t, get(t, r.s.Namespace, r.s.Name, r.s))
		if r.s.Status.Plan.Hash == withoutPolicy {
			return fmt.Errorf("the hash is still %s", withoutPolicy)
		}
		return nil
	})

	approve(t, r.s)
	r.until("the split waits while the QueuePolicy differs", func() error {
		must(t, get(t, r.s.Namespace, r.s.Name, r.s))
		if conditions := fmt.Sprint(r.s.Status.Conditions); !strings.Contains(conditions, "a QueuePolicy claims and has not written") {
			return fmt.Errorf("the conditions are %s", conditions)
		}
		return nil
	})
	if len(r.s.Status.Classes) > 0 {
		t.Fatalf("the relays have begun: %+v", r.s.Status.Classes)
	}

	before := claim.DeepCopy()
	claim.Spec.Definition.Raw = []byte(`{"message-ttl": 60000}`)
	must(t, kube.Patch(t.Context(), claim, client.MergeFrom(before)))
	r.until("the QueuePolicy adopts the copy", func() error {
		must(t, get(t, claim.Namespace, claim.Name, claim))
		return conditionIs(claim.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	})
	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
}
