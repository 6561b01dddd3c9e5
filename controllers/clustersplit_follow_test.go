//go:build api

package controllers_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestFollowingStartsOverAndDelaysCutovers(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	s := r.s
	earlier := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: s.Name + "-followed",
		Labels: map[string]string{v1alpha1.LabelPlan: "followed"}}}
	must(t, kube.Create(t.Context(), earlier))

	approve(t, s)
	r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRolledBack)
	var record corev1.Secret
	must(t, get(t, s.Namespace, earlier.Name, &record))
	if record.UID == earlier.UID {
		t.Error("the split uses the record of an earlier split")
	}

	// The limit means nothing for the classic queue of the source, and would drop messages on the target.
	r.servers["outside"].SetPolicy(broker.Policy{VHost: "/", Name: "harmful", Pattern: "^runtime", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"delivery-limit": int64(2)}})
	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded)
	edit(t, s, func() { s.Spec.Classes[1].RollBack = false })
	r.until("the cutover waits for the policy", func() error {
		must(t, get(t, s.Namespace, s.Name, s))
		if class := s.Status.Classes[1]; class.Home != v1alpha1.HomeSource || !strings.Contains(class.WaitsFor, `policy "harmful"`) {
			return fmt.Errorf("the class is %+v", class)
		}
		return nil
	})
}
