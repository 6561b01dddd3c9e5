//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

func TestDefaultsAreInForceFromTheFirstDay(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Defaults = &v1alpha1.ClusterDefaults{QueueType: v1alpha1.DefaultQuorum, DeadLetter: &v1alpha1.DefaultDeadLetter{}}
	})
	server := startCluster(t, c, brokertest.V4)
	api, err := brokertest.Network(func(string) *brokertest.Server { return server }, management.Options{}).Connect(server.Target("test"))
	must(t, err)
	is := func(what string) {
		t.Helper()
		eventually(t, what, func() error {
			kind, err := api.DefaultQueueType(t.Context(), "/")
			must(t, err)
			bindings := server.Bindings("/")
			var exchanges []string
			for _, e := range server.Exchanges("/") {
				exchanges = append(exchanges, e.Name)
			}
			if kind != broker.Quorum || !slices.Equal(exchanges, []string{"dlx", "dlx.unrouted"}) || len(bindings) != 1 || bindings[0].Destination != "runtime.dead-letters" {
				return fmt.Errorf("default type %q, exchanges %q, bindings %+v", kind, exchanges, bindings)
			}
			must(t, get(t, c.Namespace, c.Name, c))
			return conditionIs(c.Status.Conditions, v1alpha1.ConditionDefaultsInForce, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
		})
	}
	is("a ready cluster has its defaults")
	queue, err := api.Queue(t.Context(), "/", "runtime.dead-letters")
	must(t, err)
	if queue.Type != broker.Quorum || !queue.Durable {
		t.Errorf("the dead-letter queue is %+v", queue)
	}
	server.AddQueue(broker.Queue{VHost: "/", Name: "old", Type: broker.Classic, Durable: true})
	eventually(t, "a classic queue is named", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if said := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionDefaultsInForce).Message; !strings.Contains(said, "1 queue (old)") {
			return errors.New(said)
		}
		return nil
	})
	server.ForgetRequests()
	throughout(t, "nothing is written while nothing changes", func() error {
		if n := server.Writes(); n > 0 {
			return fmt.Errorf("%d writes", n)
		}
		return nil
	})
	must(t, api.SetDefaultQueueType(t.Context(), "/", broker.Classic))
	server.RemoveQueue("/", "runtime.dead-letters")
	eventually(t, "the dead-letter queue is repaired, while the type waits for the classic queue", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if len(server.Bindings("/")) == 0 {
			return errors.New("it has no binding")
		}
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionDefaultsInForce, metav1.ConditionFalse, v1alpha1.ReasonNeedsMigration)
	})
	server.RemoveQueue("/", "old")
	is("drift is repaired")
	edit(t, c, func() { c.Spec.Defaults = nil })
	eventually(t, "the condition goes", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if conditionIs(c.Status.Conditions, v1alpha1.ConditionDefaultsInForce, "", "").Error() != "condition DefaultsInForce is absent" {
			return fmt.Errorf("%+v", c.Status.Conditions)
		}
		return nil
	})
	if _, err := api.Queue(t.Context(), "/", "runtime.dead-letters"); err != nil {
		t.Errorf("the dead-letter queue did not stay: %v", err)
	}
}

func TestDefaultQueueTypeNeedsABrokerThatHasOne(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "legacy", "3.10", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Defaults = &v1alpha1.ClusterDefaults{QueueType: v1alpha1.DefaultQuorum}
	})
	must(t, kube.Create(t.Context(), c))
	eventually(t, "it is refused", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInvalidSpec)
	})
}

// A vhost that comes later gets the defaults then, and nobody makes it.
func TestDefaultsOfAVHostThatComes(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Defaults = &v1alpha1.ClusterDefaults{VHosts: []string{"/", "orders"}, QueueType: v1alpha1.DefaultQuorum}
	})
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	api, err := brokertest.Network(func(string) *brokertest.Server { return server }, management.Options{}).Connect(server.Target("test"))
	must(t, err)
	says := func(is metav1.ConditionStatus, reason string) func() error {
		return func() error {
			must(t, get(t, c.Namespace, c.Name, c))
			return conditionIs(c.Status.Conditions, v1alpha1.ConditionDefaultsInForce, is, reason)
		}
	}
	eventually(t, "the vhost is missed", says(metav1.ConditionFalse, v1alpha1.ReasonNotFound))
	if kind, err := api.DefaultQueueType(t.Context(), "/"); err != nil || kind != broker.Quorum {
		t.Errorf("the other vhost has the default type %q: %v", kind, err)
	}
	server.AddVHost("orders")
	eventually(t, "all have their defaults", says(metav1.ConditionTrue, v1alpha1.ReasonAsExpected))
	if kind, err := api.DefaultQueueType(t.Context(), "orders"); err != nil || kind != broker.Quorum {
		t.Errorf("the vhost has the default type %q: %v", kind, err)
	}
}
