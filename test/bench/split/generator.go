package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// window is how many messages the publishers may be ahead of a queue's consumer.
	window   = 1000
	prefetch = 250
)

// placement has the broker that each application connects to.
type placement map[string]*node

func allOn(n *node, w workload) placement {
	places := placement{}
	for _, application := range w.applications() {
		places[application] = n
	}
	return places
}

func (n *node) dial(vhost, application string) (*amqp.Connection, error) {
	return amqp.DialConfig(fmt.Sprintf("amqp://%s:%[1]s@%s/%s", login, n.Target().Hosts, vhost),
		amqp.Config{Heartbeat: time.Minute, Properties: amqp.Table{"connection_name": application}})
}

// declare creates the vhost of a workload, with its user and its topology.
func (n *node) declare(ctx context.Context, w workload, queueType string) error {
	if err := n.api.PutVHost(ctx, w.vhost()); err != nil {
		return err
	}
	if err := n.api.PutUser(ctx, broker.User{Name: login, Password: login}); err != nil {
		return err
	}
	if err := n.api.PermitAll(ctx, login, w.vhost()); err != nil {
		return err
	}

	connection, err := n.dial(w.vhost(), "setup")
	if err != nil {
		return err
	}
	defer connection.Close()

	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	if err := channel.ExchangeDeclare(exchange, "direct", true, false, false, false, nil); err != nil {
		return err
	}
	for _, queue := range slices.Concat(w.idle, slices.Sorted(maps.Keys(w.keys()))) {
		if _, err := channel.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": queueType}); err != nil {
			return err
		}
	}
	for queue, key := range w.keys() {
		if err := channel.QueueBind(queue, key, exchange, false, nil); err != nil {
			return err
		}
	}
	return nil
}

// generator runs the applications of a workload. One loop sends for all publishers, so that a fast cluster cannot make up for a slow one.
type generator struct {
	routes      []route
	body        []byte
	connections map[string]*amqp.Connection
	publishers  map[string]*amqp.Channel
	// inFlight has a token for each message that a queue's consumer has not received yet.
	inFlight map[string]chan struct{}
}

// sent is the outcome of generator.send.
type sent struct {
	messages int
	// waited is how long the generator waited for the brokers.
	waited time.Duration
}

// connect starts the consumers. The caller closes the generator, also after an error.
func (g *generator) connect(w workload, places placement, size int) error {
	*g = generator{
		routes: w.routes, body: make([]byte, size), connections: map[string]*amqp.Connection{},
		publishers: map[string]*amqp.Channel{}, inFlight: map[string]chan struct{}{},
	}
	for application, n := range places {
		connection, err := n.dial(w.vhost(), application)
		if err != nil {
			return err
		}
		g.connections[application] = connection
	}

	for queue := range w.keys() {
		if err := g.consume(w.consumerOf(queue), queue); err != nil {
			return err
		}
	}

	for _, r := range w.routes {
		if g.publishers[r.publisher] != nil {
			continue
		}
		channel, err := g.connections[r.publisher].Channel()
		if err != nil {
			return err
		}
		if err := channel.Confirm(false); err != nil {
			return err
		}
		g.publishers[r.publisher] = channel
	}
	return nil
}

func (g *generator) consume(application, queue string) error {
	channel, err := g.connections[application].Channel()
	if err != nil {
		return err
	}
	if err := channel.Qos(prefetch, 0, false); err != nil {
		return err
	}
	deliveries, err := channel.Consume(queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}

	tokens := make(chan struct{}, window)
	g.inFlight[queue] = tokens
	go func() {
		for delivery := range deliveries {
			if delivery.Ack(false) == nil {
				<-tokens
			}
		}
	}()
	return nil
}

func (g *generator) close() {
	for _, connection := range g.connections {
		_ = connection.Close()
	}
}

// send publishes until stop is closed, and returns when every message has arrived. rate is in deliveries per second; 0 is unlimited.
func (g *generator) send(ctx context.Context, stop <-chan struct{}, rate float64) (result sent, err error) {
	began := time.Now()
	deliveries := 0
	for {
		for _, r := range g.routes {
			for range r.weight {
				waited, err := g.publish(ctx, r)
				if err != nil {
					return result, err
				}
				result.messages++
				result.waited += waited
				deliveries += len(r.queues)
			}
		}

		if rate > 0 {
			due := time.Duration(float64(deliveries) / rate * float64(time.Second))
			time.Sleep(due - time.Since(began))
		}
		select {
		case <-stop:
			return result, g.drain(ctx)
		default:
		}
	}
}

func (g *generator) publish(ctx context.Context, r route) (waited time.Duration, err error) {
	began := time.Now()
	for _, queue := range r.queues {
		select {
		case g.inFlight[queue] <- struct{}{}:
		case <-ctx.Done():
			return 0, fmt.Errorf("queue %s delivers nothing: %w", queue, ctx.Err())
		}
	}
	waited = time.Since(began)

	message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: g.body}
	return waited, g.publishers[r.publisher].PublishWithContext(ctx, exchange, r.queues[0], false, false, message)
}

func (g *generator) drain(ctx context.Context) error {
	for queue, tokens := range g.inFlight {
		for len(tokens) > 0 {
			if ctx.Err() != nil {
				return errors.Join(fmt.Errorf("%d messages did not arrive from queue %s", len(tokens), queue), ctx.Err())
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	return nil
}
