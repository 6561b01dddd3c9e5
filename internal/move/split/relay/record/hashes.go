package record

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Shape is a hash of the properties that RabbitMQ compares when an application declares an object again. Equivalent copies have the
// same shape on every cluster. It is empty for an object that does not exist.
type Shape string

// AnyShape is the shape of every binding, and is wanted of an exchange whose copies differed from the start.
const AnyShape Shape = "*"

// comparedArguments mean the same for every queue type that takes them.
var comparedArguments = []string{"x-dead-letter-exchange", "x-dead-letter-routing-key", "x-dead-letter-strategy", "x-delivery-limit",
	"x-expires", "x-max-length", "x-max-length-bytes", "x-max-priority", "x-message-ttl", "x-overflow", "x-single-active-consumer"}

// Digest returns so many bytes of the hash of some names, in hexadecimal.
func Digest(length int, parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:length])
}

// QueueShape returns the shape of a queue. Classic and quorum queues are equivalent if one is converted into the other.
func QueueShape(q *broker.Queue, converted bool) Shape {
	text := fmt.Sprint(q.Durable, q.Type == broker.Quorum && !converted)
	for _, name := range comparedArguments {
		if value, given := q.Arguments[name]; given {
			text += fmt.Sprint(" ", name, "=", value)
		}
	}
	return Shape(Digest(4, text))
}

// ExchangeShape returns the shape of an exchange, which may be nil.
func ExchangeShape(e *broker.Exchange) Shape {
	if e == nil {
		return ""
	}

	arguments := maps.Clone(e.Arguments)
	delete(arguments, policy.MadeFor)
	if slices.Contains(split.StandardTypes, e.Type) {
		maps.DeleteFunc(arguments, func(name string, _ any) bool { return name != "alternate-exchange" })
	}
	return Shape(Digest(4, fmt.Sprint(e.Type, e.Durable, e.AutoDelete, e.Internal, arguments)))
}

// QueueID is the key of a queue's entry.
func QueueID(name string) string { return Digest(8, "queue", name) }

// ExchangeID is the key of an exchange's entry.
func ExchangeID(name string) string { return Digest(8, "exchange", name) }

// BindingID is the key of a binding's entry.
func BindingID(b broker.Binding) string {
	var arguments []byte
	if len(b.Arguments) > 0 {
		arguments, _ = json.Marshal(b.Arguments) // they were decoded from JSON
	}
	return Digest(8, b.Source, DestinationID(b), b.RoutingKey, string(arguments))
}

// DestinationID is the key of the entry of the queue or exchange that a binding leads to.
func DestinationID(b broker.Binding) string {
	if b.ToExchange {
		return ExchangeID(b.Destination)
	}
	return QueueID(b.Destination)
}
