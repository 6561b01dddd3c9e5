// Command application is an ordinary AMQP client: it knows one broker address, and reconnects to it when it loses the connection. It
// publishes to a topic exchange, consumes its own queues, and writes a line for each connection, confirm and delivery:
//
//	connected CLUSTER
//	confirmed KEY ID
//	consumed QUEUE ID
//
// Its variables are HOST, USERNAME, PASSWORD, EXCHANGE, KEYS (the routing keys that it publishes with) and QUEUES (NAME=BINDING).
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	pace           = 100 * time.Millisecond
	reconnectDelay = time.Second
	prefetch       = 100
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	for ctx.Err() == nil {
		if err := connect(ctx); err != nil {
			fmt.Printf("error %q\n", err)
			time.Sleep(reconnectDelay)
		}
	}
}

// connect works on one connection until it fails or ctx ends.
func connect(ctx context.Context) error {
	connection, err := amqp.DialConfig("amqp://"+os.Getenv("HOST"), amqp.Config{
		SASL:  []amqp.Authentication{&amqp.PlainAuth{Username: os.Getenv("USERNAME"), Password: os.Getenv("PASSWORD")}},
		Vhost: "/", Heartbeat: 10 * time.Second,
	})
	if err != nil {
		return err
	}
	defer connection.Close()
	fmt.Println("connected", connection.Properties["cluster_name"])
	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	exchange := os.Getenv("EXCHANGE")
	err = errors.Join(channel.Confirm(false), channel.Qos(prefetch, 0, false),
		channel.ExchangeDeclare(exchange, amqp.ExchangeTopic, true, false, false, false, nil))
	if err != nil {
		return err
	}
	for queue := range strings.FieldsSeq(os.Getenv("QUEUES")) {
		name, binding, _ := strings.Cut(queue, "=")
		if err := subscribe(channel, exchange, name, binding); err != nil {
			return err
		}
	}
	return publish(ctx, channel, exchange)
}

// subscribe declares and binds a classic queue, as applications do on every connection, and consumes it until the channel closes.
func subscribe(channel *amqp.Channel, exchange, queue, binding string) error {
	if _, err := channel.QueueDeclare(queue, true, false, false, false, amqp.Table{amqp.QueueTypeArg: amqp.QueueTypeClassic}); err != nil {
		return err
	}
	if err := channel.QueueBind(queue, binding, exchange, false, nil); err != nil {
		return err
	}
	deliveries, err := channel.Consume(queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	go func() {
		defer channel.Close() // the publisher notices this, also if the broker has only cancelled the consumer
		for delivery := range deliveries {
			fmt.Println("consumed", queue, delivery.MessageId)
			if delivery.Ack(false) != nil {
				return
			}
		}
	}()
	return nil
}

func publish(ctx context.Context, channel *amqp.Channel, exchange string) error {
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for {
		for key := range strings.FieldsSeq(os.Getenv("KEYS")) {
			id := fmt.Sprint(key, "/", time.Now().UnixNano())
			message := amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: id, Body: []byte(id)}
			confirm, err := channel.PublishWithDeferredConfirm(exchange, key, false, false, message)
			if err != nil {
				return err
			}
			if confirm.Wait() {
				fmt.Println("confirmed", key, id)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}
