//go:build e2e && (!suite || suite_test_upgrade)

package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	policyDeadLetters  = "dead.of-policy"
	defaultDeadLetters = "dead.of-defaults"
	// ownDeadLetters names the dead-letter exchange of an application, and the queue behind it.
	ownDeadLetters = "dead.of-application"
	// storedDeadLetters is how many messages each of Warren's dead-letter queues holds during the upgrade.
	storedDeadLetters = 10
)

var guardedTypes = []string{"classic", "quorum"}

// releasedPolicy is a QueuePolicy that the released operator has applied to queues with arguments of their own.
type releasedPolicy struct {
	t       *testing.T
	rabbit  *cluster.Rabbit
	channel *amqp.Channel
}

// applyReleasedPolicy creates the queues, the QueuePolicy and defaults.deadLetter, and fills both dead-letter queues.
func applyReleasedPolicy(t *testing.T, r *cluster.Rabbit) releasedPolicy {
	t.Helper()
	p := releasedPolicy{rabbit: r}.connected(t)

	p.must(p.channel.ExchangeDeclare(ownDeadLetters, "direct", true, false, false, false, nil))
	p.declare(ownDeadLetters, nil)
	p.declare("uses-defaults", amqp.Table{"x-dead-letter-exchange": "dlx"})
	for _, kind := range guardedTypes {
		p.declare("guarded.plain."+kind, amqp.Table{"x-queue-type": kind})
		p.declare("guarded.own."+kind, amqp.Table{"x-queue-type": kind, "x-dead-letter-exchange": ownDeadLetters})
		p.declare("guarded.latest."+kind, amqp.Table{"x-queue-type": kind, "x-max-length": 1})
		p.must(p.channel.QueueBind(ownDeadLetters, "guarded.own."+kind, ownDeadLetters, false, nil))
	}

	policy := newPolicy(&line{namespace: r.Namespace, cluster: r.Name}, "guarded", `^guarded\.`)
	policy.Spec.DeadLetter = &v1alpha1.DeadLetterSpec{Exchange: "guarded-dlx", Queue: policyDeadLetters}
	policy.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(1_000_000))}
	createAll(t, policy)
	patch(t, r.Namespace, r.Name, `{"defaults": {"deadLetter": {"exchange": "dlx", "queue": %q}}}`, defaultDeadLetters)

	// Up to 67c5cd02, a policy that an argument overrides is written, but not Ready.
	kubectlIn(t, r.Namespace, "wait", "qpol/"+policy.Name, "--for=condition=InSync", "--timeout=2m")
	waitCluster(t, r.Namespace, r.Name)

	for origin, dead := range map[string]string{"guarded.plain.classic": policyDeadLetters, "uses-defaults": defaultDeadLetters} {
		p.reject(origin, storedDeadLetters)
		p.waitReady(dead, storedDeadLetters)
	}
	return p
}

// wantRepaired judges the upgraded operator by what the queues do, whichever policies it writes for that.
func (p releasedPolicy) wantRepaired(t *testing.T) {
	t.Run("Ready", func(t *testing.T) { waitPolicy(t, p.rabbit.Namespace, "guarded") })
	for _, kind := range guardedTypes {
		t.Run("NewestValue/"+kind, func(t *testing.T) { p.connected(t).keepsNewest("guarded.latest." + kind) })
	}
	for _, dead := range []string{policyDeadLetters, defaultDeadLetters} {
		t.Run("Looks/"+dead, func(t *testing.T) { p.connected(t).survivesLooks(dead) })
	}

	for _, kind := range guardedTypes {
		t.Run("DeadLetters/"+kind, func(t *testing.T) { p.connected(t).deadLetters("guarded.plain."+kind, policyDeadLetters) })
		// The application's direct exchange routes only the original routing key.
		t.Run("OwnExchange/"+kind, func(t *testing.T) { p.connected(t).deadLetters("guarded.own."+kind, ownDeadLetters) })
	}
	t.Run("DeadLetters/defaults", func(t *testing.T) { p.connected(t).deadLetters("uses-defaults", defaultDeadLetters) })
}

