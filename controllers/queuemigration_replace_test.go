//go:build api

package controllers_test

import (
	"fmt"
	"sync/atomic"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// limitOf the connections of a vhost; nil for none.
func limitOf(t *testing.T, api broker.Client, vhost string) *int {
	t.Helper()
	limits, err := api.Limits(t.Context())
	must(t, err)
	for _, l := range limits {
		if l.Of == vhost && !l.OfUser {
			return &l.Value
		}
	}
	return nil
}

// Without a target a queue becomes a quorum queue where it is, with its arguments and bindings, after somebody has approved what applications will notice. The vhost is
// closed when their connections are, and has its own limit again afterwards.
func TestQueuesBecomeQuorumQueuesWhereTheyAre(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	there := outside(t, namespace, "old", brokertest.V3)
	secret := connectionSecret(namespace, "old."+namespace+".svc:15671", "secret")
	secret.Name = "old"
	must(t, kube.Create(t.Context(), secret))
	none, api := int64(0), admin(t, there)
	for _, name := range []string{"jobs", "idle"} {
		there.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true, Ready: &none, Arguments: map[string]any{"x-message-ttl": int64(60000), "x-queue-mode": "lazy"}})
	}
	must(t, api.PutExchange(t.Context(), broker.Exchange{VHost: "/", Name: "work", Type: "direct", Durable: true}))
	must(t, api.PutBinding(t.Context(), broker.Binding{VHost: "/", Source: "work", Destination: "jobs", RoutingKey: "j"}))
	must(t, api.PutLimit(t.Context(), broker.Limit{Of: "/", Name: broker.MaxConnections, Value: 500}))
	var closed atomic.Int32
	there.Clients("somebody", "/", func() { closed.Add(1) })

	m := newMigration(namespace, inPlace)
	must(t, kube.Create(t.Context(), m))
	movesTo(t, m, "..", "spec.approved to be true. All connections to vhost / will be closed")
	if row := printed(t, m); row["From"] != "old" || row["To"] != "old" || row["Queues"] != "0/2" {
		t.Errorf("kubectl get shows %v", row)
	}
	edit(t, m, func() { m.Spec.Approved = true })
	eventually(t, "both are quorum queues", func() error {
		must(t, get(t, namespace, m.Name, m))
		return conditionIs(m.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	})
	queues, err := api.Queues(t.Context(), "/")
	must(t, err)
	for _, q := range queues {
		if _, lazy := q.Arguments["x-queue-mode"]; q.Type != broker.Quorum || q.Arguments["x-message-ttl"] != int64(60000) || lazy || len(queues) != 2 {
			t.Errorf("of %d queues one is %+v", len(queues), q)
		}
	}
	bindings, err := api.Bindings(t.Context(), "/")
	must(t, err)
	if len(bindings) != 1 || bindings[0].Destination != "jobs" || bindings[0].RoutingKey != "j" {
		t.Errorf("bindings are %+v", bindings)
	}
	if limit := limitOf(t, api, "/"); closed.Load() < 2 || limit == nil || *limit != 500 || m.Status.LongestPause == nil {
		t.Errorf("connections were closed %d times for %v, the limit is %v", closed.Load(), m.Status.LongestPause, limit)
	}
	if left := there.Exchanges("/"); len(left) != 1 {
		t.Errorf("exchanges are %+v", left)
	}
}

// A queue that gets dead letters by the default exchange has to wait for them. When Warren died while the vhost was closed, and the queue gone, the next one makes it anew and opens
// the vhost. Whoever deletes the object keeps all queues, and nothing of Warren.
func TestAVhostThatWasLeftClosedIsOpened(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	there := outside(t, namespace, "old", brokertest.V4)
	secret := connectionSecret(namespace, "old."+namespace+".svc:15671", "secret")
	secret.Name = "old"
	must(t, kube.Create(t.Context(), secret))
	none, five, api := int64(0), int64(5), admin(t, there)
	there.AddQueue(broker.Queue{VHost: "/", Name: "jobs", Durable: true, Ready: &none})
	there.AddQueue(broker.Queue{VHost: "/", Name: "retry", Durable: true, Ready: &five, Arguments: map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs"}})
	m := newMigration(namespace, inPlace, func(m *v1alpha1.QueueMigration) { m.Spec.Approved, m.Spec.Queues = true, m.Spec.Queues[:1] })
	must(t, kube.Create(t.Context(), m))
	movesTo(t, m, "H", "retry to be empty")

	must(t, api.PutLimit(t.Context(), broker.Limit{Of: "/", Name: broker.MaxConnections}))
	must(t, api.PutExchange(t.Context(), closure.Exclusive(string(m.UID), nil).Marker("/")))
	must(t, api.DeleteQueue(t.Context(), "/", "jobs"))
	eventually(t, "the queue is there, and the vhost open", func() error {
		q, err := api.Queue(t.Context(), "/", "jobs")
		if limit, left := limitOf(t, api, "/"), there.Exchanges("/"); err != nil || q.Type != broker.Quorum || limit != nil || len(left) > 0 {
			return fmt.Errorf("%+v, %w, limit %v, exchanges %+v", q, err, limit, left)
		}
		return hasEvent(t, namespace, m.Name, "VHostOpened")
	})
	must(t, kube.Delete(t.Context(), m))
	eventually(t, "the object is gone", func() error {
		if err := get(t, namespace, m.Name, m); !apierrors.IsNotFound(err) {
			return fmt.Errorf("it is there: %v, %+v", err, m.Status)
		}
		return nil
	})
	queues, err := api.Queues(t.Context(), "/")
	must(t, err)
	if len(queues) != 2 {
		t.Errorf("queues are %+v", queues)
	}
}
