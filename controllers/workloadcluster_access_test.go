//go:build api

package controllers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func TestAMigrationNeedsItsOwnGrantAndLosesItsShovelsWithIt(t *testing.T) {
	t.Parallel()
	tenant := newNamespace(t)
	c := newCluster(newNamespace(t), "shared", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Access.PolicyNamespaces = []string{tenant}
	})
	source := startCluster(t, c, brokertest.V4)
	source.AddQueue(broker.Queue{VHost: "/", Name: "jobs", Durable: true, Ready: new(int64(20)), Consumers: new(int64(0))})
	_, target := twoOutside(t, tenant)
	m := newMigration(tenant, func(m *v1alpha1.QueueMigration) {
		m.Spec.Source = v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Namespace: c.Namespace, Name: c.Name}}
		m.Spec.Queues = m.Spec.Queues[:1]
	})
	must(t, kube.Create(t.Context(), m))
	rejected := func() error {
		must(t, get(t, m.Namespace, m.Name, m))
		return conditionIs(m.Status.Conditions, v1alpha1.ConditionBrokerReachable, metav1.ConditionFalse, v1alpha1.ReasonClusterNotFound)
	}
	fetches := func(want bool) func() error {
		return func() error {
			shovels, err := admin(t, target).Shovels(t.Context())
			must(t, err)
			users, err := admin(t, source).Users(t.Context())
			must(t, err)
			login := slices.ContainsFunc(users, func(u broker.User) bool {
				return strings.HasPrefix(u.Name, migration.Prefix(string(m.UID)))
			})
			if (len(shovels) > 0) != want || login != want {
				must(t, get(t, m.Namespace, m.Name, m))
				return fmt.Errorf("%d shovels, login %t; the status is %+v", len(shovels), login, m.Status)
			}
			return nil
		}
	}
	eventually(t, "the grant for policies is not enough", rejected)
	must(t, fetches(false)())
	edit(t, c, func() { c.Spec.Access.MigrationNamespaces = []string{tenant} })
	eventually(t, "the queue is fetched", fetches(true))
	edit(t, c, func() { c.Spec.Access.MigrationNamespaces = nil })
	eventually(t, "the shovel and its login are gone", fetches(false))
	eventually(t, "the migration reports it", rejected)
	edit(t, c, func() { c.Spec.Access.MigrationNamespaces = []string{tenant} })
	eventually(t, "the queue is fetched again", fetches(true))
}

func TestTheRemovedFieldPolicyNamespacesIsRejected(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "shared", "4.3")
	c.Spec.PolicyNamespaces = []string{"team"}
	if err := kube.Create(t.Context(), c); err == nil || !strings.Contains(err.Error(), "list the namespaces in spec.access.policyNamespaces") {
		t.Errorf("the API server answers %v", err)
	}
}
