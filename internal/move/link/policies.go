package link

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// Priority of the policies that keep limits away from the queues of links.
const Priority = 2_000_000_000

// NoLimit is a length in bytes that no queue reaches. A policy needs a key, and every version and queue type accepts this one.
const NoLimit = int64(1) << 50

// Unlimited returns the definition of a policy under which a queue of this type drops no message.
func Unlimited(kind broker.QueueType, can broker.Capabilities) map[string]any {
	out := map[string]any{"max-length-bytes": NoLimit}
	if kind == broker.Quorum && can.UnlimitedDelivery {
		out["delivery-limit"] = int64(-1)
	}
	return out
}

// ApplyTo returns the apply-to of a policy for queues of this type. A hosted broker adds ha-mode to every policy that could apply to a
// classic queue, and quorum queues skip a policy with that key.
func ApplyTo(kind broker.QueueType, can broker.Capabilities) broker.ApplyTo {
	if kind == broker.Quorum && can.MirroredQueues && can.CanApplyTo(broker.ApplyToQuorumQueues) {
		return broker.ApplyToQuorumQueues
	}
	return broker.ApplyToQueues
}
