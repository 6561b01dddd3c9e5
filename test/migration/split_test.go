//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	warren "github.com/warren-mq/warren/client"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

const (
	eachClass = 6   // queues, and a dead-letter queue for each that its consumers make
	backlog   = 500 // messages in each of them before anybody consumes
)

// A cluster of 3.10 with two classes of queues, all with messages in them, becomes two of 4.3 by a plan that somebody approves, while applications publish
// and consume. They log in on the new clusters as on the old one. Warren is killed again and again. Each message that was confirmed is consumed. Old queues are
// deleted as soon as nobody uses them, and applications go on.
func TestAClusterIsSplitUnderItsApplications(t *testing.T) {
	s := newSplitScene(t, "split", func(spec *v1alpha1.ClusterSplitSpec) {
		spec.SourceRetention = &metav1.Duration{}
		spec.Migration.Strategy, spec.Migration.MessagesPerSecond = v1alpha1.StrategyShovel, new(int64(400))
	})
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var apps sync.WaitGroup
	defer apps.Wait()
	defer stop()
	a := newAccount()
	a.slow = 20 * time.Millisecond // so that there are messages in the queues when they move
	router := follow(ctx, t, &apps, 300*time.Millisecond, s.routes, "RMQ_USERNAME=app", "RMQ_PASSWORD=secret")
	s.fill(router, "before", backlog, a)
	publish(ctx, t, &apps, router, "", a, s.to...)
	consume(ctx, t, &apps, router, a, s.queues...)
	s.approve(4 * eachClass)
	s.killed(ctx, &apps)
	began := time.Now()
	s.await("all queues have moved", func(c []metav1.Condition) bool { return meta.IsStatusConditionTrue(c, v1alpha1.ConditionMoved) })
	if want := fmt.Sprintf("%d/%d", 4*eachClass, 4*eachClass); s.object.Status.Moved != want || !meta.IsStatusConditionTrue(s.object.Status.Conditions, v1alpha1.ConditionReady) {
		t.Errorf("the status is %+v", s.object.Status)
	}
	moved := time.Since(began)
	a.end(t)
	s.await("old queues are deleted", func(c []metav1.Condition) bool {
		return meta.IsStatusConditionTrue(c, v1alpha1.ConditionOldQueuesRemoved)
	})
	removed := time.Since(began)
	queues, err := admin(t, old).Queues(t.Context(), s.object.Namespace)
	must(t, err)
	if queues = slices.DeleteFunc(queues, broker.IsPlaceholder); len(queues) > 0 {
		t.Errorf("the old cluster has %+v", queues)
	}
	s.fill(router, "after", 10, a)
	a.end(t)
	t.Logf("%d queues had moved after %s, and were deleted on the old cluster after %s; %d messages confirmed, the longest wait for one %s",
		4*eachClass, moved.Round(time.Second), removed.Round(time.Second), a.count(), a.longest)
}

// splitScene is a ClusterSplit with its clusters and queues.
type splitScene struct {
	t       *testing.T
	object  *v1alpha1.ClusterSplit
	queues  []string
	to      []warren.Message
	address map[string]*brokers.Broker // by the name that applications are told
	*program
}

func newSplitScene(t *testing.T, name string, edit func(*v1alpha1.ClusterSplitSpec)) *splitScene {
	t.Helper()
	s := &splitScene{t: t, address: map[string]*brokers.Broker{}, object: &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: "one-to-two"}}}
	s.object.Spec = v1alpha1.ClusterSplitSpec{
		MaxMessageSize: new(resource.MustParse("16Mi")),

		Source:           v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "old-rabbit"}},
		Relays:           v1alpha1.RelaysNever,
		UnassignedQueues: v1alpha1.UnassignedLeave, // of other tests
		Migration:        v1alpha1.SplitMigration{MaxInFlight: 2 * eachClass, Quiet: metav1.Duration{Duration: 15 * time.Second}},
	}
	edit(&s.object.Spec)
	must(t, lab.Connect(t.Context(), name, "old-rabbit", old.Target()))
	another, err := brokers.Start("4.3.6", fmt.Sprintf("move-another-%d", os.Getpid()))
	t.Cleanup(func() { must(t, another.Stop()) })
	must(t, err)
	network, err := operator.NewNetwork(0)
	must(t, err)
	t.Cleanup(network.Close)
	for class, b := range map[string]*brokers.Broker{"runtime": now, "worker": another} {
		c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: class}, Spec: v1alpha1.WorkloadClusterSpec{
			WorkloadClass: class, Version: "4.3", Replicas: new(int32(1)), Plugins: []string{"rabbitmq_shovel", "rabbitmq_shovel_management"}}}
		must(t, errors.Join(lab.Kube.Create(t.Context(), c), network.Front(c, b)))
		s.address[fmt.Sprintf("%s:%d", desired.ClientHost(name, class), desired.PortAMQP)] = b
	}
	s.fillSource()
	hosts, err := lab.Hosts(network.Address, network.Hosts())
	must(t, err)
	pods, err := lab.Play(context.Background(), name)
	must(t, err)
	t.Cleanup(func() { must(t, pods.Stop()) })
	must(t, lab.Kube.Create(t.Context(), s.object))
	s.program = run(t, operator.Settings{Namespace: name, Poll: 2 * time.Second, HostsFile: hosts}, func() string {
		var migrations v1alpha1.QueueMigrationList
		_ = lab.Kube.List(context.Background(), &migrations, client.InNamespace(name))
		out := fmt.Sprintf("status: %+v", s.object.Status)
		for _, m := range migrations.Items {
			out += fmt.Sprintf("\n%s: %+v", m.Name, m.Status)
		}
		return out
	})
	return s
}

