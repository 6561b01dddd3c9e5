//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
)

// Each password is also the name of a Secret that holds it.
const (
	firstPassword  = "first-password"
	secondPassword = "second-password"
)

type brokerLogin struct{ user, password, vhost string }

func loginOf(user string) brokerLogin {
	return brokerLogin{user: user, password: firstPassword, vhost: "/"}
}

// clusterService returns the Service of a cluster, given its own name or that of a class Service that leads to it.
func clusterService(ctx context.Context, name string) (*corev1.Service, error) {
	service := &corev1.Service{}
	err := k.Client.Get(ctx, dayTwoKey(name), service)
	if err != nil || service.Spec.ExternalName == "" {
		return service, err
	}

	home, _, _ := strings.Cut(service.Spec.ExternalName, ".")
	return clusterService(ctx, home)
}

// dial connects through a Service, so it reaches only the nodes that applications reach. It uses TLS if the cluster requires that.
func (l brokerLogin) dial(ctx context.Context, serviceName string) (*amqp.Connection, error) {
	service, err := clusterService(ctx, serviceName)
	if err != nil {
		return nil, err
	}

	config := amqp.Config{
		SASL:  []amqp.Authentication{&amqp.PlainAuth{Username: l.user, Password: l.password}},
		Vhost: l.vhost,
		Dial:  amqp.DefaultDial(10 * time.Second),
	}
	hasPlaintext := slices.ContainsFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == 5672 })
	if hasPlaintext {
		return amqp.DialConfig("amqp://"+service.Spec.ClusterIP, config)
	}

	var admin corev1.Secret
	if err := k.Client.Get(ctx, dayTwoKey(service.Name+"-admin"), &admin); err != nil {
		return nil, err
	}
	config.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: serviceName + "." + dayTwoNamespace + ".svc"}
	config.TLSClientConfig.RootCAs.AppendCertsFromPEM(admin.Data["ca.crt"])
	return amqp.DialConfig("amqps://"+service.Spec.ClusterIP, config)
}

// use runs a function on a new connection, with publisher confirms.
func (l brokerLogin) use(ctx context.Context, service string, do func(*amqp.Channel) error) error {
	connection, err := l.dial(ctx, service)
	if err != nil {
		return fmt.Errorf("connect %s to %s: %w", l.user, service, err)
	}

	disconnect := func() { _ = connection.CloseDeadline(time.Now().Add(5 * time.Second)) }
	defer disconnect()
	stop := context.AfterFunc(ctx, disconnect)
	defer stop()

	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	if err := channel.Confirm(false); err != nil {
		return err
	}
	return do(channel)
}

// keepUsing reconnects until the context ends. A client that cannot do so shows as messages that do not arrive.
func (l brokerLogin) keepUsing(ctx context.Context, service string, do func(*amqp.Channel) error) {
	for retry := time.Tick(time.Second); ctx.Err() == nil; <-retry {
		_ = l.use(ctx, service, do)
	}
}

// publishConfirmed does not set mandatory: most applications do not, so a missing binding loses their messages.
func publishConfirmed(ctx context.Context, channel *amqp.Channel, key, body string) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()

	message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: []byte(body)}
	confirm, err := channel.PublishWithDeferredConfirmWithContext(ctx, "events", key, false, false, message)
	if err != nil {
		return err
	}

	acknowledged, err := confirm.WaitContext(ctx)
	if err == nil && !acknowledged {
		return fmt.Errorf("the broker did not confirm %q", body)
	}
	return err
}

// watchedQueue is an application's queue, with one consumer behind the Service of its class and one on the control.
type watchedQueue struct {
	name, class string
	arguments   amqp.Table
	// exchange defaults to events, and owner to the user app.
	exchange string
	owner    brokerLogin
	// counted queues get the counted traffic, besides the probes.
	counted bool

	stopConsumers context.CancelFunc
}

func (q *watchedQueue) login() brokerLogin { return cmp.Or(q.owner, loginOf("app")) }

// declare declares the queue with its exchange and bindings.
func (q *watchedQueue) declare(t *testing.T, services ...string) {
	t.Helper()
	exchange := cmp.Or(q.exchange, "events")
	keys := []string{q.name, "all.*"}
	if q.counted {
		keys = append(keys, countedKey)
	}

	for _, service := range services {
		succeed(t, q.login().use(t.Context(), service, func(channel *amqp.Channel) error {
			succeed(t, channel.ExchangeDeclare(exchange, amqp.ExchangeTopic, true, false, false, false, nil))

			_, err := channel.QueueDeclare(q.name, true, false, false, false, q.arguments)
			for _, key := range keys {
				err = errors.Join(err, channel.QueueBind(q.name, key, exchange, false, nil))
			}
			return err
		}))
	}
}

// addQueue starts a new application on the split and on the control.
func (d *dayTwo) addQueue(t *testing.T, q *watchedQueue) {
	t.Helper()
	q.declare(t, "shop-"+q.class, "control")
	d.watch(q)
}

// addCountedQueue adds a queue that has to get all counted traffic from its return on.
func (d *dayTwo) addCountedQueue(t *testing.T, name, class string) *watchedQueue {
	t.Helper()
	q := &watchedQueue{name: name, class: class, counted: true}
	d.addQueue(t, q)
	d.awaitSpread(t)
	d.counted.wantConfirms(t)

	// The messages from before its bindings had spread are due only in the other queues.
	q.counted = false
	d.wantNothingLost(t)
	q.counted = true
	return q
}

func (d *dayTwo) watch(q *watchedQueue) {
	ctx, cancel := context.WithCancel(d.ctx)
	q.stopConsumers = cancel
	d.queues[q.name] = q

	go q.login().keepUsing(ctx, "shop-"+q.class, d.onSplit.consumer(q.name))
	go q.login().keepUsing(ctx, "control", d.onControl.consumer(q.name))
}

func (d *dayTwo) unwatch(name string) *watchedQueue {
	q := d.queues[name]
	q.stopConsumers()
	delete(d.queues, name)
	return q
}
