package policy

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Rendered is all that a QueuePolicy means for one vhost of one version of RabbitMQ.
type Rendered struct {
	// Policy; without a definition there is none, as with hard limits alone.
	Policy broker.Policy
	// Operator policy for hard limits; nil for none.
	Operator *broker.Policy
	// DeadLetter objects that must exist before the policy points at them; nil for none.
	DeadLetter *DeadLetter
	// Warnings about what is accepted and still dangerous.
	Warnings []string
	// Neighbours are the other QueuePolicies of the vhost, on which the exemptions depend. The caller of Render sets them.
	Neighbours []*v1alpha1.QueuePolicy
}

// DeadLetter is where dead messages go.
type DeadLetter struct {
	Exchange broker.Exchange
	// Queue and Binding; nil when somebody else binds a queue.
	Queue   *broker.Queue
	Binding *broker.Binding
	// Collector is the exchange that the policy names in place of Exchange; nil if the user has set a routing key or binds the queue.
	Collector *broker.Exchange
}
