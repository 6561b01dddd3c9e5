//go:build broker && (!suite || suite_policy_long)

package policy_test

import (
	"fmt"
	"maps"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// application is a client that declares queues with arguments of its own, and observes how they behave.
type application struct {
	t       *testing.T
	channel *amqp.Channel
}

// ownExchange is the dead-letter exchange of the application.
const ownExchange = "app.dlx"

func newApplication(t *testing.T, address string) application {
	t.Helper()
	connection, err := amqp.Dial(address)
	must(t, err)
	t.Cleanup(func() { _ = connection.Close() })

	channel, err := connection.Channel()
	must(t, err)
	must(t, channel.Confirm(false))
	must(t, channel.ExchangeDeclare(ownExchange, "direct", true, false, false, false, nil))
	return application{t, channel}
}

// sinkOf is where the application expects the dead letters of a queue.
func sinkOf(queue string) string { return "sink." + queue }

// declare declares a queue and, if it dead-letters to the application's exchange, its sink.
func (a application) declare(name, queueType string, own amqp.Table) {
	a.t.Helper()
	arguments := amqp.Table{}
	maps.Copy(arguments, own)
	if queueType != "" {
		arguments["x-queue-type"] = queueType
	}

	key := name
	if own["x-dead-letter-routing-key"] != nil {
		key = sinkOf(name)
		arguments["x-dead-letter-routing-key"] = key
	}
	if own["x-dead-letter-exchange"] == ownExchange {
		a.declare(sinkOf(name), "classic", nil)
		must(a.t, a.channel.QueueBind(sinkOf(name), key, ownExchange, false, nil))
	}

	_, err := a.channel.QueueDeclare(name, true, false, false, false, arguments)
	must(a.t, err)
}

// publish sends the numbers from 1 to count, and waits for each confirm or rejection.
func (a application) publish(queue string, count uint8) {
	a.t.Helper()
	for number := uint8(1); number <= count; number++ {
		message := amqp.Publishing{Body: []byte(strconv.Itoa(int(number)))}
		if strings.HasSuffix(queue, "priority") {
			// Only here, because priorities change which message a quorum queue drops.
			message.Priority = number
		}
		confirmation, err := a.channel.PublishWithDeferredConfirm("", queue, false, false, message)
		must(a.t, err)
		confirmation.Wait()
	}
}

func (a application) get(queue string) (amqp.Delivery, bool) {
	a.t.Helper()
	delivery, got, err := a.channel.Get(queue, false)
	must(a.t, err)
	return delivery, got
}

// next waits for a message that must come.
func (a application) next(queue string) (delivery amqp.Delivery) {
	a.t.Helper()
	eventually(a.t, time.Minute, func() error {
		var got bool
		delivery, got = a.get(queue)
		return unless(got, fmt.Sprintf("queue %s is empty", queue))
	})
	return delivery
}

// take acknowledges so many messages, which must come, and returns their bodies.
func (a application) take(queue string, count int) (bodies []string) {
	a.t.Helper()
	for range count {
		delivery := a.next(queue)
		bodies = append(bodies, string(delivery.Body))
		must(a.t, delivery.Ack(false))
	}
	return bodies
}

func (a application) reject(queue string, count int, requeue bool) {
	a.t.Helper()
	var deliveries []amqp.Delivery
	for range count {
		deliveries = append(deliveries, a.next(queue))
	}
	for _, delivery := range deliveries {
		must(a.t, delivery.Reject(requeue))
	}
}

// A probe uses a queue and describes what happened.
type probe func(a application, queue string) string

// kept lists the messages that a queue keeps of five, in their order.
func kept(a application, queue string) string {
	a.publish(queue, 5)
	bodies := ""
	for {
		delivery, got := a.get(queue)
		if !got {
			return bodies
		}
		bodies += string(delivery.Body)
		must(a.t, delivery.Ack(false))
	}
}

func rejected(a application, queue string) string {
	a.publish(queue, 20)
	a.reject(queue, 20, false)
	return fmt.Sprint(len(a.take(sinkOf(queue), 20)), " arrived")
}

func delayed(a application, queue string) string {
	a.publish(queue, 20)
	return fmt.Sprint(len(a.take(sinkOf(queue), 20)), " arrived")
}

// requeued returns a message more often than the usual delivery limit allows.
func requeued(a application, queue string) string {
	a.publish(queue, 1)
	for range 25 {
		a.reject(queue, 1, true)
	}
	return a.take(queue, 1)[0]
}

func consumed(a application, queue string) string {
	a.publish(queue, 1)
	deliveries, err := a.channel.Consume(queue, queue, true, false, false, false, nil)
	must(a.t, err)

	select {
	case delivery := <-deliveries:
		must(a.t, a.channel.Cancel(queue, false))
		return string(delivery.Body)
	case <-time.After(time.Minute):
		a.t.Fatalf("the consumer of %s got no message", queue)
		return ""
	}
}

// streamed lists the five messages of a stream, from its first offset.
func streamed(a application, queue string) string {
	a.publish(queue, 5)
	must(a.t, a.channel.Qos(10, 0, false))
	deliveries, err := a.channel.Consume(queue, queue, false, false, false, false, amqp.Table{"x-stream-offset": "first"})
	must(a.t, err)

	bodies := ""
	for len(bodies) < 5 {
		select {
		case delivery := <-deliveries:
			bodies += string(delivery.Body)
			must(a.t, delivery.Ack(false))
		case <-time.After(time.Minute):
			a.t.Fatalf("the stream %s has only %q", queue, bodies)
		}
	}
	must(a.t, a.channel.Cancel(queue, false))
	return bodies
}
