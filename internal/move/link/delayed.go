package link

import (
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Delaying describes the messages that an exchange has confirmed and may yet route; "" if it is known to have none.
func Delaying(e broker.Exchange, v *topology.Vhost) string {
	if e.Type != broker.DelayedType {
		return ""
	}

	// The plugin keeps a message on the node that got it, and the management API shows the count of only one node.
	oneNode := v.RunningNodes == 1 && v.Settled
	switch {
	case e.Delayed != nil && *e.Delayed > 0:
		return fmt.Sprintf("delayed messages in exchange %s of vhost %s", e.Name, v.Name)
	case e.Delayed == nil || !oneNode:
		return fmt.Sprintf("exchange %s of vhost %s, whose delayed messages cannot be counted on every node "+
			"(delete the cluster once the longest delay has passed)", e.Name, v.Name)
	}
	return ""
}
