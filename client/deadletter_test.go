package warren

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/client/clienttest"
)

func deadLetterAll(_ context.Context, batch *Batch) error {
	for _, m := range batch.Messages() {
		m.DeadLetter(errBroken)
	}
	return nil
}

func TestADeadLetterQueueNeedsNoPermissionOfItsOwn(t *testing.T) {
	const deadLetters = queue + ".dead-letters"
	b := clienttest.Start(t)
	declare(t, b, queue)
	declare(t, b, deadLetters)
	b.RefuseDeclarations(deadLetters)
	fill(t, b, 0, 1)

	c := consume(t, newRouter(t, b), deadLetterAll, BatchWait(0))
	empty(t, b, queue)
	c.drain()
	if got := bodies(b, deadLetters); len(got) != 1 {
		t.Errorf("the dead-letter queue has %d messages, want 1", len(got))
	}
}

func TestAMessageStaysWhileItsUncheckedDeadLetterQueueIsMissing(t *testing.T) {
	const deadLetters = queue + ".dead-letters"
	b := clienttest.Start(t)
	declare(t, b, queue)
	b.RefuseDeclarations(deadLetters)
	fill(t, b, 0, 1)
	failed := make(chan error, 1)
	report := func(_, _ string, err error) {
		select {
		case failed <- err:
		default:
		}
	}

	c := consume(t, newRouter(t, b, WithHooks(Hooks{ConsumerFailed: report})), deadLetterAll, BatchWait(0), RetryDelay(time.Millisecond))
	select {
	case err := <-failed:
		if !errors.Is(err, ErrReturned) || !strings.Contains(err.Error(), "declare it, or give the user configure permission") {
			t.Errorf("reported %v", err)
		}
	case err := <-c.result:
		t.Fatalf("the consumer ended: %v", err)
	}

	declare(t, b, deadLetters)
	empty(t, b, queue)
	c.drain()
	if got := bodies(b, deadLetters); len(got) != 1 {
		t.Errorf("the dead-letter queue has %d messages, want 1", len(got))
	}
}
