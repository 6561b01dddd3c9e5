package execution

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// withoutLaterDeadLetterQueues removes the queues that QueuePolicies have created on the source since the relays began. The QueuePolicy
// gives every target its own, so they need no class, and must not get a home.
func withoutLaterDeadLetterQueues(source definitions.Document, approved *split.Plan) definitions.Document {
	later := map[Queue]bool{}
	for i := range source.Queues {
		if q := &source.Queues[i]; ownership.OfQueue(q) == ownership.QueuePolicy {
			later[Queue{VHost: q.VHost, Name: q.Name}] = true
		}
	}
	for i := range approved.Queues {
		delete(later, Queue{VHost: approved.Queues[i].VHost, Name: approved.Queues[i].Name})
	}
	if len(later) == 0 {
		return source
	}

	source.Queues = slices.DeleteFunc(slices.Clone(source.Queues), func(q broker.Queue) bool { return later[Queue{VHost: q.VHost, Name: q.Name}] })
	source.Bindings = slices.DeleteFunc(slices.Clone(source.Bindings), func(b broker.Binding) bool {
		return !b.ToExchange && later[Queue{VHost: b.VHost, Name: b.Destination}]
	})
	return source
}
