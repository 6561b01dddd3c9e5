package broker

import (
	"context"
	"net/url"
	"slices"
	"strings"
)

// Shovel is one that was declared at run time. It takes messages from one place to another; which of them is in this broker only its addresses would tell.
type Shovel struct {
	VHost, Name         string
	Source, Destination ShovelEnd
	// Most messages after which it ends; 0 when it has no such number.
	Most int64
	// FailoverSafe: it acknowledges no wrong message after a mirror has become the leader of its queue.
	FailoverSafe bool
	Remote       Remote
	// SourceVHosts and DestinationVHosts are those that the URIs of each end name, of whichever broker.
	SourceVHosts, DestinationVHosts []string
	// Static: it is configured in a file. It has no VHost then, and RabbitMQ reports its Destination only for AMQP 1.0.
	Static bool
	// PublishesWithin: its destination is a connection within the node, which no connection limit stops.
	PublishesWithin bool
}

// ShovelPlugin runs the shovels of a node.
const ShovelPlugin = "rabbitmq_shovel"

// CancelOnFailover is the argument of a consumer that is cancelled when a mirror becomes the leader of its queue.
const CancelOnFailover = "x-cancel-on-ha-failover"

// ShovelEnd is a queue or an exchange. A destination that is neither sends each message to the exchange that it came by.
type ShovelEnd struct {
	Queue, Exchange string
	// Key that messages get for the exchange, or that they are bound by; "" when it may be any.
	Key string
}

// ShovelOf is what the parameter says that declares one. Its addresses, which hold passwords, are left out.
func ShovelOf(vhost, name string, value map[string]any) Shovel {
	text := func(key string) string { out, _ := value[key].(string); return out }
	end := func(side string) ShovelEnd {
		if address := text(side + "-address"); address != "" {
			return endAt(address)
		}
		out := ShovelEnd{Queue: text(side + "-queue"), Exchange: text(side + "-exchange"), Key: text(side + "-exchange-key")}
		if out.Queue == "" && out.Exchange == "" {
			out = ShovelEnd{Queue: out.Key} // by the default exchange
		}
		return out
	}
	most, _ := normalize(value["src-delete-after"]).(int64) // or a word
	arguments, _ := value["src-consumer-args"].(map[string]any)
	safe := arguments[CancelOnFailover] == true || normalize(value["src-prefetch-count"]) == int64(1)
	return Shovel{VHost: vhost, Name: name, Source: end("src"), Destination: end("dest"), Most: most, FailoverSafe: safe,
		Remote:            RemoteOf(value["src-uri"], value["dest-uri"]),
		SourceVHosts:      vhostsOf(value["src-uri"], text("src-protocol")),
		DestinationVHosts: vhostsOf(value["dest-uri"], text("dest-protocol")),
		PublishesWithin:   slices.ContainsFunc(urisOf(value["dest-uri"]), lacksHost),
	}
}

// endAt an address of AMQP 1.0, as 4.x writes them (/queues/NAME, /exchanges/NAME/KEY) or as versions before did. Those of other brokers may be anything.
func endAt(address string) ShovelEnd {
	if rest, old := strings.CutPrefix(address, "/amq/"); old {
		address = "/" + rest
	}
	parts := strings.Split(address, "/")
	for i, part := range parts {
		if name, err := url.PathUnescape(part); err == nil {
			parts[i] = name
		}
	}
	switch parts = append(parts, "", "", ""); {
	case parts[0] != "":
		return ShovelEnd{Queue: parts[0]}
	case parts[1] == "queue" || parts[1] == "queues":
		return ShovelEnd{Queue: parts[2]}
	case parts[1] == "exchange" || parts[1] == "exchanges":
		return ShovelEnd{Exchange: parts[2], Key: parts[3]}
	case parts[1] == "topic":
		return ShovelEnd{Exchange: "amq.topic", Key: parts[2]}
	}
	return ShovelEnd{}
}

