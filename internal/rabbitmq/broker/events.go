package broker

// EventPlugin publishes the events of a cluster to an exchange in EventVHost.
const (
	EventPlugin = "rabbitmq_event_exchange"
	EventVHost  = "/"
)

// MostEvents is how many events a subscription keeps.
const MostEvents = 500

// Declaration is the event of a new exchange, queue, binding or policy. Name is that of the object, or of the binding's source.
type Declaration struct{ VHost, Name string }

// SubscribeToDeclarations returns the writes that create a queue for declarations. The broker deletes it five minutes after it was last read.
func SubscribeToDeclarations(queue string) []Action {
	all := []Action{{Verb: DeclareQueue, Queue: Queue{VHost: EventVHost, Name: queue, Type: Classic, Durable: true,
		Arguments: map[string]any{"x-expires": int64(300_000), "x-max-length": int64(MostEvents)}}}}
	for _, key := range []string{"binding.created", "exchange.created", "queue.created", "policy.set"} {
		all = append(all, Action{Verb: Bind,
			Binding: Binding{VHost: EventVHost, Source: "amq.rabbitmq.event", Destination: queue, RoutingKey: key}})
	}
	return all
}
