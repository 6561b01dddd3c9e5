package split

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// TypeOf returns the type of a queue. An export has none for a classic queue.
func TypeOf(q *broker.Queue) broker.QueueType {
	if q.Type == "" {
		return broker.Classic
	}
	return q.Type
}

// QueueNames returns the names of queues, in their order.
func QueueNames(queues []*broker.Queue) (names []string) {
	for _, q := range queues {
		names = append(names, q.Name)
	}
	return names
}

// DeadLetterRoute returns where a queue sends its dead letters. A nil key stands for that of each message.
func DeadLetterRoute(q *broker.Queue) (exchange string, key *string, given bool) {
	settled := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	exchange, given = settled["dead-letter-exchange"].(string)
	if k, has := settled["dead-letter-routing-key"].(string); has {
		key = &k
	}
	return exchange, key, given
}