// Fetch makes a cluster fetch what is in a queue of another one. It is a dynamic shovel.
type Fetch struct {
	VHost, Name string
	// From are AMQP addresses of the other cluster, with credentials and vhost; one is taken at random for each connection.
	From []string
	// To are such addresses of the cluster that gets the messages, if it is not the one that runs the shovel.
	To []string
	// Relay marks the shovel's consumer, and lets the queue's other consumers go first.
	Relay bool
	// First lets the shovel of a relay go first instead, so that it stays the single active consumer.
	First bool
	// Queue to fetch from. It must be there.
	Queue string
	// Exchange of the fetching cluster that gets the messages, with their routing keys.
	Exchange string
	// Prefetch is how many messages may be on their way, and so how many may come twice when the connection breaks.
	Prefetch int
	// Most messages to fetch, after which it is deleted by itself; 0 to fetch until somebody deletes it.
	Most int64
	// CancelOnFailover makes the shovel connect again when a mirror becomes the leader of the queue.
	CancelOnFailover bool
	// Target is what the fetching cluster can do.
	Target Capabilities
}

// ShovelState is what a shovel does, by the broker's own word; there are others for how fast it is.
type ShovelState string

// The states that matter.
const (
	ShovelStarting   ShovelState = "starting"
	ShovelRunning    ShovelState = "running"
	ShovelTerminated ShovelState = "terminated"
)

// ShovelRun is a shovel that some node tells of. It may be there before and after the parameter that declares it.
type ShovelRun struct {
	VHost, Name string
	State       ShovelState
	// Reason that it terminated.
	Reason string
	// Since is the broker's text for when it entered its state.
	Since string
}

// Consumer of a queue.
type Consumer struct {
	Tag, User string
	// Connection as the broker calls it, with the address that it comes from.
	Connection string
	// Relay is true for the link of a relay.
	Relay bool
	// Exclusive: the queue accepts no other consumer.
	Exclusive bool
	// Timeout is how long it may take to acknowledge, in milliseconds; 0 if the broker does not report it.
	Timeout int64
}

// Fetcher moves messages from another cluster. What is about shovels needs the plugins rabbitmq_shovel and rabbitmq_shovel_management.
type Fetcher interface {
	// RunningShovels are those of a vhost that nodes tell of; a node that does not answer is passed over. Without the plugins it is an
	// error of kind NotFound.
	RunningShovels(ctx context.Context, vhost string) ([]ShovelRun, error)
	// PutFetch declares a shovel, and starts it anew where it is there.
	PutFetch(ctx context.Context, fetch Fetch) error
	// DeleteShovel ends one. What was not confirmed goes back to its source. One that is gone is an error of kind NotFound.
	DeleteShovel(ctx context.Context, vhost, name string) error
	// PermitReading lets a user consume from one queue of a vhost, and do nothing else there. Where
	// Capabilities.PassiveNeedsConfigure, the user may also configure that queue.
	PermitReading(ctx context.Context, user, vhost, queue string) error
	// Tell publishes a text to an exchange; heard says whether any queue got it. A missing exchange is an error of kind NotFound.
	Tell(ctx context.Context, vhost, exchange, text string) (heard bool, err error)
	// Enqueue publishes a text to a queue through the default exchange. A missing queue is an error of kind NotFound.
	Enqueue(ctx context.Context, vhost, queue, text string) error
	// ConsumersOf a queue, up to 5 s late. There are none where statistics are switched off.
	ConsumersOf(ctx context.Context, vhost, queue string) ([]Consumer, error)
	// GlobalQoS returns, by queue, one consumer whose channel has a global prefetch limit, up to 5 s late. It needs statistics.
	GlobalQoS(ctx context.Context, vhost string) (map[string]Consumer, error)
	// Redeclaration tests which declarations of a quorum queue a vhost accepts. It creates and deletes the queue named probe.
	Redeclaration(ctx context.Context, vhost, probe string) (Redeclaration, error)
	// Depths are how many messages the queues of a vhost say that they hold, unacknowledged ones included. Those that do not say so are left out;
	// quorum queues say it some seconds late.
	Depths(ctx context.Context, vhost string) (map[string]int64, error)
	// HoldsNothing asks a queue that nobody consumes from for a message, and gives it back. This is never late.
	HoldsNothing(ctx context.Context, vhost, queue string) (bool, error)
}
