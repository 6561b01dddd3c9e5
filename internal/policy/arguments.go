package policy

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// ownArgument is the queue's own value for a policy key; nil if it has none.
func ownArgument(queue *broker.Queue, key string) any { return queue.Arguments["x-"+key] }

// combiningKeys are the keys that an exemption can change.
var combiningKeys = []string{keyRoutingKey, keyDeliveryLimit, "max-length", "max-length-bytes", keyOverflow}

func hasOwnLimit(queue *broker.Queue) bool {
	return ownArgument(queue, "max-length") != nil || ownArgument(queue, "max-length-bytes") != nil
}

// changesOwnOverflow reports whether a write can change what a queue does at its own limit. The safety checks then need its length.
func changesOwnOverflow(want Rendered, v *topology.Vhost) bool {
	return slices.ContainsFunc(v.Queues, func(queue broker.Queue) bool {
		return hasOwnLimit(&queue) && (queue.EffectiveDefinition == nil || !same(queue.EffectiveDefinition, want.Policy.Definition, keyOverflow))
	})
}

// dropsAtOwnLimit reports whether a queue's arguments limit its length and keep the newest messages, and a policy can change that.
func dropsAtOwnLimit(queue *broker.Queue) bool {
	if !hasOwnLimit(queue) || queue.Type == broker.Stream {
		return false
	}

	overflow := ownArgument(queue, keyOverflow)
	if queue.Type == broker.Quorum {
		// The overflow of a policy takes precedence on a quorum queue, and that of the argument on a classic queue.
		return overflow != rejectPublish
	}
	return overflow == nil
}

// keepsRoutingKeys reports whether a queue dead-letters to an exchange of its own choice, with the routing key of each message.
func keepsRoutingKeys(queue *broker.Queue) bool {
	return ownArgument(queue, keyExchange) != nil && ownArgument(queue, keyRoutingKey) == nil
}

// belowOwnLimits reports whether a length limit of the definition can be reached before the queue's own.
func belowOwnLimits(queue *broker.Queue, definition map[string]any) bool {
	return slices.ContainsFunc(lengthKeys, func(key string) bool {
		own := ownArgument(queue, key)
		return definition[key] != nil && (own == nil || lowerOf(definition[key], own))
	})
}

// lowersDeliveryLimit reports whether the definition allows fewer deliveries than the queue's argument. A negative limit is none.
func lowersDeliveryLimit(queue *broker.Queue, definition map[string]any) bool {
	own, declared := ownArgument(queue, keyDeliveryLimit).(int64)
	limit, given := definition[keyDeliveryLimit].(int64)
	if !declared || !given || limit < 0 {
		return false
	}
	return own < 0 || limit < own
}

// mayBlockPublishers reports whether a quorum queue under reject-publish may have told channels to reject their publishes. It releases them once it is down
// to 80 % of its limit, but only under reject-publish: after a switch to drop-head, they stay blocked until they are closed.
func mayBlockPublishers(queue *broker.Queue, definition map[string]any) bool {
	settings := broker.WithArguments(queue.Type, queue.Arguments, definition)
	return slices.ContainsFunc(lengthKeys, func(key string) bool {
		limit, limited := settings[key].(int64)
		depth := depthOf(queue, key)
		return limited && (depth == nil || float64(*depth) > 0.8*float64(limit))
	})
}
