//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	warren "github.com/warren-mq/warren/client"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

// Classic queues become quorum queues of the same names, on each line, while applications publish to them by the default exchange and by another one, with the
// client library and without it. One holds a backlog that nobody consumes. Warren is killed again and again. Each message that was confirmed is consumed.
func TestClassicQueuesBecomeQuorumQueues(t *testing.T) {
	for _, b := range []**brokers.Broker{&old, &now} {
		t.Run((*b).Version, func(t *testing.T) {
			t.Parallel()
			p := newPlace(t, *b)
			ctx, stop := context.WithCancel(context.Background())
			defer stop()
			var apps sync.WaitGroup
			defer apps.Wait()
			defer stop()
			a := newAccount()
			a.slow = time.Millisecond
			router := p.library(t)
			publish(ctx, t, &apps, router, "", a, warren.Message{Queue: "worker.jobs"}, warren.Message{Exchange: "worker.post", Key: "m"})
			consume(ctx, t, &apps, router, a, "worker.jobs", "worker.mail")
			p.plain(ctx, &apps, a, "worker.plain", 0)
			parked := newAccount()
			p.plain(ctx, &apps, parked, "worker.parked", 3000)
			consume(ctx, t, &apps, router, a, "worker.plain")
			await(t, p.object, "nothing begins without approval", func() bool { return strings.Contains(p.object.Status.WaitsFor, "spec.approved") })
			edited := p.object.DeepCopy()
			edited.Spec.Approved = true
			must(t, lab.Kube.Patch(t.Context(), edited, client.MergeFrom(p.object)))
			began := time.Now()
			p.killed(ctx, &apps)
			await(t, p.object, "all are quorum queues", func() bool {
				return meta.IsStatusConditionTrue(p.object.Status.Conditions, v1alpha1.ConditionReady)
			})
			took := time.Since(began)
			consume(ctx, t, &apps, router, parked, "worker.parked")
			a.end(t)
			parked.end(t)
			p.whole(t)
			t.Logf("%d messages confirmed, the longest wait for one %s; all took %s, the vhost was closed for %v at most", a.count()+parked.count(), a.longest, took, p.object.Status.LongestPause)
		})
	}
}

// place is a vhost with queues. Nobody else's users may enter it, since their connections are closed.
type place struct {
	at     *brokers.Broker
	vhost  string
	api    broker.Client
	object *v1alpha1.QueueMigration
	*program
}

var placeQueues = []string{"worker.jobs", "worker.mail", "worker.plain", "worker.parked"}

