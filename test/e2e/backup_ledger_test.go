//go:build e2e && (!suite || suite_backup_long)

package e2e_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/test/cluster"
)

// queueLedger records the messages of one queue that a backup has to contain. Its consumer is slower than its publisher, so the queue
// has a backlog, and messages in flight.
type queueLedger struct {
	queue  string
	stream bool

	mu sync.Mutex
	// open messages were confirmed, and no acknowledgement was sent for them. promised are those that the backup has to contain.
	open, promised map[int]bool
	// last is the number of the last message. confirmed counts since the traffic started.
	last, confirmed int
	failure         error
}

const (
	ledgerPace  = 200 * time.Millisecond
	ledgerBatch = 4
)

// start publishes and consumes until the function that it returns is called.
func (l *queueLedger) start(ctx context.Context, r *cluster.Rabbit) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	l.confirmed = 0
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			err := withChannel(ctx, r, l.flow)
			l.locked(func() { l.failure = err })
			time.Sleep(ledgerPace)
		}
	})
	return func() { cancel(); running.Wait() }
}

func (l *queueLedger) locked(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f()
}

// withChannel runs f on a channel with confirms and a prefetch limit, and closes its connection when ctx ends.
func withChannel(ctx context.Context, r *cluster.Rabbit, f func(context.Context, *amqp.Channel) error) error {
	connection, err := r.AMQP(ctx)
	if err != nil {
		return err
	}
	hangUp := func() { _ = connection.CloseDeadline(time.Now().Add(5 * time.Second)) }
	defer hangUp()
	defer context.AfterFunc(ctx, hangUp)()
	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	if err := errors.Join(channel.Confirm(false), channel.Qos(50, 0, false)); err != nil {
		return err
	}
	return f(ctx, channel)
}

func (l *queueLedger) publish(ctx context.Context, channel *amqp.Channel, id string) error {
	confirm, err := channel.PublishWithDeferredConfirmWithContext(ctx, "", l.queue, false, false,
		amqp.Publishing{DeliveryMode: amqp.Persistent, Body: []byte(id)})
	if err != nil {
		return err
	}
	if ok, err := confirm.WaitContext(ctx); !ok {
		return errors.Join(errors.New("a message was not confirmed"), err)
	}
	return nil
}

// flow acknowledges one message for each batch that it publishes. A stream keeps its messages, so it needs no consumer.
func (l *queueLedger) flow(ctx context.Context, channel *amqp.Channel) (err error) {
	var deliveries <-chan amqp.Delivery
	if !l.stream {
		deliveries, err = channel.Consume(l.queue, "", false, false, false, false, nil)
	}
	for ; err == nil; time.Sleep(ledgerPace) {
		for range ledgerBatch {
			l.last++
			if err := l.publish(ctx, channel, strconv.Itoa(l.last)); err != nil {
				return err
			}
			l.locked(func() { l.open[l.last], l.confirmed = true, l.confirmed+1 })
		}
		select {
		case d := <-deliveries:
			// Every tenth message stays unacknowledged, so each queue keeps a promise however long the backup takes.
			if n, _ := strconv.Atoi(string(d.Body)); n%10 != 0 {
				l.locked(func() { delete(l.open, n) })
				err = d.Ack(false)
			}
		default:
		}
	}
	return err
}

// flowing returns what a backup still waits for; "" once the queue has a backlog.
func (l *queueLedger) flowing() (waits string) {
	l.locked(func() {
		if l.confirmed < 100 {
			waits = fmt.Sprintf("%s has confirmed %d messages: %v", l.queue, l.confirmed, l.failure)
		}
	})
	return waits
}

// promise is called before a backup begins, and withdrawAcknowledged after it has ended.
func (l *queueLedger) promise() { l.locked(func() { l.promised = maps.Clone(l.open) }) }

func (l *queueLedger) withdrawAcknowledged() {
	l.locked(func() { maps.DeleteFunc(l.promised, func(n int, _ bool) bool { return !l.open[n] }) })
}

// verify consumes the queue up to a new message, and counts the promised messages that did not arrive.
func (l *queueLedger) verify(ctx context.Context, r *cluster.Rabbit) (missing int, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	pending := maps.Clone(l.promised)
	if l.open = map[int]bool{}; l.stream { // the next backup has to contain them too
		l.open = maps.Clone(l.promised)
	}
	err = withChannel(ctx, r, func(ctx context.Context, channel *amqp.Channel) error {
		end, arguments := rand.Text(), amqp.Table{}
		if l.stream {
			arguments["x-stream-offset"] = "first"
		}
		if err := l.publish(ctx, channel, end); err != nil {
			return err
		}
		deliveries, err := channel.Consume(l.queue, "", false, false, false, false, arguments)
		if err != nil {
			return err
		}
		for d := range deliveries {
			n, _ := strconv.Atoi(string(d.Body))
			delete(pending, n)
			if err := d.Ack(false); err != nil || string(d.Body) == end {
				return err
			}
		}
		return errors.New("the consumer ended before the last message")
	})
	return len(pending), err
}
