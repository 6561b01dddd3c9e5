package definitions

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Hindrance is why a queue cannot be made on another cluster, or not as wanted.
type Hindrance string

// Why only its application can make a queue.
const (
	Exclusive    Hindrance = "Exclusive"
	ServerNamed  Hindrance = "ServerNamed"
	OfFederation Hindrance = "OfFederation"
	AutoDelete   Hindrance = "AutoDelete"
)

// Why a queue cannot have another type.
const (
	Transient           Hindrance = "Transient"
	UnsupportedArgument Hindrance = "UnsupportedArgument"
)

// Nature says why only its application can make a queue on another cluster; "" when it can be made for it.
func Nature(q *broker.Queue) Hindrance {
	_, internal := q.Arguments["x-internal-purpose"]
	switch {
	case q.Exclusive:
		return Exclusive
	case strings.HasPrefix(q.Name, "amq."):
		return ServerNamed
	case internal || strings.HasPrefix(q.Name, "federation: "):
		return OfFederation
	case q.AutoDelete:
		return AutoDelete
	}
	return ""
}

// StoredBy are arguments and policy keys that say of classic queues how they are stored and where, which quorum queues decide for themselves.
var StoredBy = []string{"queue-mode", "queue-version", "queue-master-locator"}

// Retyped is a queue as it is declared with the type that it gets.
type Retyped struct {
	Queue broker.Queue
	// Dropped arguments say nothing of a queue of the new type.
	Dropped []string
	// Hindrances to the new type, with details.
	Hindrances []HindranceTo
}

// HindranceTo is one, with the argument that it is about.
type HindranceTo struct {
	Hindrance
	Detail string
}

// Retype says how a queue is declared when classic queues become those of a type. Others stay what they are. The type is not among the arguments.
func Retype(q broker.Queue, to broker.QueueType) Retyped {
	if q.Type == "" {
		q.Type = broker.Classic
	}
	q.Arguments = maps.Clone(q.Arguments)
	delete(q.Arguments, argumentType)
	out := Retyped{Queue: q}
	if q.Type != broker.Classic || to != broker.Quorum {
		return out
	}
	out.Queue.Type = broker.Quorum
	if !q.Durable {
		out.Hindrances = append(out.Hindrances, HindranceTo{Hindrance: Transient})
	}
	for _, name := range slices.Sorted(maps.Keys(q.Arguments)) {
		key, _ := strings.CutPrefix(name, "x-")
		switch value := q.Arguments[name]; {
		case slices.Contains(StoredBy, key):
			delete(q.Arguments, name)
			out.Dropped = append(out.Dropped, name)
		case !broker.Quorum.TakesArgument(name), value == "reject-publish-dlx":
			out.Hindrances = append(out.Hindrances, HindranceTo{UnsupportedArgument, fmt.Sprintf("%s: %v", name, value)})
		}
	}
	return out
}

// SingleActive tells whether a queue gives its messages to one consumer alone, until that one has gone.
func SingleActive(q *broker.Queue) bool { return q.Arguments["x-single-active-consumer"] == true }

// QueueDiffers says in what a queue that a broker has is another one than wanted; "" for nothing that matters.
func QueueDiffers(want, have broker.Queue) string { return queueDiffers(want, have) }