func newPlace(t *testing.T, at *brokers.Broker) *place {
	t.Helper()
	name, ctx := "place-"+strings.ReplaceAll(at.Version, ".", "-"), t.Context()
	guest := admin(t, at)
	target := at.Target()
	target.Key, target.Username, target.Password = name, name, "of its own"
	must(t, guest.PutUser(ctx, broker.User{Name: name, Password: target.Password, Tags: []string{broker.Administrator}}))
	must(t, guest.PutUser(ctx, broker.User{Name: name + "-app", Password: "secret"}))
	api, err := management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(target)
	must(t, err)
	must(t, api.PutVHost(ctx, name))
	must(t, api.PermitAll(ctx, name, name))
	must(t, api.PermitAll(ctx, name+"-app", name))
	p := &place{at: at, vhost: name, api: api, object: &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: "to-quorum"}, Spec: v1alpha1.QueueMigrationSpec{
		Source: v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "rabbit"}}, VHost: name, Strategy: v1alpha1.StrategyShovel,
		ClientsDeclareQuorum: true,
	}}}
	if strings.HasPrefix(at.Version, "3.") {
		must(t, api.PutPolicy(ctx, broker.Policy{VHost: name, Name: "ha-all", Pattern: ".*", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"}}))
	}
	must(t, api.PutExchange(ctx, broker.Exchange{VHost: name, Name: "worker.post", Type: "direct", Durable: true}))
	for _, queue := range placeQueues {
		must(t, api.PutQueue(ctx, broker.Queue{VHost: name, Name: queue, Durable: true, Arguments: map[string]any{"x-max-length": 1 << 30}}))
		p.object.Spec.Queues = append(p.object.Spec.Queues, v1alpha1.MigratedQueue{Name: queue, Type: v1alpha1.SplitToQuorum})
	}
	must(t, api.PutBinding(ctx, broker.Binding{VHost: name, Source: "worker.post", Destination: "worker.mail", RoutingKey: "m"}))
	must(t, lab.Kube.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	must(t, lab.Secret(ctx, name, "rabbit", target))
	must(t, lab.Kube.Create(ctx, p.object))
	p.program = run(t, operator.Settings{Namespace: name, Poll: 2 * time.Second}, func() string {
		_ = lab.Kube.Get(context.Background(), client.ObjectKeyFromObject(p.object), p.object)
		return fmt.Sprintf("status: %+v", p.object.Status)
	})
	return p
}

// library is an application with the client library.
func (p *place) library(t *testing.T) *warren.Router {
	t.Helper()
	router, err := warren.FromEnv(warren.Environ([]string{
		"RMQ_WORKER_HOSTS=" + p.at.Target().Hosts, "RMQ_VHOST=" + p.vhost, "RMQ_USERNAME=" + p.vhost + "-app", "RMQ_PASSWORD=secret",
	}), warren.Name(t.Name()))
	must(t, err)
	t.Cleanup(func() {
		ended, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		_ = router.Close(ended)
	})
	return router
}

// plain publishes to a queue with nothing but the protocol, and connects again when it is cut off. It ends after n messages, with 0 when the account does.
func (p *place) plain(ctx context.Context, apps *sync.WaitGroup, a *account, queue string, n int) {
	address, _ := url.Parse(p.at.AMQP)
	address.User = url.UserPassword(p.vhost+"-app", "secret")
	first := make(chan struct{})
	apps.Go(func() {
		if n > 0 {
			defer close(first)
		}
		for i := 0; ctx.Err() == nil && a.goesOn() && (n == 0 || i < n); {
			connection, err := amqp.Dial(address.String() + "/" + url.PathEscape(p.vhost))
			if err != nil {
				time.Sleep(20 * time.Millisecond) // the vhost may be closed
				continue
			}
			i = publishFrom(ctx, connection, a, queue, i, n)
			_ = connection.Close()
		}
	})
	if n > 0 {
		<-first
	}
}

// publishFrom message i on until the connection ends, and say which is the next.
func publishFrom(ctx context.Context, connection *amqp.Connection, a *account, queue string, i, n int) int {
	channel, err := connection.Channel()
	if err != nil || channel.Confirm(false) != nil {
		return i
	}
	for ; ctx.Err() == nil && a.goesOn() && (n == 0 || i < n); i++ {
		id, began := fmt.Sprintf("%s-%d", queue, i), time.Now()
		confirmation, err := channel.PublishWithDeferredConfirm("", queue, false, false, amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: id})
		if err != nil || !confirmation.Wait() {
			return i
		}
		a.confirm(id, began)
		if n == 0 {
			time.Sleep(2 * time.Millisecond) // its rate
		}
	}
	return i
}

// whole: queues are quorum queues with what they had, and nothing is left of Warren.
func (p *place) whole(t *testing.T) {
	t.Helper()
	queues, err := p.api.Queues(t.Context(), p.vhost)
	must(t, err)
	became := 0
	for _, q := range queues {
		if q.Type == broker.Quorum && q.Arguments["x-max-length"] == int64(1<<30) && slices.Contains(placeQueues, q.Name) {
			became++
		} else if !strings.HasSuffix(q.Name, ".dead-letters") { // which consumers make
			t.Errorf("queue %s is %+v", q.Name, q)
		}
	}
	if became != len(placeQueues) {
		t.Errorf("%d queues became quorum queues", became)
	}
	bindings, err := p.api.Bindings(t.Context(), p.vhost)
	must(t, err)
	if len(bindings) != 1 || bindings[0].Destination != "worker.mail" || bindings[0].RoutingKey != "m" {
		t.Errorf("bindings are %+v", bindings)
	}
	limits, err := p.api.Limits(t.Context())
	must(t, err)
	for _, l := range limits {
		if l.Of == p.vhost {
			t.Errorf("a limit is left: %+v", l)
		}
	}
	exchanges, err := p.api.Exchanges(t.Context(), p.vhost)
	must(t, err)
	for _, e := range exchanges {
		if strings.HasPrefix(e.Name, "warren-") {
			t.Errorf("exchange %s is left", e.Name)
		}
	}
	shovels, err := p.api.Shovels(t.Context())
	must(t, err)
	for _, s := range shovels {
		if s.VHost == p.vhost {
			t.Errorf("shovel %s is left", s.Name)
		}
	}
}
