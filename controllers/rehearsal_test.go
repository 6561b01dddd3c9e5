//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// scratch reports whether any cluster of the split has an object of a rehearsal.
func (r *relayedSplit) scratch() bool {
	for _, api := range r.apis {
		all, err := api.Definitions(r.t.Context())
		must(r.t, err)
		if strings.Contains(string(all), "-rehearsal-") {
			return true
		}
	}
	return slices.ContainsFunc(r.parts(), func(part string) bool { return strings.Contains(part, "-rehearsal-") })
}

func TestASplitIsRehearsedBeforeAnythingSwitches(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	r.servers["runtime"].SetHosting(brokertest.Hosting{CannotConnect: true})
	approve(t, r.s)
	eventually(t, "a rehearsal waits for its message", func() error { return unless(r.scratch(), "there are no scratch objects") })
	r.restart()
	r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRehearsalFailed)
	said := meta.FindStatusCondition(r.s.Status.Conditions, v1alpha1.ConditionReady).Message
	if !strings.Contains(said, "check the log of runtime") || len(r.s.Status.Classes) > 0 {
		t.Errorf("Ready reports %q, and the classes are %+v", said, r.s.Status.Classes)
	}
	eventually(t, "the failed rehearsal has left nothing", func() error { return unless(!r.scratch(), "there are scratch objects") })
	r.leadsTo("outside")

	r.servers["runtime"].SetHosting(brokertest.Hosting{})
	r.has(slices.Concat(mailOnSource, runtimeOnTarget)...)
	if r.leadsTo("runtime"); r.scratch() {
		t.Error("the successful rehearsal has left objects")
	}
}

func unless(holds bool, otherwise string) error {
	if holds {
		return nil
	}
	return errors.New(otherwise)
}

func TestKeysThatABrokerAddsToAPolicyAreNoDrift(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	server := outside(t, namespace, "outside", brokertest.V3)
	server.SetHosting(brokertest.Hosting{AddsToPolicies: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"}})
	server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
	must(t, kube.Create(t.Context(), connectionSecret(namespace, "outside."+namespace+".svc:15671", "secret")))
	p := newPolicy(newCluster(namespace, "none", "3.10"), "limits", bySecret)
	must(t, kube.Create(t.Context(), p))
	readyPolicy(t, p)
	server.ForgetRequests()
	throughout(t, "the policy is not written again", func() error {
		if slices.ContainsFunc(server.Requests(), func(r brokertest.Request) bool { return r.Method == http.MethodPut }) {
			return fmt.Errorf("the requests are %+v", server.Requests())
		}
		return nil
	})
	edited := server.Policies("/")[0]
	edited.Definition["message-ttl"] = 1
	server.SetPolicy(edited)
	eventually(t, "a key that a user adds is removed", func() error {
		return unless(server.Policies("/")[0].Definition["message-ttl"] == nil, "the policy has a TTL")
	})
}

func TestAnInterruptedRehearsalLeavesNothing(t *testing.T) {
	t.Parallel()
	for name, interrupt := range map[string]func(r *relayedSplit){
		"deleted":    func(r *relayedSplit) { must(r.t, kube.Delete(r.t.Context(), r.s)) },
		"unapproved": func(r *relayedSplit) { edit(r.t, r.s, func() { r.s.Spec.ApprovedPlan = "" }) },
		"revoked":    func(r *relayedSplit) { edit(r.t, r.rest, func() { r.rest.Spec.Access.MigrationNamespaces = nil }) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRelayedSplit(t)
			r.servers["rest"].SetHosting(brokertest.Hosting{CannotConnect: true})
			approve(t, r.s)
			eventually(t, "a rehearsal waits for its message", func() error { return unless(r.scratch(), "there are no scratch objects") })
			interrupt(r)
			r.until("the scratch objects are gone", func() error { return unless(!r.scratch(), "there are scratch objects") })
		})
	}
}
