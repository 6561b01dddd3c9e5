//go:build e2e

package e2e_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/warren-mq/warren/test/cluster"
)

// subscriber has an exclusive queue on one cluster of a split, behind an exchange that the released operator federates.
type subscriber struct {
	t     *testing.T
	heard sync.Map
	sent  atomic.Int64
}

const notices = "notices"

func channelTo(t *testing.T, r *cluster.Rabbit) *amqp.Channel {
	t.Helper()
	connection, err := r.AMQP(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = connection.Close() })
	channel, err := connection.Channel()
	if err != nil {
		t.Fatal(err)
	}
	return channel
}

// subscribe starts a subscriber that reconnects, because a cutover closes its connection and waits for it to return.
func subscribe(t *testing.T, r *cluster.Rabbit) *subscriber {
	t.Helper()
	s := &subscriber{t: t}
	ctx := t.Context()
	deliveries, err := consumeNotices(ctx, r)
	if err != nil {
		t.Fatal(err)
	}

	var listening sync.WaitGroup
	t.Cleanup(listening.Wait)
	listening.Go(func() {
		for err == nil {
			for d := range deliveries {
				s.heard.Store(d.MessageId, true)
			}

			// The broker may be restarting.
			_ = wait.PollUntilContextTimeout(ctx, time.Second, patience, true, func(context.Context) (bool, error) {
				deliveries, err = consumeNotices(ctx, r)
				return err == nil, nil
			})
			err = cmp.Or(err, ctx.Err())
		}
		if ctx.Err() == nil {
			t.Errorf("the subscriber cannot reconnect: %v", err)
		}
	})
	return s
}

// consumeNotices consumes from a new exclusive queue, on a connection that ends with ctx.
func consumeNotices(ctx context.Context, r *cluster.Rabbit) (<-chan amqp.Delivery, error) {
	connection, err := r.AMQP(ctx)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = connection.Close() })

	channel, err := connection.Channel()
	if err != nil {
		return nil, err
	}
	q, err := channel.QueueDeclare("", false, true, true, false, nil)
	if err == nil {
		err = channel.ExchangeDeclare(notices, "fanout", true, false, false, false, nil)
	}
	if err == nil {
		err = channel.QueueBind(q.Name, "", notices, false, nil)
	}
	if err != nil {
		return nil, err
	}
	return channel.Consume(q.Name, "", true, false, false, false, nil)
}

// listensTo waits until messages from another cluster arrive, and then publishes there until stop is called.
func (s *subscriber) listensTo(r *cluster.Rabbit) (stop func()) {
	channel := channelTo(s.t, r)
	eventually(s.t, 3*time.Minute, "the subscriber gets the messages of "+r.Name, func(context.Context) (string, error) {
		if _, heard := s.heard.Load("first"); heard {
			return "", nil
		}
		return "it has got none", channel.Publish(notices, "", false, false, amqp.Publishing{MessageId: "first"})
	})
	ctx, cancel := context.WithCancel(s.t.Context())
	var publishing sync.WaitGroup
	publishing.Go(func() {
		for tick := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-tick {
			if err := channel.Publish(notices, "", false, false, amqp.Publishing{MessageId: fmt.Sprint(s.sent.Add(1))}); err != nil {
				s.t.Error(err)
				return
			}
		}
	})
	s.t.Cleanup(publishing.Wait)
	return func() { cancel(); publishing.Wait() }
}

// wantHelpers waits until no cluster federates the exchange itself.
func wantHelpers(t *testing.T, clusters ...*cluster.Rabbit) {
	t.Helper()
	eventually(t, 3*time.Minute, "only helpers are federated", func(ctx context.Context) (string, error) {
		for _, r := range clusters {
			var exchange struct{ Policy string }
			if err := r.Call(ctx, http.MethodGet, "exchanges/%2F/"+notices, nil, &exchange); err != nil || exchange.Policy != "" {
				return "the exchange on " + r.Name + " has policy " + exchange.Policy, err
			}
		}
		return "", nil
	})
}

func (s *subscriber) wantAll() {
	s.t.Helper()
	eventually(s.t, time.Minute, "the subscriber has every message", func(context.Context) (string, error) {
		for n := range s.sent.Load() {
			if _, heard := s.heard.Load(fmt.Sprint(n + 1)); !heard {
				return fmt.Sprintf("message %d of %d is missing", n+1, s.sent.Load()), nil
			}
		}
		return "", nil
	})
	s.t.Logf("the subscriber got all %d messages of another cluster", s.sent.Load())
}
