package clustersplit_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

func (w *world) reconcileUntil(unfinished func(*world) error) {
	w.t.Helper()
	for range mostReconciles {
		if w.reconcile(shortestStep); unfinished(w) == nil {
			return
		}
	}
	w.must(unfinished(w))
}

func TestASplitKnowsItsSourceAndItsUsersAfterTheRetirement(t *testing.T) {
	brokers := startBrokers(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, brokers, &injector{seen: map[call]bool{}})
		w.addTarget(source) // the WorkloadCluster behind the connection Secret

		w.reconcileUntil((*world).isPlanned)
		w.approve()
		w.reconcileUntil((*world).isReady)
		w.retire()
		w.reconcileUntil((*world).hasRetired)
		if got := w.split().Status.SourceCluster; got != w.namespace+"/"+source {
			t.Errorf("the source is %q", got)
		}

		w.must(w.admin(source).DeleteUser(t.Context(), "app"))
		for range 4 {
			w.reconcile(pollInterval)
		}
		if got := strings.Join(w.split().Status.Relays.Warnings, "\n"); !strings.Contains(got, `"app" is deleted on the retired source`) {
			t.Errorf("the warnings are %q", got)
		}
		logins, err := w.admin(orders).Logins(t.Context())
		if err != nil || len(logins["app"].Permissions) == 0 {
			t.Errorf("the application is locked out of its target: %v", err)
		}
	})
}

func TestASecretDoesNotReplaceTheGrantForTheUsersOfWorkloadUsers(t *testing.T) {
	brokers := startBrokers(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, brokers, &injector{seen: map[call]bool{}})
		owned := broker.User{Name: "app", Password: "secret", Tags: []string{ownership.UserTagPrefix + "team/app"}}
		w.must(w.admin(source).PutUser(t.Context(), owned))

		behind := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: source}}
		w.must(w.kube.Create(t.Context(), behind))
		brokers[source].SetNodes(brokertest.Node(desired.NodeAt(behind, 0)))

		_, err := w.controller.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(w.split())})
		w.must(err)
		blocks := func(f v1alpha1.SplitFinding) bool { return f.InTheWay && f.Reason == string(split.UsersNeedGrant) }
		if status := w.split().Status; status.Plan == nil || !slices.ContainsFunc(status.Plan.Findings, blocks) {
			t.Errorf("the status is %+v", status)
		}
	})
}
