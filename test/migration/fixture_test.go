//go:build broker

package migration

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

// overlap runs subtests at once, whatever -parallel allows: they mostly wait for timers.
func overlap(t *testing.T, tests map[string]func(*testing.T)) {
	var all sync.WaitGroup
	for name, test := range tests {
		all.Go(func() { t.Run(name, test) })
	}
	all.Wait()
}

// tenant is a vhost on a shared broker, with its own user: a conversion disconnects every user of its vhost.
type tenant struct {
	t      *testing.T
	at     *brokers.Broker
	vhost  string
	target broker.Target
	api    broker.Client
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// nameOf a test, for its namespace and vhosts.
func nameOf(t *testing.T) string {
	_, own, _ := strings.Cut(t.Name(), "/")
	return notInName.ReplaceAllString(strings.ToLower(own), "-")
}

func newTenant(t *testing.T, at *brokers.Broker, name string) *tenant {
	t.Helper()
	v := &tenant{t: t, at: at, vhost: name, target: at.Target()}
	v.target.Key, v.target.Username, v.target.Password = name, name, "secret"
	user := broker.User{Name: name, Password: v.target.Password, Tags: []string{broker.Administrator}}
	must(t, admin(t, at).PutUser(t.Context(), user))
	v.api = connect(t, v.target)
	must(t, v.api.PutVHost(t.Context(), name))
	must(t, v.api.PermitAll(t.Context(), name, name))
	return v
}

func (v *tenant) exchange(name, kind string, arguments map[string]any) {
	v.t.Helper()
	must(v.t, v.api.PutExchange(v.t.Context(), broker.Exchange{VHost: v.vhost, Name: name, Type: kind, Durable: true,
		Arguments: arguments}))
}

// queue declares a classic queue, and binds it by pairs of exchange and key.
func (v *tenant) queue(name string, arguments map[string]any, bindings ...string) {
	v.t.Helper()
	must(v.t, v.api.PutQueue(v.t.Context(), broker.Queue{VHost: v.vhost, Name: name, Durable: true, Arguments: arguments}))
	for i := 0; i < len(bindings); i += 2 {
		must(v.t, v.api.PutBinding(v.t.Context(), broker.Binding{VHost: v.vhost, Source: bindings[i], Destination: name,
			RoutingKey: bindings[i+1]}))
	}
}

// drop deletes a queue with its messages.
func (v *tenant) drop(queue string) {
	v.t.Helper()
	channel, done := v.channel()
	defer done()
	_, err := channel.QueueDelete(queue, false, false, false)
	must(v.t, err)
}

func (v *tenant) policy(name, queue string, definition map[string]any) {
	v.t.Helper()
	must(v.t, v.api.PutPolicy(v.t.Context(), broker.Policy{
		VHost: v.vhost, Name: name, Pattern: "^" + regexp.QuoteMeta(queue) + "$", ApplyTo: broker.ApplyToQueues, Definition: definition}))
}

// channel opens a connection, and waits while the vhost is closed.
func (v *tenant) channel() (channel *amqp.Channel, done func()) {
	v.t.Helper()
	address := url.URL{Scheme: "amqp", User: url.UserPassword(v.target.Username, v.target.Password), Host: v.target.Hosts,
		Path: "/" + v.vhost}
	var connection *amqp.Connection
	until(v.t, "vhost "+v.vhost+" accepts a connection", func() bool {
		var err error
		connection, err = amqp.Dial(address.String())
		return err == nil
	})
	channel, err := connection.Channel()
	must(v.t, err)
	return channel, func() { _ = connection.Close() }
}

// letter is a message with its address.
type letter struct {
	exchange, key string
	amqp.Publishing
}

// letters are n messages for one address.
func letters(n int, exchange, key, expiration string) (out []letter) {
	for i := range n {
		out = append(out, letter{exchange, key, amqp.Publishing{MessageId: fmt.Sprint(key, "-", i), Expiration: expiration}})
	}
	return out
}

// send publishes persistent messages, and waits for their confirms.
func (v *tenant) send(all []letter) {
	v.t.Helper()
	channel, done := v.channel()
	defer done()
	must(v.t, channel.Confirm(false))
	var confirms []*amqp.DeferredConfirmation
	for _, l := range all {
		l.DeliveryMode = amqp.Persistent
		confirm, err := channel.PublishWithDeferredConfirm(l.exchange, l.key, false, false, l.Publishing)
		must(v.t, err)
		confirms = append(confirms, confirm)
	}
	for _, confirm := range confirms {
		if !confirm.Wait() {
			v.t.Fatal("a message was not confirmed")
		}
	}
}

// confirms publishes a persistent message on a channel in confirm mode, and reports whether the broker has accepted it.
func confirms(t *testing.T, channel *amqp.Channel, l letter) bool {
	t.Helper()
	l.DeliveryMode = amqp.Persistent
	confirm, err := channel.PublishWithDeferredConfirm(l.exchange, l.key, false, false, l.Publishing)
	must(t, err)
	return confirm.Wait()
}

// refuses expects a nack for each message.
func (v *tenant) refuses(all ...letter) {
	v.t.Helper()
	channel, done := v.channel()
	defer done()
	must(v.t, channel.Confirm(false))

	for _, l := range all {
		if confirms(v.t, channel, l) || channel.IsClosed() {
			v.t.Errorf("a message for exchange %q with key %q gets no nack", l.exchange, l.key)
		}
	}
}

func (v *tenant) ready(queue string) int {
	v.t.Helper()
	channel, done := v.channel()
	defer done()
	n, err := brokers.Ready(channel, queue)
	must(v.t, err)
	return n
}

// take receives what a queue holds now, and then acknowledges or rejects each message. It returns the acknowledged ones.
func (v *tenant) take(queue string, rejects func(amqp.Delivery) bool) (acknowledged []amqp.Delivery) {
	v.t.Helper()
	n := v.ready(queue)
	if n == 0 {
		return nil
	}
	channel, done := v.channel()
	v.t.Cleanup(done) // a channel that closes at once may not have passed all rejections on to a quorum queue
	must(v.t, channel.Qos(n, 0, false))
	deliveries, err := channel.Consume(queue, "take", false, false, false, false, nil)
	must(v.t, err)
	var all []amqp.Delivery
	for range n {
		select {
		case d := <-deliveries:
			all = append(all, d)
		case <-time.After(time.Minute):
			v.t.Fatalf("queue %s delivered %d of %d messages", queue, len(all), n)
		}
	}
	must(v.t, channel.Cancel("take", false))
	for _, d := range all {
		if rejects != nil && rejects(d) {
			must(v.t, d.Reject(false))
			continue
		}
		must(v.t, d.Ack(false))
		acknowledged = append(acknowledged, d)
	}
	_, err = brokers.Ready(channel, queue) // a round trip, so that the broker has them all
	must(v.t, err)
	return acknowledged
}

func every(amqp.Delivery) bool { return true }

// gets waits until a queue holds n messages, and checks their routing key.
func (v *tenant) gets(queue string, n int, key string) {
	v.t.Helper()
	seen := map[string]bool{}
	defer func() { v.t.Logf("%d of %d messages reached %s", len(seen), n, queue) }()
	until(v.t, fmt.Sprintf("%d messages reach %s", n, queue), func() bool {
		for _, d := range v.take(queue, nil) {
			if seen[d.MessageId] = true; d.RoutingKey != key {
				v.t.Fatalf("message %s has routing key %q", d.MessageId, d.RoutingKey)
			}
		}
		return len(seen) >= n || !sleep(v.t.Context(), time.Second)
	})
}

// helpers returns the queues, exchanges and shovels of migrations in the vhost.
func (v *tenant) helpers() (names []string) {
	v.t.Helper()
	queues, err := v.api.Queues(v.t.Context(), v.vhost, broker.WithoutCounts)
	must(v.t, err)
	exchanges, err := v.api.Exchanges(v.t.Context(), v.vhost)
	must(v.t, err)
	shovels, err := v.api.Shovels(v.t.Context())
	must(v.t, err)
	add := func(vhost, name string) {
		if vhost == v.vhost && ownership.OfName(name).IsMove() {
			names = append(names, name)
		}
	}
	for _, q := range queues {
		add(q.VHost, q.Name)
	}
	for _, e := range exchanges {
		add(e.VHost, e.Name)
	}
	for _, s := range shovels {
		add(s.VHost, s.Name)
	}
	return names
}

// settled waits until the broker has run for long enough that Warren replaces queues on it.
func (v *tenant) settled() {
	v.t.Helper()
	until(v.t, "the broker has run for a minute", func() bool {
		nodes, err := v.api.Nodes(v.t.Context())
		must(v.t, err)
		return (nodes[0].Uptime != nil && *nodes[0].Uptime >= 55_000) || !sleep(v.t.Context(), time.Second)
	})
}

// move is a QueueMigration with its own namespace and operator. In place, from and to are the same.
type move struct {
	t        *testing.T
	from, to *tenant
	object   *v1alpha1.QueueMigration
	*program
}

// newMove prepares a migration that turns the queues into quorum queues. It is not applied yet.
func newMove(from, to *tenant, queues ...string) *move {
	t := from.t
	t.Helper()
	secret := func(name string) v1alpha1.SplitSource {
		return v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: name}}
	}
	m := &move{t: t, from: from, to: to, object: &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: from.vhost,
		Name: "move"}}}
	spec := &m.object.Spec
	spec.Source, spec.VHost, spec.Strategy, spec.Approved = secret("source"), from.vhost, v1alpha1.StrategyShovel, from == to
	spec.ClientsDeclareQuorum = true
	spec.MaxInFlight, spec.MaxPause.Duration = new(int32(50)), time.Minute
	must(t, lab.Connect(t.Context(), from.vhost, "source", from.target))
	if from != to {
		spec.Target, spec.WorkloadClass, spec.Quiet.Duration = secret("target"), "worker", 15*time.Second
		must(t, lab.Secret(t.Context(), from.vhost, "target", to.target))
	}
	for _, name := range queues {
		spec.Queues = append(spec.Queues, v1alpha1.MigratedQueue{Name: name, Type: v1alpha1.SplitToQuorum})
	}
	m.program = run(t, operator.Settings{Namespace: from.vhost, Poll: 3 * time.Second}, func() string {
		_ = lab.Kube.Get(context.Background(), client.ObjectKeyFromObject(m.object), m.object)
		return fmt.Sprintf("status: %+v", m.object.Status)
	})
	return m
}

