package movable

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// CheckedLimit is the only delivery limit with which an NServiceBus endpoint starts, from version 10.1.5 of its transport. Warren never
// sets it in place of no limit, because RabbitMQ drops a message that reaches it.
const CheckedLimit int64 = 100_000

// endpointExchange has a binding to each endpoint: to its queue, or to an exchange of the same name.
const endpointExchange = "nsb.v2.delay-delivery"

// LimitCheckers returns the names of the queues whose application rejects a lifted delivery limit when it starts. No broker reports
// what a client reads from the management API, so only the topology of the framework shows them.
func LimitCheckers(bindings []broker.Binding) map[string]bool {
	queues := map[string]bool{}
	for i := range bindings {
		if bindings[i].Source == endpointExchange {
			queues[bindings[i].Destination] = true
		}
	}
	return queues
}
