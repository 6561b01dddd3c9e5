package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/bench/figures"
)

// shares compares the limits that the target reports for its relays with their budget.
func (p *pair) shares(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	queues, err := p.now.api.Queues(ctx, idleVHost)
	if err != nil {
		return err
	}
	least := int64(math.MaxInt64)
	for i := range queues {
		limit, limited := queues[i].EffectiveDefinition["max-length-bytes"].(int64)
		least = min(least, limit)
		if !limited || len(s.Status.Relays.Budgets) != 1 {
			return fmt.Errorf("relay %s has the settings %v, with the budgets %+v", queues[i].Name, queues[i].EffectiveDefinition, s.Status.Relays.Budgets)
		}
	}
	p.report.Add(fmt.Sprintf("least limit of %d relays by their budget", len(queues)), float64(least)/float64(*s.Status.Relays.Budgets[0].Bytes), "x",
		figures.AtLeast(0.5), "the smallest max-length-bytes in effect on the target")
	return nil
}

// fillBudget stops the source, and publishes to each relay of the target every five seconds until it rejects a message.
func (p *pair) fillBudget(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	const size = 16 << 10
	defer p.operator.Stop()
	if _, err := p.old.Run("rabbitmqctl", "stop_app"); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, p.patience)
	defer cancel()
	connection, err := amqp.Dial(p.now.uri(idleVHost))
	if err != nil {
		return err
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err == nil {
		err = channel.Confirm(false)
	}
	budget, held, open := *s.Status.Relays.Budgets[0].Bytes, int64(0), idleNames(p.relays)
	for err == nil && len(open) > 0 && held <= 2*budget {
		open, err = accepting(ctx, channel, open, size)
		held += int64(len(open)) * size
		time.Sleep(5 * time.Second)
	}
	if err != nil {
		return err
	}
	if held == 0 {
		return errors.New("no relay accepted a message")
	}
	p.report.Add(fmt.Sprintf("%d full relays by their budget", p.relays), float64(held)/float64(budget), "x", figures.AtMost(2),
		fmt.Sprintf("confirmed messages of 16 KiB in a budget of %d MiB, with the source stopped", budget>>20))
	return nil
}

// accepting publishes one message to each queue, and returns the queues that confirmed it.
func accepting(ctx context.Context, channel *amqp.Channel, queues []string, size int) (accepted []string, err error) {
	confirms := make([]*amqp.DeferredConfirmation, len(queues))
	for i, queue := range queues {
		message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: make([]byte, size)}
		if confirms[i], err = channel.PublishWithDeferredConfirm("", queue, false, false, message); err != nil {
			return nil, err
		}
	}
	for i, confirm := range confirms {
		if confirmed, err := confirm.WaitContext(ctx); err != nil {
			return nil, err
		} else if confirmed {
			accepted = append(accepted, queues[i])
		}
	}
	if channel.IsClosed() { // a closed channel reports its open confirms as rejections
		return nil, amqp.ErrClosed
	}
	return accepted, nil
}
