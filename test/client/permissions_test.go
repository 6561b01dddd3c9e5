//go:build broker

package client_test

import (
	"context"
	"testing"
	"time"

	warren "github.com/warren-mq/warren/client"
	"github.com/warren-mq/warren/test/brokers"
)

// RabbitMQ 4.3 refuses this user a passive declaration of the dead-letter queue, and 3.10 does not.
func TestDeadLettersNeedOnlyThePermissionToPublish(t *testing.T) {
	onBoth(t, [2]string{classic, quorum}, func(t *testing.T, b *brokers.Broker, kind string) {
		const queue, user, password = "worker.least", "least", "a-secret"
		admin := admin{b}
		for _, name := range []string{queue, queue + deadLetters} {
			admin.declare(t, name, kind, nil)
			defer admin.remove(t, name)
		}
		admin.ctl(t, "add_user", user, password)
		defer admin.ctl(t, "delete_user", user)
		admin.ctl(t, "set_permissions", user, "^$", `^amq\.default$`, `^worker\.least$`)

		router, err := warren.FromEnv(warren.Environ([]string{"RMQ_WORKER_HOSTS=" + hosts(b), "RMQ_USERNAME=" + user, "RMQ_PASSWORD=" + password}))
		if err != nil {
			t.Fatal(err)
		}
		defer router.Close(t.Context())
		publisher, err := router.Publisher(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if err := publisher.Publish(t.Context(), warren.Message{Queue: queue, Body: []byte("x")}); err != nil {
			t.Fatal(err)
		}

		ctx, stop := context.WithTimeout(t.Context(), patience)
		defer stop()
		ended := make(chan error, 1)
		go func() {
			ended <- router.Consume(ctx, queue, func(_ context.Context, batch *warren.Batch) error {
				batch.Messages()[0].DeadLetter(nil)
				return nil
			})
		}()
		for admin.ready(t, queue+deadLetters) == 0 {
			select {
			case err := <-ended:
				t.Fatalf("the consumer ended before the message was dead-lettered: %v", err)
			case <-time.After(100 * time.Millisecond):
			}
		}
		stop()
		<-ended
	})
}
