package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/bench/figures"
)

// relayTurns is how many pairs of backlogs a round has. A backlog moves within seconds, so single ones vary widely.
const relayTurns = 10

// rate compares the running link of a vhost with a running bare shovel, in turns that change places, after a pair that is not counted.
// Both get their backlog in the same way, and nothing is created or deleted between the turns.
func (p *pair) rate(ctx context.Context, relayed string) error {
	const bare = "bare"
	if err := p.prepare(ctx, bare, backlog); err != nil {
		return err
	}
	if err := p.now.api.PutQueue(ctx, broker.Queue{VHost: bare, Name: backlog, Type: broker.Quorum, Durable: true}); err != nil {
		return err
	}
	if _, err := p.bare(ctx, bare); err != nil {
		return err
	}
	var rates [2]figures.Series
	var ratios figures.Series
	for i := range 1 + relayTurns*p.rounds {
		for _, side := range []int{i % 2, 1 - i%2} {
			rate, err := p.release(ctx, [2]string{relayed, bare}[side])
			if err != nil {
				return err
			}
			rates[side] = append(rates[side], rate)
		}
		ratios = append(ratios, rates[0][i]/rates[1][i])
	}
	what := fmt.Sprintf("median of %d, %d messages of %d bytes from a classic queue of 3.10.8 to a quorum queue of 4.3.6",
		len(ratios)-1, p.messages, p.size)
	p.report.AddSeries("backlog moved by a relay", rates[0][1:], "messages/s", figures.Goal{}, what)
	p.report.AddSeries("backlog moved by a bare shovel (relays)", rates[1][1:], "messages/s", figures.Goal{}, what)
	p.report.AddSeries("a relay by the bare shovel", ratios[1:], "x", figures.AtLeast(0.9),
		fmt.Sprintf("from the first message to the last, in turns on the same brokers: %.2f", ratios[1:]))
	return errors.Join(p.old.api.DeleteVHost(ctx, bare), p.now.api.DeleteVHost(ctx, bare))
}

// release gives the shovel of a vhost a whole backlog at once, and returns how many messages a second arrive.
func (p *pair) release(ctx context.Context, vhost string) (rate float64, err error) {
	holder, err := amqp.Dial(p.old.uri(vhost))
	if err != nil {
		return 0, err
	}
	if err := errors.Join(p.hold(ctx, holder), holder.Close()); err != nil { // closing requeues the messages
		return 0, err
	}
	if rate, _, err = p.arrive(ctx, vhost, p.messages, time.Now()); err != nil {
		return 0, err
	}
	to, err := amqp.Dial(p.now.uri(vhost))
	if err != nil {
		return 0, err
	}
	defer to.Close()
	channel, err := to.Channel()
	if err == nil {
		_, err = channel.QueuePurge(backlog, false)
	}
	return rate, err
}

// hold publishes a backlog one window at a time, and keeps it from the shovel with a consumer of a higher priority.
func (p *pair) hold(ctx context.Context, connection *amqp.Connection) error {
	const window = 100
	ctx, cancel := context.WithTimeout(ctx, p.patience)
	defer cancel()
	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	held, err := channel.Consume(backlog, "", false, false, false, false, amqp.Table{"x-priority": int32(10)})
	if err := errors.Join(err, channel.Confirm(false)); err != nil {
		return err
	}
	var last *amqp.DeferredConfirmation
	for i := range p.messages + window {
		if i < p.messages {
			message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: make([]byte, p.size)}
			if last, err = channel.PublishWithDeferredConfirm("", backlog, false, false, message); err != nil {
				return err
			}
		}
		if i < window { // with more in flight, the queue would pass over a consumer that is slow
			continue
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("message %d of the backlog was not held: %w", i-window, ctx.Err())
		case <-held:
		}
	}
	if last != nil && !last.Wait() {
		return errors.New("the broker rejected a message of the backlog")
	}
	return nil
}
