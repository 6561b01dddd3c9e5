package policy

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// ofSplit reports whether a queue is a relay or another queue of a split. The split sets its policies, so no QueuePolicy counts it.
func ofSplit(q *broker.Queue) bool { return ownership.OfQueue(q) == ownership.Split }

// sharedWithSplit reports whether the dead-letter queue of a record is a relay, or the home of relays. A split would repeat the removal
// of the queue or of a binding on its other clusters, where the policy may still apply.
func (d *leaver) sharedWithSplit() bool {
	if d.queue == nil {
		return false
	}
	fromLink := func(b broker.Binding) bool {
		return !b.ToExchange && b.Destination == d.queue.Name && ownership.OfName(b.Source) == ownership.Split
	}
	return ofSplit(d.queue) || slices.ContainsFunc(d.v.Bindings, fromLink)
}
