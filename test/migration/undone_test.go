//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// The classic queues of 3.10 have become quorum queues of two clusters of 4.3, and go back into what they were, one class by its consumers and one by shovels, while Warren is
// killed again and again. Applications follow by the routes of the split, and none is started anew. Each message that was confirmed, before, between and after, is consumed.
func TestASplitIsUndoneUnderItsApplications(t *testing.T) {
	s := newSplitScene(t, "undone", func(*v1alpha1.ClusterSplitSpec) {})
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var apps sync.WaitGroup
	defer apps.Wait()
	defer stop()
	a := newAccount()
	a.slow = 2 * time.Millisecond
	router := follow(ctx, t, &apps, 300*time.Millisecond, s.routes, "RMQ_USERNAME=app", "RMQ_PASSWORD=secret")
	publish(ctx, t, &apps, router, "", a, s.to...)
	consume(ctx, t, &apps, router, a, s.queues...)
	s.approve(4 * eachClass)
	s.await("all queues have moved", func(c []metav1.Condition) bool { return meta.IsStatusConditionTrue(c, v1alpha1.ConditionMoved) })
	forth := a.count()

	back := s.wayBack()
	must(t, lab.Kube.Delete(t.Context(), s.object))
	until(t, "the split is gone", func() bool {
		return apierrors.IsNotFound(lab.Kube.Get(t.Context(), client.ObjectKeyFromObject(s.object), &v1alpha1.ClusterSplit{}))
	})
	must(t, lab.Kube.Create(t.Context(), &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: s.object.Namespace, Name: "way-back"}, Spec: v1alpha1.QueuePolicySpec{
		ClusterRef: &v1alpha1.PolicyClusterReference{Name: "worker"}, VHost: s.object.Namespace, Pattern: ".*", Replication: v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationNone},
		HardLimits: &v1alpha1.HardLimits{DeliveryLimit: new(int64(-1))},
	}}))
	for _, m := range back {
		must(t, lab.Kube.Create(t.Context(), m))
	}
	s.killed(ctx, &apps)
	for _, m := range back {
		await(t, m, "queues of "+m.Spec.WorkloadClass+" are back", func() bool { return meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionReady) })
	}
	between := a.count() - forth
	a.end(t)
	s.fill(router, "after", 10, a)
	a.end(t)
	s.isOn(old, broker.Classic, 1)
	s.isOn(now, broker.Quorum, 0)
	t.Logf("%d messages were confirmed before the way back and %d on it, the longest wait for one %s", forth, between, a.longest)
}

// wayBack of all migrations of the split, as the guide makes them: of one class by shovels, for which the old broker has to know where the new one is.
func (s *splitScene) wayBack() (back []*v1alpha1.QueueMigration) {
	s.t.Helper()
	var forth v1alpha1.QueueMigrationList
	must(s.t, lab.Kube.List(s.t.Context(), &forth, client.InNamespace(s.object.Namespace), client.MatchingLabels{v1alpha1.LabelSplit: s.object.Name}))
	for _, was := range forth.Items {
		m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: was.Namespace, Name: "back-" + was.Name}, Spec: v1alpha1.QueueMigrationSpec{
			Source: was.Spec.Target, Target: was.Spec.Source, VHost: was.Spec.VHost, WorkloadClass: was.Spec.WorkloadClass, DeadLetterExchanges: was.Spec.DeadLetterExchanges,
			Quiet: was.Spec.Quiet, UndoneSplit: s.object.Name,
		}}
		if m.Spec.WorkloadClass == "worker" {
			from := s.address[fmt.Sprintf("%s:%d", desired.ClientHost(was.Namespace, "worker"), desired.PortAMQP)]
			must(s.t, admin(s.t, from).PermitAll(s.t.Context(), from.Username, was.Spec.VHost))
			must(s.t, lab.Secret(s.t.Context(), was.Namespace, "worker", from.Target()))
			m.Spec.Strategy, m.Spec.Source = v1alpha1.StrategyShovel, v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "worker"}}
		}
		for _, q := range was.Spec.Queues {
			m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: q.Name})
		}
		back = append(back, m)
	}
	return back
}

// isOn waits until the queues on a broker have so many consumers each, and sees that they are of a type and empty.
func (s *splitScene) isOn(at *brokers.Broker, kind broker.QueueType, consumers int64) {
	s.t.Helper()
	api := admin(s.t, at)
	until(s.t, "the applications are where the queues are", func() bool { // statistics are late
		queues, err := api.Queues(s.t.Context(), s.object.Namespace)
		must(s.t, err)
		for _, q := range queues {
			if strings.HasSuffix(q.Name, ".dead-letters") { // which consumers make
				continue
			}
			if q.Type != kind {
				s.t.Fatalf("queue %s is %s", q.Name, q.Type)
			}
			one, err := api.Queue(s.t.Context(), q.VHost, q.Name) // a list does not say consumers
			must(s.t, err)
			if one.Messages == nil || *one.Messages > 0 || one.Consumers == nil || *one.Consumers != consumers {
				return false
			}
		}
		return len(queues) > 0
	})
}