// apply creates the object from its spec alone.
func (m *move) apply() {
	m.t.Helper()
	m.object = &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: m.object.Namespace, Name: m.object.Name},
		Spec: m.object.Spec}
	must(m.t, lab.Kube.Create(m.t.Context(), m.object))
}

func (m *move) await(what string, holds func(*v1alpha1.QueueMigrationStatus) bool) {
	m.t.Helper()
	said := ""
	await(m.t, m.object, what, func() bool {
		s := &m.object.Status
		if c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady); c != nil && s.Ledger+c.Message != said {
			said = s.Ledger + c.Message
			m.t.Logf("%s %s %s", time.Now().Format(time.TimeOnly), s.Ledger, c.Message)
		}
		return holds(s) || !sleep(m.t.Context(), 500*time.Millisecond)
	})
}

// finishes waits until the migration is Ready, and checks that it left no helper object.
func (m *move) finishes() {
	m.t.Helper()
	m.await("all queues have moved", func(s *v1alpha1.QueueMigrationStatus) bool {
		return meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionMoved)
	})
	if !meta.IsStatusConditionTrue(m.object.Status.Conditions, v1alpha1.ConditionReady) {
		m.t.Errorf("it is not Ready: %+v", m.object.Status.Conditions)
	}
	if left := append(m.from.helpers(), m.to.helpers()...); len(left) > 0 {
		m.t.Errorf("left on the brokers: %v", left)
	}
}

