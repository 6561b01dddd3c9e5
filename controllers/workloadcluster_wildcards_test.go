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

func TestAnUpgradeWaitsUntilNoBindingHasTooManyWildcards(t *testing.T) {
	t.Parallel()
	for _, from := range []string{"4.2.9", "4.3.4"} {
		t.Run(from, func(t *testing.T) {
			t.Parallel()
			c := newCluster(newNamespace(t), "runtime", from)
			must(t, kube.Create(t.Context(), c))
			server := brokertest.New(t, brokertest.V4)
			runs(server, from)
			binding := broker.Binding{VHost: "shop", Source: "events", Destination: "audit", RoutingKey: "#.a.#.b.#"}
			server.AddExchange(broker.Exchange{VHost: "shop", Name: "events", Type: "topic", Durable: true})
			server.AddQueue(broker.Queue{VHost: "shop", Name: "audit", Type: broker.Classic, Durable: true})
			server.AddBinding(binding)
			server.AddBinding(broker.Binding{VHost: "shop", Source: "amq.direct", Destination: "audit", RoutingKey: "#.#.#"})
			brokers.set(c.Namespace, c.Name, server)
			playKubelet(t, c, server)
			eventually(t, "the cluster is ready", func() error { return ready(t, c) })

			edit(t, c, func() { c.Spec.Version = "4.3.6" })
			clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused,
				`This affects binding "#.a.#.b.#" from events to audit in vhost shop`)
			if image := imageOf(t, c); image != "rabbitmq:"+from {
				t.Fatalf("the nodes get %s", image)
			}

			api, err := server.Connector().Connect(server.Target("application"))
			must(t, err)
			must(t, api.DeleteBinding(t.Context(), binding))
			eventually(t, "the nodes get the new version", func() error {
				if image := imageOf(t, c); image != "rabbitmq:4.3.6" {
					return fmt.Errorf("they get %s", image)
				}
				return nil
			})
		})
	}
}
