//go:build api

package controllers_test

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestADeletedSplitManagesItsRelaysUntilTheyAreGivenUp(t *testing.T) {
	t.Parallel()
	for name, giveUp := range map[string]func(r *relayedSplit){
		"orphan": func(r *relayedSplit) {
			edit(r.t, r.s, func() { metav1.SetMetaDataAnnotation(&r.s.ObjectMeta, v1alpha1.AnnotationOrphan, "true") })
		},
		"a target is deleted": func(r *relayedSplit) { must(r.t, kube.Delete(r.t.Context(), r.rest)) },
		"the namespace is deleted": func(r *relayedSplit) {
			must(r.t, kube.Delete(r.t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: r.s.Namespace}}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRelayedSplit(t)
			approve(t, r.s)
			r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRolledBack)
			if options := r.s.Annotations["argocd.argoproj.io/sync-options"]; options != "Delete=false" {
				t.Errorf("the sync options are %q", options)
			}

			must(t, kube.Delete(t.Context(), r.s))
			r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRelaysNeeded)
			r.is(v1alpha1.ConditionDeletionBlocked, metav1.ConditionTrue, v1alpha1.ReasonRelaysNeeded)

			later := broker.Queue{VHost: "/", Name: "runtime.later", Type: broker.Classic, Durable: true}
			must(t, broker.Send(t.Context(), r.apis["runtime"], broker.Action{Verb: broker.DeclareQueue, Queue: later}))
			r.until("a later queue gets its relay", func() error {
				queues, err := r.apis["rest"].Queues(t.Context(), "/")
				must(t, err)
				return unless(slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.Name == later.Name }), "it has none")
			})

			giveUp(r)
			r.until("the split is gone", func() error { return gone(t, r.s) })
		})
	}
}

func TestTheRemovalOfRelaysWaitsForDeadLettersThatCross(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	approve(t, r.s)
	r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRolledBack)

	// A temporary queue has no relays, so its deletion needs no wait.
	session := broker.Queue{VHost: "/", Name: "session", Type: broker.Classic, Durable: true, AutoDelete: true,
		Arguments: map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "mail"}}
	must(t, r.apis["runtime"].PutQueue(t.Context(), session))
	edit(t, r.s, func() { metav1.SetMetaDataAnnotation(&r.s.ObjectMeta, v1alpha1.AnnotationRemoveRelays, "true") })
	must(t, kube.Delete(t.Context(), r.s))
	r.is(v1alpha1.ConditionDeletionBlocked, metav1.ConditionTrue, v1alpha1.ReasonDeadLettersCross)
	splitIs(t, r.s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonDeadLettersCross, "session on runtime can dead-letter to mail")

	must(t, r.apis["runtime"].DeleteQueue(t.Context(), "/", session.Name))
	r.until("the split is gone", func() error { return gone(t, r.s) })
}
