//go:build api

package controllers_test

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAQueuePolicyFollowsItsQueues(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	approve(t, r.s)
	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)

	// Until then, the split itself copies the policies that a target lacks.
	r.until("the class runtime has moved", func() error {
		must(t, get(t, r.s.Namespace, r.s.Name, r.s))
		if class := r.s.Status.Classes[0]; class.Home != v1alpha1.HomeTarget {
			return fmt.Errorf("it is %+v", class)
		}
		return nil
	})

	target := newCluster(r.s.Namespace, "runtime", "4.3")
	p := newPolicy(target, "limit", func(p *v1alpha1.QueuePolicy) {
		p.Spec.ClusterRef = nil
		p.Spec.ConnectionSecretRef = r.s.Spec.Source.ConnectionSecretRef
	})
	edit := func(object client.Object, patch string) {
		must(t, kube.Patch(t.Context(), object, client.RawPatch("application/merge-patch+json", []byte(patch))))
	}

	// A copy that differs is named, and so is a target that does not grant the namespace.
	must(t, r.apis["runtime"].PutPolicy(t.Context(), broker.Policy{VHost: "/", Name: "limit", Pattern: "^orders", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"max-length": 5}}))
	must(t, kube.Create(t.Context(), p))
	r.policyHas(p, metav1.ConditionFalse, v1alpha1.ReasonCopyDiffers)
	r.lengthsAre("[1000 5 none]")
	edit(p, `{"metadata": {"annotations": {"`+v1alpha1.AnnotationReplaceCopies+`": "true"}}}`)
	r.lengthsAre("[1000 1000 none]")
	r.policyHas(p, metav1.ConditionUnknown, v1alpha1.ReasonClusterNotFound)
	edit(r.rest, `{"spec": {"access": {"policyNamespaces": ["`+p.Namespace+`"]}}}`)
	r.policyHas(p, metav1.ConditionTrue, v1alpha1.ReasonReady)

	// RabbitMQ 4 gets the edit without the mirrors.
	edit(p, `{"spec": {"definition": {"max-length": 2000}, "replication": {"mode": "HATwo"}, "quorumDecision": {"by": "2999-01-01"}}}`)
	r.lengthsAre("[2000 2000 2000]")

	// A QueuePolicy for one target takes the policy over, and keeps it.
	must(t, kube.Create(t.Context(), newPolicy(target, "own", named("limit"))))
	r.lengthsAre("[2000 1000 2000]")
	must(t, kube.Delete(t.Context(), p))
	r.lengthsAre("[none 1000 none]")
}

func (r *relayedSplit) policyHas(p *v1alpha1.QueuePolicy, ready metav1.ConditionStatus, reason string) {
	r.t.Helper()
	r.until("the QueuePolicy has the reason "+reason, func() error {
		must(r.t, get(r.t, p.Namespace, p.Name, p))
		return conditionIs(p.Status.Conditions, v1alpha1.ConditionReady, ready, reason)
	})
}

// lengthsAre waits for max-length of the policy "limit" on the source and on both targets.
func (r *relayedSplit) lengthsAre(want string) {
	r.t.Helper()
	r.until("the limits are "+want, func() error {
		got := []string{"none", "none", "none"}
		for i, cluster := range []string{"outside", "runtime", "rest"} {
			if stored := find(r.t, r.apis[cluster], "/", "limit"); stored != nil {
				got[i] = fmt.Sprint(stored.Definition["max-length"])
			}
		}
		if fmt.Sprint(got) != want {
			return fmt.Errorf("they are %s", got)
		}
		return nil
	})
}