// approve the plan as soon as nothing is in the way of it, and so many queues are to move.
func (s *splitScene) approve(move int32) {
	s.t.Helper()
	s.await("no queue is blocked", func(c []metav1.Condition) bool {
		return meta.IsStatusConditionTrue(c, v1alpha1.ConditionExecutable) && s.object.Status.Plan.Move == move
	})
	approved := s.object.DeepCopy()
	approved.Spec.ApprovedPlan = s.object.Status.Plan.Hash
	must(s.t, lab.Kube.Patch(s.t.Context(), approved, client.MergeFrom(s.object)))
}

// fillSource makes queues of two classes on the old cluster. The last two of each are behind an exchange.
func (s *splitScene) fillSource() {
	api, ctx, vhost := admin(s.t, old), s.t.Context(), s.object.Namespace
	must(s.t, api.PutVHost(ctx, vhost))
	must(s.t, api.PermitAll(ctx, old.Username, vhost))
	must(s.t, api.PutUser(ctx, broker.User{Name: "app", Password: "secret"}))
	must(s.t, api.PermitAll(ctx, "app", vhost))
	for _, class := range []string{"runtime", "worker"} {
		s.object.Spec.Classes = append(s.object.Spec.Classes, v1alpha1.SplitClass{
			Name: class, Queues: []string{"^" + class + `\.`}, VHosts: []string{vhost}, ClientsDeclareQuorum: true,
			Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: class}}})
		must(s.t, api.PutExchange(ctx, broker.Exchange{VHost: vhost, Name: class, Type: "topic", Durable: true}))
		for i := range eachClass {
			queue := fmt.Sprintf("%s.%d", class, i)
			s.queues = append(s.queues, queue)
			must(s.t, api.PutQueue(ctx, broker.Queue{VHost: vhost, Name: queue, Durable: true}))
			to := warren.Message{Queue: queue}
			if i >= eachClass-2 {
				to = warren.Message{Exchange: class, Key: queue}
				must(s.t, api.PutBinding(ctx, broker.Binding{VHost: vhost, Source: class, Destination: queue, RoutingKey: queue}))
			}
			s.to = append(s.to, to)
		}
	}
}

// fill each queue with n messages. when is in the ids.
func (s *splitScene) fill(router *warren.Router, when string, n int, a *account) {
	publisher, err := router.Publisher(s.t.Context())
	must(s.t, err)
	var all sync.WaitGroup
	for _, to := range s.to {
		all.Go(func() {
			for i := range n {
				message := to
				message.ID = fmt.Sprintf("%s.%s%s-%d", when, to.Queue, to.Key, i)
				if err := publisher.Publish(s.t.Context(), message); err != nil {
					s.t.Errorf("publish %s: %v", message.ID, err)
					return
				}
				a.confirm(message.ID, time.Now())
			}
		})
	}
	all.Wait()
}

// routes of the split, with the addresses that its clusters have for this test.
func (s *splitScene) routes() string {
	var routes corev1.ConfigMap
	for range 600 {
		if lab.Kube.Get(context.Background(), client.ObjectKey{Namespace: s.object.Namespace, Name: execution.RoutesName(s.object)}, &routes) == nil {
			break
		}
		time.Sleep(100 * time.Millisecond) // Warren makes it with its first plan
	}
	out := string(routes.BinaryData[execution.RoutesKey(s.object.Namespace)])
	for told, b := range s.address {
		out = strings.ReplaceAll(out, told, b.Target().Hosts)
	}
	return out
}

func (s *splitScene) await(what string, holds func([]metav1.Condition) bool) {
	s.t.Helper()
	await(s.t, s.object, what, func() bool { return holds(s.object.Status.Conditions) })
}
