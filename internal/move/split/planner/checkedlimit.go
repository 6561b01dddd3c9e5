package planner

import (
	"fmt"

	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
)

func init() {
	meanings[split.DeliveryLimitChecked] = meaning{split.AboutQueues, split.Blocks, fmt.Sprintf("These queues have no delivery limit, which on RabbitMQ 4 "+
		"takes delivery-limit -1, and their NServiceBus endpoints do not start with that value. Set delivery-limit to %d in a policy "+
		"of these queues on the source, as NServiceBus.RabbitMQ 10.1.5 and later does on RabbitMQ 4; upgrade an earlier 10.x first. "+
		"RabbitMQ then drops a message after that many deliveries. Or keep the source's release series and queue type.", movable.CheckedLimit)}
}

// checksDeliveryLimit reports whether the application of a queue rejects a lifted limit.
func (v *vhost) checksDeliveryLimit(q *split.Queue) bool {
	if v.limitCheckers == nil {
		v.limitCheckers = movable.LimitCheckers(v.has.Bindings)
	}
	return v.limitCheckers[q.Name]
}

// consumerOf names an application that consumes from a queue; "" if none is known.
func (v *vhost) consumerOf(q *split.Queue) string {
	for _, consumer := range v.in.Source.Consumers[q.Object()] {
		if !consumer.Relay && consumer.User != "" {
			return "consumed by user " + consumer.User
		}
	}
	return ""
}
