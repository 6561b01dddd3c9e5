package shapes

import (
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// service is one application while its objects are added. Those that several services name are added once.
type service struct {
	*Broker
	number      int
	vhost, name string
	main        broker.Queue
	// previous is the one before it in its vhost; nil for none.
	previous *service
}

// first reports whether a name is new in the service's vhost, and notes it.
func (s *service) first(names map[[2]string]bool, name string) bool {
	key := [2]string{s.vhost, name}
	isNew := !names[key]
	names[key] = true
	return isNew
}

func (s *service) exchange(name, kind string, arguments map[string]any) string {
	if s.first(s.exchanges, name) {
		s.Exchanges = append(s.Exchanges, broker.Exchange{VHost: s.vhost, Name: name, Type: kind, Durable: true, Arguments: arguments})
	}
	return name
}

// ownExchange is a fanout in front of the main queue.
func (s *service) ownExchange() string {
	name := s.name + ".in"
	if !s.exchanges[[2]string{s.vhost, name}] {
		s.bind(s.exchange(name, "fanout", nil), s.name, "")
	}
	return name
}

func (s *service) queue(name string, arguments map[string]any) string {
	if s.first(s.queues, name) {
		s.Queues = append(s.Queues, broker.Queue{VHost: s.vhost, Name: name, Type: broker.Classic, Durable: true, Arguments: arguments})
	}
	return name
}

func (s *service) bind(exchange, queue, key string) {
	s.Bindings = append(s.Bindings, broker.Binding{VHost: s.vhost, Source: exchange, Destination: queue, RoutingKey: key})
}

func (s *service) forward(from, to, key string) {
	s.Bindings = append(s.Bindings, broker.Binding{VHost: s.vhost, Source: from, Destination: to, ToExchange: true, RoutingKey: key})
}

func (s *service) deadLetters(exchange string, key ...string) {
	s.main.Arguments["x-dead-letter-exchange"] = exchange
	if len(key) > 0 {
		s.main.Arguments["x-dead-letter-routing-key"] = key[0]
	}
}

func (s *service) policyOf(pattern string) broker.Policy {
	return broker.Policy{VHost: s.vhost, Name: fmt.Sprint("policy-", s.number), Pattern: pattern, ApplyTo: broker.ApplyToQueues,
		Priority: s.number % 10, Definition: map[string]any{"max-length": int64(1_000_000 + s.number)}}
}

func (s *service) policy(p broker.Policy) {
	if s.first(s.policies, p.Name) {
		s.Policies = append(s.Policies, p)
	}
}

func (s *service) consume(connection, queue string) {
	key := [2]string{s.vhost, connection}
	if s.connections[key] == nil {
		name := fmt.Sprintf("192.0.2.1:%d -> 192.0.2.2:5672", len(s.Connections))
		s.connections[key] = &Connection{VHost: s.vhost, Name: name}
		s.Connections = append(s.Connections, s.connections[key])
	}
	s.connections[key].Queues = append(s.connections[key].Queues, queue)
}
