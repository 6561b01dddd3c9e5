package relaytest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func Durable(name string) broker.Queue {
	return broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true, State: "running",
		Messages: new(int64), Ready: new(int64), Unacknowledged: new(int64), Consumers: new(int64)}
}

func Bound(queue, key string) broker.Binding {
	return broker.Binding{VHost: "/", Source: "events", Destination: queue, RoutingKey: key}
}

func (w *World) Drop(key, queue string) {
	v := w.On(key)
	v.Queues = slices.DeleteFunc(v.Queues, func(q broker.Queue) bool { return q.Name == queue })
	for _, b := range slices.Clone(v.Bindings) {
		if b.Destination == queue {
			w.Unbind(v, b)
		}
	}
}

func (w *World) Unbind(v *relay.VHost, gone broker.Binding) {
	v.Bindings = slices.DeleteFunc(v.Bindings, func(b broker.Binding) bool { return record.BindingID(b) == record.BindingID(gone) })
	if slices.ContainsFunc(v.Bindings, func(b broker.Binding) bool { return b.Source == gone.Source }) {
		return
	}
	v.Exchanges = slices.DeleteFunc(v.Exchanges, func(e broker.Exchange) bool { return e.AutoDelete && e.Name == gone.Source })
}

var App = []broker.Consumer{{Connection: "c1", User: "app"}}

// Connect adds a connection of the application that its name begins with, and its consumers.
func (w *World) Connect(key string, c broker.ClientConnection, queues ...string) {
	c.User = cmp.Or(c.User, "app")
	c.Host = cmp.Or(c.Host, "10.0.0.1")
	c.Counted = c.Wire.Protocol == ""
	c.Wire.Protocol = cmp.Or(c.Wire.Protocol, "AMQP 0-9-1")
	c.ClientName, _, _ = strings.Cut(c.Name, "/")
	at := w.Cluster(key)
	at.Clients.ByVHost = map[string][]broker.ClientConnection{"/": append(at.Clients.ByVHost["/"], c)}
	for _, name := range queues {
		if w.Queue(key, name) == nil {
			q := Durable(name)
			q.Exclusive = true
			w.On(key).Queues = append(w.On(key).Queues, q)
		}
		w.On(key).Consumers[name] = append(w.On(key).Consumers[name], broker.Consumer{Connection: c.Name, User: c.User})
	}
}

func (w *World) Disconnect(key, name string) {
	all := w.Cluster(key).Clients.ByVHost
	all["/"] = slices.DeleteFunc(all["/"], func(c broker.ClientConnection) bool { return c.Name == name })
	for queue, list := range w.On(key).Consumers {
		w.On(key).Consumers[queue] = slices.DeleteFunc(slices.Clone(list), func(c broker.Consumer) bool { return c.Connection == name })
	}
}

func (w *World) Subscribe(key, queue, routingKey string) {
	q := Durable(queue)
	q.Exclusive = true
	w.On(key).Queues = append(w.On(key).Queues, q)
	w.On(key).Bindings = append(w.On(key).Bindings, Bound(queue, routingKey))
}

// DeclareMany adds queues of class a to the source. Each gets one link.
func (w *World) DeclareMany(n int) {
	for i := range n {
		w.On(relay.Source).Queues = append(w.On(relay.Source).Queues, Durable(fmt.Sprintf("a.new-%03d", i)))
	}
}

func Speaking(name, protocol string) broker.ClientConnection {
	return broker.ClientConnection{Name: name, User: name, Wire: broker.Wire{Protocol: protocol}}
}

func (w *World) Fill(key, queue string, messages, size int64) {
	q := w.Queue(key, queue)
	q.Messages = new(messages)
	q.Ready = new(messages)
	q.MessageBytes = new(messages * size)
}

// Declare adds a classic queue to a cluster, and returns it.
func (w *World) Declare(key, name string) *broker.Queue {
	w.send(key, broker.Action{Verb: broker.DeclareQueue, Queue: Durable(name)})
	return w.Queue(key, name)
}

// DeclareExchange adds an exchange to a cluster, or replaces it.
func (w *World) DeclareExchange(key string, e broker.Exchange) {
	e.VHost = "/"
	w.DropExchange(key, e.Name)
	w.send(key, broker.Action{Verb: broker.DeclareExchange, Exchange: e})
}

func (w *World) DropExchange(key, name string) {
	w.send(key, broker.Action{Verb: broker.DropExchange, Exchange: broker.Exchange{Name: name}})
}

func (w *World) Bind(key, exchange, queue, routingKey string) {
	w.send(key, broker.Action{Verb: broker.Bind, Binding: broker.Binding{VHost: "/", Source: exchange, Destination: queue, RoutingKey: routingKey}})
}

// Redeclare turns all copies of a queue into classic queues with these arguments.
func (w *World) Redeclare(queue string, arguments map[string]any) {
	for _, c := range w.Clusters {
		w.Queue(c.Key, queue).Type = broker.Classic
		w.Queue(c.Key, queue).Arguments = arguments
	}
}
