package execution

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// withoutQueuesOfTargets removes the queues that have come to the source since the relays began, and that the plan must not move.
//
// A QueuePolicy gives every target its own dead-letter queue, so that needs no class, and must not get a home. And a relay that no class
// matches belongs to a queue that an application has declared on a target.
func withoutQueuesOfTargets(source definitions.Document, approved *split.Plan) definitions.Document {
	classify := approved.Relays.Classifier()
	later := map[Queue]bool{}
	for i := range source.Queues {
		q := &source.Queues[i]
		at := Queue{VHost: q.VHost, Name: q.Name}

		switch ownership.OfQueue(q) { //nolint:exhaustive // The queues of other owners stay in the plan.
		case ownership.QueuePolicy:
			later[at] = true
		case ownership.Split:
			if class, _ := classify(at); class == nil && !split.Internal(q.Name) {
				later[at] = true
			}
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
