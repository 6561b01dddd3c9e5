package link

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Obstacle returns why a queue of a vhost accepts no messages from a link; "" if no cause is known. cluster names where it is.
func Obstacle(cluster string, v *topology.Vhost, q *broker.Queue) string {
	if len(v.Alarms) > 0 {
		return fmt.Sprintf("%s has a %s, and blocks publishers until it ends", cluster, v.Alarms[0])
	}
	if q.State != "running" {
		return fmt.Sprintf("the queue on %s is not running: its state is %q", cluster, q.State)
	}
	settings := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	if overflow, _ := settings["overflow"].(string); !strings.HasPrefix(overflow, "reject-publish") {
		return ""
	}
	const advice = ": consume from it, or raise the limit"
	if most, limited := settings["max-length"].(int64); limited && count(q.Ready) >= most {
		return fmt.Sprintf("the queue on %s has reached its max-length of %d, and rejects messages"+advice, cluster, most)
	}
	if most, limited := settings["max-length-bytes"].(int64); limited && most < NoLimit { // the size of the next message is not known
		return fmt.Sprintf("the queue on %s holds %d bytes, and rejects messages beyond its max-length-bytes of %d"+advice,
			cluster, count(q.MessageBytes), most)
	}
	return ""
}
