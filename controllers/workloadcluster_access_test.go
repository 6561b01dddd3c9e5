//go:build api

package controllers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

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
	edit(t, c, func() { c.Spec.PolicyNamespaces = []string{tenant} })
	eventually(t, "the deprecated field grants migrations too", fetches(true))
	warned(t, c, "DeprecatedField", "spec.access.migrationNamespaces")
}

// warned waits for a Warning event of an object.
func warned(t *testing.T, object client.Object, reason, text string) {
	t.Helper()
	eventually(t, "a warning "+reason, func() error {
		var events corev1.EventList
		must(t, kube.List(t.Context(), &events, client.InNamespace(object.GetNamespace()),
			client.MatchingFields{"involvedObject.uid": string(object.GetUID()), "reason": reason, "type": corev1.EventTypeWarning}))
		if len(events.Items) == 0 || !strings.Contains(events.Items[0].Message, text) {
			return fmt.Errorf("events are %v", events.Items)
		}
		return nil
	})
}