func (m *move) blockedBy(names ...string) {
	m.t.Helper()
	m.await("it is blocked by "+strings.Join(names, ", "), func(s *v1alpha1.QueueMigrationStatus) bool {
		if strings.Trim(s.Ledger, ".") != "" {
			m.t.Fatalf("it has begun: %s", s.Ledger)
		}
		for _, name := range names {
			if len(s.Blocked) == 0 || !strings.Contains(s.Blocked[0].Why, name) {
				return false
			}
		}
		return true
	})
}

// remove deletes the object and waits until it is gone.
func (m *move) remove() {
	m.t.Helper()
	must(m.t, lab.Kube.Delete(m.t.Context(), m.object))
	until(m.t, "the QueueMigration is gone", func() bool {
		return apierrors.IsNotFound(lab.Kube.Get(m.t.Context(), client.ObjectKeyFromObject(m.object), &v1alpha1.QueueMigration{}))
	})
}

// prune deletes the object without any cleanup, as happens when its cluster is deleted with it. The operator is stopped afterwards.
func (m *move) prune() {
	m.t.Helper()
	m.operator.Kill()
	must(m.t, lab.Kube.Patch(m.t.Context(), m.object, client.RawPatch("application/merge-patch+json",
		[]byte(`{"metadata":{"finalizers":null}}`))))
	m.remove()
}

