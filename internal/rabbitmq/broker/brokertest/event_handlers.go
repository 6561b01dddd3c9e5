package brokertest

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// PublishEventsTo enables the event plugin on every node, and declares its exchange in a vhost.
func (s *Server) PublishEventsTo(vhost string) {
	s.AddExchange(broker.Exchange{VHost: vhost, Name: broker.EventExchange, Type: "topic", Durable: true, Internal: true})

	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range s.nodes {
		node := &s.nodes[i]
		node.EnabledPlugins = append(slices.Clone(node.EnabledPlugins), broker.EventPlugin)
		node.Applications = append(slices.Clone(node.Applications), broker.EventPlugin)
	}
}

// listBindingsFrom lists the bindings whose source is one exchange.
func (s *Server) listBindingsFrom(r exchange) (reply, *refusal) {
	all, refused := s.listBindings(exchange{Request: r.Request, names: r.names[:1]})
	if refused != nil {
		return reply{}, refused
	}

	fromAnother := func(row map[string]any) bool { return row["source"] != r.names[1] }
	all.body = slices.DeleteFunc(all.body.([]map[string]any), fromAnother)
	return all, nil
}
