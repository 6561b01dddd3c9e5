//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// waits records how long each message took from its publisher to its consumer.
type waits struct {
	mu      sync.Mutex
	pending map[string]time.Time
	longest time.Duration
	arrived int
}

func (w *waits) left() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.pending)
}

// publishing sends a confirmed message to one of these queues every period.
func (w *waits) publishing(queues []string, period time.Duration) behaviour {
	return func(ctx context.Context, a *plainApp, channel *amqp.Channel) {
		for n := 0; channel.Confirm(false) == nil && sleep(ctx, period); n++ {
			queue, now := queues[n%len(queues)], time.Now()
			id := queue + strconv.FormatInt(now.UnixNano(), 10)
			w.mu.Lock()
			w.pending[id] = now
			w.mu.Unlock()
			if confirm, err := channel.PublishWithDeferredConfirm("", queue, false, false, amqp.Publishing{MessageId: id}); err != nil || !confirm.Wait() {
				w.mu.Lock()
				delete(w.pending, id)
				w.mu.Unlock()
				return
			}
			a.done.Add(1)
		}
	}
}

func (w *waits) consuming(queues []string) behaviour {
	return func(_ context.Context, _ *plainApp, channel *amqp.Channel) {
		var all sync.WaitGroup
		defer all.Wait()
		for _, queue := range queues {
			deliveries, err := channel.Consume(queue, "", false, false, false, false, nil)
			if err != nil {
				return
			}
			all.Go(func() {
				for d := range deliveries {
					w.mu.Lock()
					if sent, first := w.pending[d.MessageId]; first {
						w.longest, w.arrived = max(w.longest, time.Since(sent)), w.arrived+1
						delete(w.pending, d.MessageId)
					}
					w.mu.Unlock()
					_ = d.Ack(false) // the broker delivers it again
				}
			})
		}
	}
}

// Forty applications, each with ten queues, a consuming and a publishing connection, follow a Service. No message is lost, and the log has
// the longest wait of one.
func TestApplicationsOf400Queues(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make migration-long")
	}
	s, w := newWholeScene(t, "many"), &waits{pending: map[string]time.Time{}}
	s.object.Spec.Classes[0].Service, s.object.Spec.Classes[0].RollBack = true, true
	var queues []string
	for i := range 400 {
		queues = append(queues, fmt.Sprint("a.", i))
		s.from.queue(queues[i], nil)
	}
	s.apply()
	s.approve()
	s.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	var publishers []*plainApp
	for i := range 40 {
		own := queues[10*i : 10*i+10]
		s.start(fmt.Sprint("application ", i), "", w.consuming(own))
		publishers = append(publishers, s.start(fmt.Sprint("application ", i), "", w.publishing(own, 250*time.Millisecond)))
	}
	until(t, "messages flow", func() bool { return publishers[len(publishers)-1].done.Load() > 40 })
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].RollBack = false })
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	for _, a := range publishers {
		if a.stop(); a.cluster.Load() != "a" {
			t.Errorf("a publisher is on %s", a.cluster.Load())
		}
	}
	until(t, "all confirmed messages have arrived", func() bool { return w.left() == 0 })
	w.mu.Lock()
	defer w.mu.Unlock()
	t.Logf("the longest wait of %d messages was %.1f s", w.arrived, w.longest.Seconds())
}
