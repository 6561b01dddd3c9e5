package main

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/client-go/util/workqueue"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/bench/figures"
)

const (
	// application is the user, the password and the vhost of the clients.
	application = "shop"
	// reconnectDelay is the default of the Java and .NET clients.
	reconnectDelay = 5 * time.Second
)

// consumer moves to the target when its connection is closed, as one does that uses the Service of its class.
type consumer struct {
	closed, returned time.Time
	err              error
}

// manyConnections measures a cutover from the first connection that it closes.
func (p *pair) manyConnections(ctx context.Context) error {
	if err := p.admitApplication(ctx); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, p.patience)
	defer cancel()
	consumers := make([]consumer, p.connections)
	failures := make([]error, p.connections)
	var following sync.WaitGroup
	workqueue.ParallelizeUntil(ctx, 8, len(consumers), func(i int) {
		var closed <-chan *amqp.Error
		closed, failures[i] = consume(&p.from)
		following.Go(func() { consumers[i] = follow(ctx, closed, &p.to) })
	})
	if err := cmp.Or(failures...); err != nil {
		return err
	}

	p.move.Spec.Classes[0].Service = true
	if err := p.move.runUntil(ctx, v1alpha1.ConditionMoved); err != nil {
		return err
	}
	following.Wait()
	return p.addClosing(consumers)
}

func (p *pair) admitApplication(ctx context.Context) error {
	if err := p.declare(ctx, application); err != nil {
		return err
	}
	if err := p.from.api.PutUser(ctx, broker.User{Name: application, Password: application}); err != nil {
		return err
	}
	return p.from.api.PermitAll(ctx, application, application)
}

// consume opens a connection, which lasts until the broker closes it.
func consume(at *end) (closed <-chan *amqp.Error, err error) {
	address := url.URL{Scheme: "amqp", User: url.UserPassword(application, application), Host: at.Target().Hosts, Path: application}
	connection, err := amqp.DialConfig(address.String(), amqp.Config{Heartbeat: time.Minute})
	if err != nil {
		return nil, err
	}
	closed = connection.NotifyClose(make(chan *amqp.Error, 1))

	channel, err := connection.Channel()
	if err == nil {
		_, err = channel.Consume(queue, "", false, false, false, false, nil)
	}
	return closed, err
}

func follow(ctx context.Context, closed <-chan *amqp.Error, to *end) (c consumer) {
	select {
	case <-closed: //nolint:errcheck // only the time of the closing is measured, not its reason
		c.closed = time.Now()
	case <-ctx.Done():
	}

	c.err = pause(ctx, reconnectDelay)
	if c.err == nil {
		_, c.err = consume(to)
	}
	c.returned = time.Now()
	return c
}

func (p *pair) addClosing(consumers []consumer) error {
	var closed []time.Time
	var longestAway time.Duration
	for _, c := range consumers {
		if c.err != nil {
			return fmt.Errorf("a consumer has not reached the target: %w", c.err)
		}
		closed = append(closed, c.closed)
		longestAway = max(longestAway, c.returned.Sub(c.closed))
	}

	took := slices.MaxFunc(closed, time.Time.Compare).Sub(slices.MinFunc(closed, time.Time.Compare))
	p.add(fmt.Sprintf("a cutover closes %d connections in", len(consumers)), took.Seconds(), "s", figures.AtMost(60),
		fmt.Sprintf("consumers reconnect after %s; the slowest was away for %.1f s", reconnectDelay, longestAway.Seconds()))
	return nil
}
