// Package movable has the rules on whether a queue may move. The planner, the cutover and the QueueMigration each describe the queue
// from what they have read, and word the result for their own status.
package movable

import (
	"cmp"

	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Home is a queue on the cluster that has it, or is to get it.
type Home struct {
	Queue        *broker.Queue
	Capabilities broker.Capabilities
	// Nodes is 0 if their number is unknown.
	Nodes int
	// Policy and OperatorPolicy apply to the queue there; nil or the zero value for none.
	Policy, OperatorPolicy *broker.Policy
}

// DropsWhileDown reports whether the other nodes would confirm and drop the messages of a link while the queue's node is down.
func (h Home) DropsWhileDown() bool {
	classic := cmp.Or(h.Queue.Type, broker.Classic) == broker.Classic

	// Any ha-mode keeps the record of the queue, even one that selects no other node.
	vanishesWithItsNode := classic && !h.policySets("ha-mode")
	otherNodesMissIt := h.Capabilities.HidesBindings && h.Nodes > 1
	return vanishesWithItsNode && otherNodesMissIt
}

// RejectsGlobalPrefetch reports whether a queue of a type rejects the consumers of a channel with a global prefetch limit. A version
// that ignores such limits rejects none.
func RejectsGlobalPrefetch(kind broker.QueueType, can broker.Capabilities) bool {
	return kind == broker.Quorum && can.GlobalQoS
}

// DefaultLimit is what the default delivery limit of RabbitMQ 4 means for a queue that has had none.
type DefaultLimit int

// The cases. Warren lifts the limit with an operator policy.
const (
	// NoDefaultLimit: none applies.
	NoDefaultLimit DefaultLimit = iota
	// Liftable: Warren can keep the queue unlimited.
	Liftable
	// LiftLocked: the cluster accepts no operator policy.
	LiftLocked
	// LiftMasked: the queue has an operator policy already, and can have only one.
	LiftMasked
)

// HasDefaultLimit reports whether a queue of a type is subject to a default delivery limit, unless it sets its own.
func HasDefaultLimit(kind broker.QueueType, can broker.Capabilities) bool {
	return kind == broker.Quorum && can.DefaultDeliveryLimit != nil
}

// DefaultLimit judges the home of a queue for which HasDefaultLimit did not hold before.
func (h Home) DefaultLimit() DefaultLimit {
	setsOwn := h.Queue.Arguments["x-"+deliveryLimitKey] != nil || h.policySets(deliveryLimitKey)
	hasOperatorPolicy := h.OperatorPolicy != nil && h.OperatorPolicy.Name != ""
	canLift := !hasOperatorPolicy && !h.Capabilities.OperatorPoliciesLocked

	switch {
	case !HasDefaultLimit(h.Queue.Type, h.Capabilities):
		return NoDefaultLimit
	case h.mayLoseLift() && canLift:
		return Liftable
	case setsOwn:
		return NoDefaultLimit
	case h.Capabilities.OperatorPoliciesLocked:
		return LiftLocked
	case hasOperatorPolicy:
		return LiftMasked
	}
	return Liftable
}

// mayLoseLift reports whether a QueuePolicy would exempt the queue from the key that lifts its limit, once the queue has arrived.
func (h Home) mayLoseLift() bool {
	lifted := h.Policy != nil && policy.IsUnlimited(h.Policy.Definition[deliveryLimitKey])
	return lifted && h.Queue.Arguments["x-dead-letter-exchange"] != nil && h.Queue.Arguments["x-"+deliveryLimitKey] == nil
}

func (h Home) policySets(key string) bool {
	sets := func(policy *broker.Policy) bool { return policy != nil && policy.Definition[key] != nil }
	return sets(h.Policy) || sets(h.OperatorPolicy)
}
