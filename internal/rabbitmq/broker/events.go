package broker

// EventPlugin publishes the events of all vhosts to EventExchange, in the vhost that KeyEventVHost names. That is / by default.
const (
	EventPlugin   = "rabbitmq_event_exchange"
	EventExchange = "amq.rabbitmq.event"
	KeyEventVHost = "event_exchange.vhost"
)

// PrivateEventVHost is the vhost for events that only Warren reads.
const PrivateEventVHost = "warren-events"

// MostEvents is how many events a subscription keeps.
const MostEvents = 500

// EventOutlet is a vhost that has EventExchange. The exchange outlasts a change of KeyEventVHost, so a cluster can have several.
type EventOutlet struct {
	VHost string
	// Bindings are those from the exchange. Unreadable: the user has no permissions in the vhost, so they are unknown.
	Bindings   []Binding
	Unreadable bool
}

// Declaration is the event of a new exchange, queue, binding or policy. Name is that of the object, or of the binding's source.
type Declaration struct{ VHost, Name string }

// BindingID identifies a binding. Properties stands for its routing key and its arguments.
type BindingID struct{ VHost, Source, Destination, Properties string }

// SubscribeToDeclarations returns the writes that create a queue for declarations. The broker deletes it five minutes after it was last read.
func SubscribeToDeclarations(vhost, queue string) []Action {
	all := []Action{{Verb: DeclareQueue, Queue: Queue{VHost: vhost, Name: queue, Type: Classic, Durable: true,
		Arguments: map[string]any{"x-expires": int64(300_000), "x-max-length": int64(MostEvents)}}}}
	for _, key := range []string{"binding.created", "exchange.created", "queue.created", "policy.set"} {
		all = append(all, Action{Verb: Bind,
			Binding: Binding{VHost: vhost, Source: EventExchange, Destination: queue, RoutingKey: key}})
	}
	return all
}
