//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/test/cluster"
)

const (
	countedKey = "counted"
	// rejectedKey reaches every queue, and makes its consumer reject the message.
	rejectedKey = "all.rejected"
)

// deliveryLog has the bodies that each queue has delivered.
type deliveryLog struct {
	mu     sync.Mutex
	bodies map[string][]string
}

func (l *deliveryLog) add(queue string, body []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.bodies == nil {
		l.bodies = map[string][]string{}
	}
	l.bodies[queue] = append(l.bodies[queue], string(body))
}

// sorted returns the bodies with a prefix that a queue has delivered, including duplicates.
func (l *deliveryLog) sorted(queue, prefix string) (found []string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, body := range l.bodies[queue] {
		if strings.HasPrefix(body, prefix) {
			found = append(found, body)
		}
	}
	slices.Sort(found)
	return found
}

func (l *deliveryLog) consumer(queue string) func(*amqp.Channel) error {
	return func(channel *amqp.Channel) error {
		deliveries, err := channel.Consume(queue, "", false, false, false, false, nil)
		if err != nil {
			return err
		}

		for delivery := range deliveries {
			l.add(queue, delivery.Body)

			if bytes.HasSuffix(delivery.Body, []byte(rejectedKey)) {
				err = delivery.Reject(false)
			} else {
				err = delivery.Ack(false)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}

// collect empties a dead-letter queue, if the cluster has it. One with a consumer is a relay, and is left to its link.
func (l *deliveryLog) collect(ctx context.Context, service, queue string) error {
	err := loginOf("app").use(ctx, service, func(channel *amqp.Channel) error {
		state, err := channel.QueueDeclarePassive(queue, true, false, false, false, nil)
		if err != nil || state.Consumers > 0 {
			return err
		}

		for range state.Messages {
			delivery, found, err := channel.Get(queue, true)
			if !found {
				return err
			}
			l.add(queue, delivery.Body)
		}
		return nil
	})
	if hasReplyCode(err, amqp.NotFound) {
		return nil
	}
	return err
}

func hasReplyCode(err error, code int) bool {
	var reply *amqp.Error
	return errors.As(err, &reply) && reply.Code == code
}

// countedTraffic has a publisher behind each class Service. Each of its messages has to reach every counted queue.
type countedTraffic struct {
	classes []string
	// publishing is read-locked from a publish to its confirm, so its write lock holds the publishers.
	publishing sync.RWMutex

	mu sync.Mutex
	// confirmed are the bodies that have not been checked yet, by the class of their publisher.
	confirmed map[string][]string
}

func (c *countedTraffic) start(ctx context.Context, classes ...string) {
	c.classes = classes
	c.confirmed = map[string][]string{}

	for _, class := range classes {
		go loginOf("app").keepUsing(ctx, "shop-"+class, func(channel *amqp.Channel) error {
			for pace := time.Tick(500 * time.Millisecond); ; <-pace {
				if err := c.publish(ctx, channel, class); err != nil {
					return err
				}
			}
		})
	}
}

func (c *countedTraffic) publish(ctx context.Context, channel *amqp.Channel, class string) error {
	c.publishing.RLock()
	defer c.publishing.RUnlock()

	// The time identifies the message, and places a lost one in the logs.
	body := fmt.Sprintf("%s %s %s", countedKey, time.Now().Format(time.StampMicro), class)
	if err := publishConfirmed(ctx, channel, countedKey, body); err != nil {
		return err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.confirmed[class] = append(c.confirmed[class], body)
	return nil
}

func (c *countedTraffic) unchecked(class string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.confirmed[class])
}

func (c *countedTraffic) takeConfirmed() (bodies []string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, ofClass := range c.confirmed {
		bodies = append(bodies, ofClass...)
	}
	clear(c.confirmed)
	slices.Sort(bodies)
	return bodies
}

// wantConfirms waits until each publisher has had another message confirmed.
func (c *countedTraffic) wantConfirms(t *testing.T) {
	t.Helper()
	before := map[string]int{}
	for _, class := range c.classes {
		before[class] = c.unchecked(class)
	}

	succeed(t, cluster.WaitEvery(t.Context(), 100*time.Millisecond, spreadsWithin, func(context.Context) (string, error) {
		for class, count := range before {
			if c.unchecked(class) == count {
				return "the publisher of " + class + " gets no confirm", nil
			}
		}
		return "", nil
	}))
}

// wantTraffic waits until a new message of each publisher, and every earlier one, has reached every counted queue.
func (d *dayTwo) wantTraffic(t *testing.T) {
	t.Helper()
	d.counted.wantConfirms(t)
	d.wantNothingLost(t)
}

// wantNothingLost waits for the messages that were confirmed since its last call. Duplicates are allowed.
func (d *dayTwo) wantNothingLost(t *testing.T) {
	t.Helper()
	confirmed := d.counted.takeConfirmed()

	eventually(t, spreadsWithin, "every confirmed message arrives", func(context.Context) (string, error) {
		var losses []string
		for name, q := range d.queues {
			arrived := d.onSplit.sorted(name, countedKey)
			lost := slices.DeleteFunc(slices.Clone(confirmed), func(body string) bool {
				_, found := slices.BinarySearch(arrived, body)
				return found
			})
			if q.counted && len(lost) > 0 {
				losses = append(losses, fmt.Sprintf("%s lacks %d of %d, from %q to %q", name, len(lost), len(confirmed), lost[0], lost[len(lost)-1]))
			}
		}
		return strings.Join(losses, "; "), nil
	})
	t.Logf("%d confirmed messages reached every counted queue", len(confirmed))
}

// whileDrained destroys data while no confirmed message waits in a queue. One broker would then lose none, so the split may lose none.
// The publishers resume before the nodes return.
func (d *dayTwo) whileDrained(t *testing.T, destroy func()) {
	t.Helper()
	d.counted.publishing.Lock()
	defer d.counted.publishing.Unlock()

	d.wantNothingLost(t)
	destroy()
}
