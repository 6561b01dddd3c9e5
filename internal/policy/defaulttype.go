package policy

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// beforeDefault is the step that lets a vhost with queues of the other type take a default queue type.
var beforeDefault = map[broker.QueueType]string{
	broker.Quorum: "convert the queues with a QueueMigration first. If their applications all set x-queue-type, set the default with " +
		"rabbitmqctl update_vhost_metadata instead",
	broker.Classic: "add " + broker.RelaxedRedeclarationKey + " = true to spec.config first",
}

// rejectedBy names the queues whose declarations a new default type could break; "" if there are none. RabbitMQ adds the default to each
// declaration without a type, and does not report which ones had none.
func rejectedBy(next broker.QueueType, c *v1alpha1.WorkloadCluster, seen DefaultsSeen) string {
	current := cmp.Or(seen.QueueType, broker.Classic)
	relaxed := slices.Contains(c.Spec.Config, v1alpha1.ConfigLine{Key: broker.RelaxedRedeclarationKey, Value: "true"})
	if next == current || (next == broker.Classic && relaxed) {
		return ""
	}

	own := DefaultDeadLettersOf(c, seen.Vhost.Name)
	n, examples := 0, []string(nil)
	for i := range seen.Queues {
		q := &seen.Queues[i]
		takesDefault := q.Durable && !q.Exclusive && !q.AutoDelete
		ofWarren := q.Arguments[MadeFor] != nil || (own != nil && q.Name == own.Queue.Name) || ownership.OfName(q.Name).IsMove()
		if q.Type == current && takesDefault && !ofWarren {
			n++
			examples = addExample(examples, q.Name)
		}
	}
	if n == 0 {
		return ""
	}
	return queuesOf(n, examples)
}
