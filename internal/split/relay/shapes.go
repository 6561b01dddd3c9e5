package relay

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
)

// shape is a hash of the properties that RabbitMQ compares when an application declares an object again. Equivalent copies have the
// same shape on every cluster. It is empty for an object that does not exist.
type shape string

// anyShape is the shape of every binding, and is wanted of an exchange whose copies differed from the start.
const anyShape shape = "*"

// comparedArguments mean the same for every queue type that takes them.
var comparedArguments = []string{"x-dead-letter-exchange", "x-dead-letter-routing-key", "x-dead-letter-strategy", "x-delivery-limit",
	"x-expires", "x-max-length", "x-max-length-bytes", "x-max-priority", "x-message-ttl", "x-overflow", "x-single-active-consumer"}

// shapeOn returns the shape of a queue's copy. Classic and quorum queues are equivalent in a class that converts one into the other,
// and the relay of a stream has no properties in common with it.
func (q *queue) shapeOn(s *site) shape {
	has := s.queues[q.name]
	switch {
	case has == nil:
		return ""
	case q.planned != nil && q.planned.Type == broker.Stream:
		return anyShape
	}
	text := fmt.Sprint(has.Durable, has.Type == broker.Quorum && (q.class == nil || q.class.QueueType != broker.Quorum))
	for _, name := range comparedArguments {
		if value, given := has.Arguments[name]; given {
			text += fmt.Sprint(" ", name, "=", value)
		}
	}
	return shape(digest(4, text))
}

func exchangeShape(e *broker.Exchange) shape {
	if e == nil {
		return ""
	}
	arguments := maps.Clone(e.Arguments)
	maps.DeleteFunc(arguments, func(name string, _ any) bool {
		return name == policy.MadeFor || (name != "alternate-exchange" && slices.Contains(split.StandardTypes, e.Type))
	})
	return shape(digest(4, fmt.Sprint(e.Type, e.Durable, e.AutoDelete, e.Internal, arguments)))
}

func queueID(name string) string { return digest(8, "queue", name) }

func exchangeID(name string) string { return digest(8, "exchange", name) }

func bindingID(b broker.Binding) string {
	var arguments []byte
	if len(b.Arguments) > 0 {
		arguments, _ = json.Marshal(b.Arguments) // they were decoded from JSON
	}
	return digest(8, b.Source, destinationID(b), b.RoutingKey, string(arguments))
}

func destinationID(b broker.Binding) string {
	if b.ToExchange {
		return exchangeID(b.Destination)
	}
	return queueID(b.Destination)
}
