//go:build broker

package advise_test

import (
	"context"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// channel opens a connection of its own, which is closed when ctx ends.
func (s *stage) channel(ctx context.Context, name string) (*amqp.Connection, *amqp.Channel) {
	s.Helper()
	connection, err := amqp.DialConfig(s.broker.AMQP, amqp.Config{Vhost: s.vhost, Properties: amqp.Table{"connection_name": name}})
	s.must(err)
	context.AfterFunc(ctx, func() { _ = connection.CloseDeadline(time.Now().Add(5 * time.Second)) })
	channel, err := connection.Channel()
	s.must(err)
	return connection, channel
}

// every repeats an action until ctx ends. Its errors show as a rule that is not provoked.
func every(ctx context.Context, interval time.Duration, action func()) {
	go func() {
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for ctx.Err() == nil {
			action()
			<-ticker.C
		}
	}()
}

func (s *stage) declare(channel *amqp.Channel, name string, arguments amqp.Table) {
	s.Helper()
	_, err := channel.QueueDeclare(name, true, false, false, false, arguments)
	s.must(err)
}

func (s *stage) policy(name, pattern string, priority int, definition map[string]any) {
	s.Helper()
	s.must(s.admin.PutPolicy(s.Context(), broker.Policy{
		VHost: s.vhost, Name: name, Pattern: pattern, Priority: priority, ApplyTo: broker.ApplyToQueues, Definition: definition,
	}))
}

// publish sends ten batches a second, with confirms.
func (s *stage) publish(ctx context.Context, exchange, key string, batch int) {
	_, channel := s.channel(ctx, "publisher of "+exchange+key)
	s.must(channel.Confirm(false))
	every(ctx, 100*time.Millisecond, func() {
		for range batch {
			_ = channel.Publish(exchange, key, false, false, amqp.Publishing{})
		}
	})
}

func (s *stage) consume(ctx context.Context, queue string, prefetch int, global bool) {
	_, channel := s.channel(ctx, "consumer of "+queue)
	s.must(channel.Qos(prefetch, 0, global))
	s.subscribe(channel, queue, func(d amqp.Delivery) { _ = d.Ack(false) })
}

func (s *stage) handle(ctx context.Context, queue string, prefetch int, handler func(amqp.Delivery)) {
	_, channel := s.channel(ctx, "consumer of "+queue)
	s.must(channel.Qos(prefetch, 0, false))
	s.subscribe(channel, queue, handler)
}

// streamName is the name of every stream, which subscribe reads from its start.
const streamName = "history"

func (s *stage) subscribe(channel *amqp.Channel, queue string, handler func(amqp.Delivery)) {
	var arguments amqp.Table
	if queue == streamName {
		arguments = amqp.Table{"x-stream-offset": "first"}
	}
	deliveries, err := channel.Consume(queue, "", false, false, false, false, arguments)
	s.must(err)
	go func() {
		for delivery := range deliveries {
			handler(delivery)
		}
	}()
}

// requeue is a handler that fails after some work.
func requeue(d amqp.Delivery) {
	time.Sleep(10 * time.Millisecond)
	_ = d.Reject(true)
}

// fill declares a classic queue, and publishes n messages to it with confirms.
func (s *stage) fill(ctx context.Context, queue string, n int) {
	connection, channel := s.channel(ctx, "filler")
	s.declare(channel, queue, nil)
	s.must(brokers.Fill(connection, queue, n, [][]byte{[]byte("message")}))
	s.must(connection.Close())
}

// healthyApplications follow all the advice.
func (s *stage) healthyApplications(ctx context.Context) {
	_, setup := s.channel(ctx, "setup")
	s.must(setup.ExchangeDeclare("dlx", "fanout", true, false, false, false, nil))
	s.declare(setup, "parked", nil)
	s.must(setup.QueueBind("parked", "", "dlx", false, nil))
	s.policy("good", `^(orders|audit|reports)\.`, 0,
		map[string]any{"dead-letter-exchange": "dlx", "max-length": 100000, "overflow": "reject-publish"})
	s.declare(setup, "orders.new", nil)
	s.declare(setup, "audit.log", amqp.Table{"x-queue-type": "quorum"})
	for queue, batch := range map[string]int{"orders.new": 10, "audit.log": 3} {
		s.consume(ctx, queue, 200, false)
		s.publish(ctx, "", queue, batch)
	}
}

func (s *stage) badQueues(ctx context.Context) {
	_, setup := s.channel(ctx, "setup")
	safe := amqp.Table{"x-dead-letter-exchange": "dlx"}
	s.declare(setup, "plain <b>&\x1b[31m\u202e", nil)
	s.declare(setup, "plain", amqp.Table{"x-queue-type": "quorum"})
	s.declare(setup, "expiring", amqp.Table{"x-message-ttl": 60000})
	s.declare(setup, "lost.exchange", amqp.Table{"x-dead-letter-exchange": "missing"})
	s.declare(setup, "lost.key", amqp.Table{"x-dead-letter-exchange": "amq.direct", "x-dead-letter-routing-key": "unbound"})
	s.policy("lazy", "^lazy", 0, map[string]any{"queue-mode": "lazy", "dead-letter-exchange": "dlx"})
	s.declare(setup, "lazy.quorum", amqp.Table{"x-queue-type": "quorum"})
	if s.mirrors() {
		s.policy("ha-all", "^mirrored", 3, map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic", "dead-letter-exchange": "dlx"})
		s.declare(setup, "mirrored.jobs", nil)
		_, err := setup.QueueDeclare("transient", false, false, false, false, nil)
		s.must(err)
	}
	s.must(setup.ExchangeDeclare("broadcast", "fanout", true, false, false, false, nil))
	for i := range 80 {
		name := fmt.Sprintf("subscriber.%d", i)
		s.declare(setup, name, amqp.Table{"x-dead-letter-exchange": "dlx", "x-max-length": 1000})
		s.must(setup.QueueBind(name, "", "broadcast", false, nil))
	}
	for _, name := range []string{"backlog", "videos", "reports.nightly"} {
		s.declare(setup, name, safe)
	}
	s.must(setup.Confirm(false))
	s.must(setup.Publish("", "videos", false, false, amqp.Publishing{Body: make([]byte, 2<<20)}))
	for i := range 9000 { // the burst, and the start of the backlog
		s.must(setup.Publish("", map[bool]string{true: "backlog", false: "reports.nightly"}[i < 1000], false, false, amqp.Publishing{}))
	}
	s.publish(ctx, "", "backlog", 3)
}

func (s *stage) badClients(ctx context.Context) {
	_, setup := s.channel(ctx, "setup")
	for _, name := range []string{"orders.one", "orders.unlimited", "orders.polled", "orders.global"} {
		s.declare(setup, name, nil)
	}
	s.consume(ctx, "orders.one", 1, false)
	s.publish(ctx, "", "orders.one", 3)
	s.consume(ctx, "orders.unlimited", 0, false)
	if s.mirrors() {
		s.consume(ctx, "orders.global", 10, true)
	}
	s.fill(ctx, "orders.looping", 20)
	s.handle(ctx, "orders.looping", 1, requeue)
	s.fill(ctx, "orders.stuck", 1200)
	s.handle(ctx, "orders.stuck", 250, func(amqp.Delivery) {})
	_, poller := s.channel(ctx, "poller")
	every(ctx, 50*time.Millisecond, func() { _, _, _ = poller.Get("orders.polled", true) })
	_, careless := s.channel(ctx, "careless")
	every(ctx, 400*time.Millisecond, func() {
		_ = careless.Publish("broadcast", "", false, false, amqp.Publishing{})
		_ = careless.Publish("amq.direct", "nowhere", false, false, amqp.Publishing{})
	})
	s.leakAndChurn(ctx)
}

// waitForEachConfirm starts several such publishers, because two readings catch only some of them.
func (s *stage) waitForEachConfirm(ctx context.Context) {
	_, setup := s.channel(ctx, "setup")
	s.declare(setup, "audit.single", amqp.Table{"x-queue-type": "quorum"})
	for range 10 {
		_, waiting := s.channel(ctx, "waits for each confirm")
		s.must(waiting.Confirm(false))
		go func() {
			for ctx.Err() == nil {
				confirmation, err := waiting.PublishWithDeferredConfirm("", "audit.single", false, false, amqp.Publishing{})
				if err != nil {
					return
				}
				confirmation.Wait()
			}
		}()
	}
}

func (s *stage) leakAndChurn(ctx context.Context) {
	leaky, _ := s.channel(ctx, "leaks channels")
	for range 110 {
		_, err := leaky.Channel()
		s.must(err)
	}
	churning, _ := s.channel(ctx, "churns channels")
	every(ctx, 50*time.Millisecond, func() {
		if channel, err := churning.Channel(); err == nil {
			_ = channel.Close()
		}
	})
	every(ctx, 200*time.Millisecond, func() {
		if connection, err := amqp.Dial(s.broker.AMQP); err == nil {
			_ = connection.Close()
		}
	})
	every(ctx, 250*time.Millisecond, func() {
		if connection, err := amqp.Dial(s.broker.AMQP); err == nil {
			context.AfterFunc(ctx, func() { _ = connection.CloseDeadline(time.Now().Add(5 * time.Second)) })
		}
	})

	s.must(s.admin.PutVHost(ctx, "limited"))
	accounts := s.admin.(broker.Accounts)
	s.must(accounts.PutLimit(ctx, broker.Limit{Of: "limited", Name: broker.MaxConnections, Value: 1}))
	connection, err := amqp.DialConfig(s.broker.AMQP, amqp.Config{Vhost: "limited"})
	s.must(err)
	context.AfterFunc(ctx, func() { _ = connection.CloseDeadline(time.Now().Add(5 * time.Second)) })
}
