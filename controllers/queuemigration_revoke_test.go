//go:build api

package controllers_test

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// granted is a cluster with the queue jobs, and a migration of that queue from a namespace that the cluster grants.
func granted(t *testing.T) (*v1alpha1.WorkloadCluster, *brokertest.Server, *v1alpha1.QueueMigration) {
	t.Helper()
	tenant := newNamespace(t)
	c := newCluster(newNamespace(t), "shared", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Access.MigrationNamespaces = []string{tenant}
	})
	server := startCluster(t, c, brokertest.V4)
	server.AddQueue(broker.Queue{VHost: "/", Name: "jobs", Durable: true, Ready: new(int64(0)), Consumers: new(int64(1))})
	return c, server, newMigration(tenant, func(m *v1alpha1.QueueMigration) {
		m.Spec.Source = v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Namespace: c.Namespace, Name: c.Name}}
		m.Spec.Queues = m.Spec.Queues[:1]
	})
}

func revokeGrant(t *testing.T, c *v1alpha1.WorkloadCluster, m *v1alpha1.QueueMigration) {
	t.Helper()
	edit(t, c, func() { c.Spec.Access.MigrationNamespaces = nil })
	eventually(t, "the migration reports the missing grant", func() error {
		must(t, get(t, m.Namespace, m.Name, m))
		return conditionIs(m.Status.Conditions, v1alpha1.ConditionBrokerReachable, metav1.ConditionFalse, v1alpha1.ReasonClusterNotFound)
	})
}

func TestRevokingAGrantRevertsAConversion(t *testing.T) {
	t.Parallel()
	c, server, m := granted(t)
	api := admin(t, server)
	server.AddQueue(broker.Queue{VHost: "/", Name: "retry", Durable: true, Ready: new(int64(5)), // holds the conversion halfway
		Arguments: map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs"}})
	server.SetCounts("/", "jobs", 0, 0, 0)
	inPlace(m)
	m.Spec.Approved = true
	must(t, kube.Create(t.Context(), m))
	movesTo(t, m, "H", "retry to be empty")
	revokeGrant(t, c, m)
	untouched := func() error {
		queues, err := api.Queues(t.Context(), "/")
		must(t, err)
		shovels, err := api.Shovels(t.Context())
		must(t, err)
		if len(queues) != 2 || queues[0].Type != broker.Classic || len(shovels) > 0 || limitOf(t, api, "/") != nil {
			must(t, get(t, m.Namespace, m.Name, m))
			return fmt.Errorf("queues %+v, shovels %+v; the status is %+v", queues, shovels, m.Status)
		}
		return nil
	}
	eventually(t, "the transit queue and the shovels are gone", untouched)
	server.SetCounts("/", "retry", 0, 0, 0)
	throughout(t, "nothing is converted", untouched)
	edit(t, c, func() { c.Spec.Access.MigrationNamespaces = []string{m.Namespace} })
	movesTo(t, m, "M", "")
}

func TestRevokingAGrantLetsFencedUsersIn(t *testing.T) {
	t.Parallel()
	for _, strategy := range []v1alpha1.MigrationStrategy{v1alpha1.StrategyDrain, v1alpha1.StrategyShovel} {
		t.Run(string(strategy), func(t *testing.T) {
			t.Parallel()
			c, source, m := granted(t)
			_, target := twoOutside(t, m.Namespace)
			guest := admin(t, source)
			must(t, guest.PutUser(t.Context(), broker.User{Name: "shop", Password: "x"}))
			limited := func(want string) func() error {
				return func() error {
					if limits, err := guest.Limits(t.Context()); err != nil || fmt.Sprint(limits) != want {
						must(t, get(t, m.Namespace, m.Name, m))
						return fmt.Errorf("limits %v, %w; the status is %+v", limits, err, m.Status)
					}
					return nil
				}
			}
			m.Spec.Strategy, m.Spec.FencedUsers = strategy, []string{"shop"}
			must(t, kube.Create(t.Context(), m))
			movesTo(t, m, "W", "consumers of")
			target.SetCounts("/", "jobs", 0, 0, 1)
			eventually(t, "the user is fenced", limited("[{true shop max-connections 0}]"))
			target.Unavailable(true) // the tenant controls this end
			revokeGrant(t, c, m)
			eventually(t, "the user may connect", limited("[]"))
			eventually(t, "the status reports it", func() error {
				must(t, get(t, m.Namespace, m.Name, m))
				return conditionIs(m.Status.Conditions, v1alpha1.ConditionFencedUsersReleased,
					metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
			})

			target.Unavailable(false)
			must(t, guest.PutLimit(t.Context(), broker.Limit{OfUser: true, Of: "shop", Name: broker.MaxConnections}))
			throughout(t, "a limit that the cluster's owner sets afterwards stays", limited("[{true shop max-connections 0}]"))
			must(t, kube.Delete(t.Context(), m))
			eventually(t, "the migration is gone", func() error { return gone(t, m) })
			must(t, limited("[{true shop max-connections 0}]")())
		})
	}
}