func (m *move) routes() string {
	m.t.Helper()
	var routes corev1.ConfigMap
	must(m.t, lab.Kube.Get(m.t.Context(), client.ObjectKey{Namespace: m.object.Namespace, Name: m.object.Name + "-routes"}, &routes))
	return routes.Data["routes.json"]
}

func (m *move) hasEvent(reason string) {
	m.t.Helper()
	until(m.t, "there is an event "+reason, func() bool {
		var events corev1.EventList
		must(m.t, lab.Kube.List(m.t.Context(), &events, client.InNamespace(m.object.Namespace), client.MatchingFields{"reason": reason}))
		return len(events.Items) > 0
	})
}

type table = map[string]any

// tenants on two brokers, or one tenant twice.
func tenants(t *testing.T, source, target *brokers.Broker) (from, to *tenant) {
	if from = newTenant(t, source, nameOf(t)); source == target {
		return from, from
	}
	return from, newTenant(t, target, nameOf(t))
}

// orders is a queue q behind a topic exchange, whose dead letters find queue dead only by their routing key.
func (v *tenant) orders(arguments table) {
	v.exchange("ev", "topic", nil)
	v.exchange("dlx", "topic", nil)
	v.queue("q", arguments, "ev", "order.*")
	v.queue("dead", nil, "dlx", "order.*")
}

// subscribe consumes from a new exclusive queue with one binding.
func (v *tenant) subscribe(exchange, key string) (channel *amqp.Channel, queue string, deliveries <-chan amqp.Delivery, done func()) {
	channel, done = v.channel()
	q, err := channel.QueueDeclare("", false, true, true, false, nil)
	must(v.t, err)
	must(v.t, channel.QueueBind(q.Name, key, exchange, false, nil))
	deliveries, err = channel.Consume(q.Name, "", false, false, false, false, nil)
	must(v.t, err)
	return channel, q.Name, deliveries, done
}

func start(t *testing.T, version, name string) *brokers.Broker {
	t.Helper()
	b, err := brokers.Start(version, fmt.Sprintf("move-%s-%d", name, os.Getpid()))
	t.Cleanup(func() { must(t, b.Stop()) })
	must(t, err)
	return b
}
