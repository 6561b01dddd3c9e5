package broker_test

import (
	"context"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// testQueueArguments: which type of queue takes which argument is what the table says.
func testQueueArguments(t *testing.T, s *subject) {
	ctx, client := context.Background(), s.client(t)
	vhost := s.vhost(t, client, "")
	for name, value := range map[string]any{
		"x-max-priority": 5, "x-queue-mode": "lazy", "x-queue-version": 2, "x-expires": 60000, "x-message-ttl": 60000,
		"x-dead-letter-exchange": "amq.fanout", "x-max-length": 5, "x-max-length-bytes": 5, "x-overflow": "reject-publish", "x-single-active-consumer": true,
		"x-dead-letter-strategy": "at-most-once", "x-max-in-memory-length": 5, "x-max-in-memory-bytes": 5, "x-quorum-initial-group-size": 1,
		"x-delivery-limit": 5, "x-nobody-knows-this": "a",
	} {
		for _, kind := range []broker.QueueType{broker.Classic, broker.Quorum, broker.Stream} {
			err := client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: string(kind) + name, Type: kind, Durable: true, Arguments: map[string]any{
				"x-queue-type": string(kind), name: value,
			}})
			if takes := err == nil; takes != kind.TakesArgument(name) || err != nil && !broker.IsInvalid(err) {
				t.Errorf("%s queue with %s: %v; the table says that it takes it: %t", kind, name, err, kind.TakesArgument(name))
			}
		}
	}
}
