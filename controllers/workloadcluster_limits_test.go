//go:build api

package controllers_test

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func TestLimitsAreKept(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Limits = &v1alpha1.LimitsSpec{
			VHosts: []v1alpha1.VHostLimits{{Name: "/", MaxConnections: ptr(int32(100)), MaxQueues: ptr(int32(50))}},
			Users:  []v1alpha1.UserLimits{{Name: "app", MaxChannels: ptr(int32(5))}},
		}
	})
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	brokers.set(c.Namespace, c.Name, server)
	api := admin(t, server)
	theirs := broker.Limit{Of: "/", Name: broker.MaxQueues, Value: 50}
	must(t, api.PutLimit(t.Context(), theirs)) // by hand, and as the spec says
	playKubelet(t, c, server)
	has := func(what string, want ...broker.Limit) {
		t.Helper()
		eventually(t, what, func() error {
			got, err := api.Limits(t.Context())
			must(t, err)
			if fmt.Sprint(got) != fmt.Sprint(want) {
				return fmt.Errorf("%+v, want %+v", got, want)
			}
			return nil
		})
	}
	connections := broker.Limit{Of: "/", Name: broker.MaxConnections, Value: 100}
	channels := broker.Limit{OfUser: true, Of: "app", Name: broker.MaxChannels, Value: 5}
	has("what there is gets its limits", connections, theirs)
	eventually(t, "a user that does not exist is reported", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionLimitsInForce, metav1.ConditionFalse, v1alpha1.ReasonNotFound)
	})
	must(t, api.PutUser(t.Context(), broker.User{Name: "app", Password: "x"}))
	has("and limited when it comes", connections, theirs, channels)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
	server.ForgetRequests()
	throughout(t, "nothing is written while nothing changes", func() error {
		if n := server.Writes(); n > 0 {
			return fmt.Errorf("%d writes", n)
		}
		return nil
	})
	must(t, api.PutLimit(t.Context(), broker.Limit{Of: "/", Name: broker.MaxConnections, Value: 7}))
	must(t, api.DeleteLimit(t.Context(), channels))
	has("drift is put back", connections, theirs, channels)
	gate := closure.Exclusive("somebody", nil).Marker("/")
	must(t, admin(t, server).PutExchange(t.Context(), gate))
	must(t, api.PutLimit(t.Context(), broker.Limit{Of: "/", Name: broker.MaxConnections}))
	throughout(t, "a vhost in which queues are replaced stays closed", func() error {
		if limit := limitOf(t, admin(t, server), "/"); limit == nil || *limit != 0 {
			return fmt.Errorf("the limit is %v", limit)
		}
		return nil
	})
	must(t, admin(t, server).DeleteUnusedExchange(t.Context(), "/", gate.Name))
	has("and has its limit afterwards", connections, theirs, channels)
	edit(t, c, func() { c.Spec.Limits = nil })
	has("what Warren has set goes with its entry, and nothing else", theirs)
	eventually(t, "the condition goes", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if len(c.Status.Limits) > 0 || conditionIs(c.Status.Conditions, v1alpha1.ConditionLimitsInForce, "", "").Error() != "condition LimitsInForce is absent" {
			return fmt.Errorf("%+v", c.Status)
		}
		return nil
	})
}