// keepsNewest waits until a queue of length 1 replaces its message by a newer one.
func (p releasedPolicy) keepsNewest(queue string) {
	eventually(p.t, time.Minute, queue+" keeps the newest value", func(ctx context.Context) (string, error) {
		for _, value := range []string{"oldest", "older", "newest"} {
			confirm, err := p.channel.PublishWithDeferredConfirmWithContext(ctx, "", queue, false, false, amqp.Publishing{Body: []byte(value)})
			p.must(err)
			confirm.Wait() // a rejected value is missing below
		}

		var values []string
		for _, delivery := range p.fetch(queue) {
			values = append(values, string(delivery.Body))
			p.must(delivery.Ack(false))
		}
		if !slices.Equal(values, []string{"newest"}) {
			return fmt.Sprint("it holds ", values), nil
		}
		return "", nil
	})
}

// survivesLooks fetches and requeues the stored messages more often than the default delivery limit of RabbitMQ 4 allows.
func (p releasedPolicy) survivesLooks(queue string) {
	const looks = 25

	// One more look counts what the last one has left.
	for look := range looks + 1 {
		var fetched []amqp.Delivery
		stored := map[string]bool{}
		eventually(p.t, 30*time.Second, fmt.Sprintf("%s has its messages after %d looks", queue, look), func(context.Context) (string, error) {
			for _, delivery := range p.fetch(queue) {
				fetched = append(fetched, delivery)
				// Values that keepsNewest has displaced may be here too. They have no ID.
				if delivery.MessageId != "" {
					stored[delivery.MessageId] = true
				}
			}
			if len(stored) != storedDeadLetters {
				return fmt.Sprintf("%d of %d are left", len(stored), storedDeadLetters), nil
			}
			return "", nil
		})

		for _, delivery := range fetched {
			if look < looks {
				p.must(delivery.Reject(true)) // RabbitMQ 4.3 does not count a basic.nack
			} else {
				p.must(delivery.Ack(false))
			}
		}
	}
}

// deadLetters checks that each message that is rejected in one queue arrives once in another.
func (p releasedPolicy) deadLetters(origin, dead string) {
	const rejected = 20

	_, err := p.channel.QueuePurge(dead, false)
	p.must(err)
	p.reject(origin, rejected)
	p.waitReady(dead, rejected)
}

// reject publishes n messages to an empty queue, and rejects them.
func (p releasedPolicy) reject(queue string, n int) {
	publish(p.t, p.rabbit, queue, n)
	p.waitReady(queue, n)
	for _, delivery := range p.fetch(queue) {
		p.must(delivery.Reject(false))
	}
}

// fetch returns the ready messages of a queue, unacknowledged.
func (p releasedPolicy) fetch(queue string) (all []amqp.Delivery) {
	for {
		delivery, found, err := p.channel.Get(queue, false)
		p.must(err)
		if !found {
			return all
		}
		all = append(all, delivery)
	}
}

func (p releasedPolicy) waitReady(queue string, n int) {
	p.t.Helper()
	eventually(p.t, time.Minute, fmt.Sprintf("%s holds %d messages", queue, n), func(context.Context) (string, error) {
		state, err := p.channel.QueueDeclarePassive(queue, true, false, false, false, nil)
		if state.Messages != n {
			return fmt.Sprint("it holds ", state.Messages), err
		}
		return "", err
	})
}

func (p releasedPolicy) declare(queue string, arguments amqp.Table) {
	_, err := p.channel.QueueDeclare(queue, true, false, false, false, arguments)
	p.must(err)
}

// connected returns a copy for a test, with a connection of its own.
func (p releasedPolicy) connected(t *testing.T) releasedPolicy {
	p.t = t
	connection, err := p.rabbit.AMQP(t.Context())
	p.must(err)
	t.Cleanup(func() { _ = connection.Close() })

	p.channel, err = connection.Channel()
	p.must(err)
	p.must(p.channel.Confirm(false))
	return p
}

func (p releasedPolicy) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}
