// Package splittest has a source to plan with, for tests.
package splittest

import (
	"fmt"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func capabilities(version string) broker.Capabilities {
	v, err := broker.ParseVersion(version)
	if err != nil {
		panic(err)
	}
	c, err := broker.CapabilitiesOf(v)
	if err != nil {
		panic(err)
	}
	return c
}

func ptr[T any](v T) *T { return &v }

// Example is the plan of an old cluster with four classes of work, and with something in the way of it.
func Example() *split.Plan { return planner.Make(ExampleInput()) }

// ExampleInput is what Example is made of.
func ExampleInput() split.Input {
	return split.Input{
		Source: split.Source{Identity: "old", Name: "old-rabbit", Capabilities: capabilities("3.10.8"), Live: true, Has: document()},
		Classes: []split.Class{
			{Name: "runtime", Patterns: []string{`^runtime\.`}, Target: "messaging/runtime", QueueType: broker.Quorum, PeakRate: ptr(9000.0)},
			{Name: "worker", Patterns: []string{`^worker\.`, `^jobs\.`}, Target: "messaging/worker", QueueType: broker.Quorum},
			{Name: "analytics", Patterns: []string{`^events\.`}, Target: "messaging/analytics", QueueType: broker.Classic},
			{Name: "admin", Patterns: []string{`.*`}, Target: "messaging/admin", QueueType: broker.Quorum},
		},
		Targets: map[string]split.Target{
			"messaging/runtime":   target("runtime", ptr(20000.0), 80<<30),
			"messaging/worker":    target("worker", nil, 80<<30),
			"messaging/analytics": target("analytics", nil, 1<<30),
			"messaging/admin":     {Name: "admin", Capabilities: capabilities("4.3"), Assumed: "assumed to run RabbitMQ 4.3"},
		},
		Options: split.Options{MessagesPerSecond: 2500, BytesPerSecond: 12 << 20},
	}
}

func target(name string, rate *float64, disk int64) split.Target {
	return split.Target{
		Identity: name, Name: name, Capabilities: capabilities("4.3.6"), Nodes: ptr(3), Disk: &disk, Memory: ptr(int64(9 << 30)), Rate: rate,
		Plugins: []string{"rabbitmq_management", "rabbitmq_shovel", "rabbitmq_shovel_management", "rabbitmq_federation",
			"rabbitmq_federation_management"},
	}
}

func document() definitions.Document {
	d := definitions.Document{
		Exchanges: []broker.Exchange{exchange("runtime", "direct"), exchange("events", "topic"), exchange("dlx", "fanout")},
		Policies: []broker.Policy{
			{VHost: "/", Name: "ha-all", Pattern: ".*", ApplyTo: broker.ApplyToAll, Definition: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"}},
			{VHost: "/", Name: "runtime-limits", Pattern: `^runtime\.`, ApplyTo: broker.ApplyToQueues, Priority: 5,
				Definition: map[string]any{"ha-mode": "exactly", "ha-params": int64(2), "max-length": int64(1_000_000), "dead-letter-exchange": "dlx"}},
		},
	}
	add := func(name string, messages int64, arguments map[string]any, change func(*broker.Queue)) {
		q := broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true, Arguments: arguments, Messages: &messages, MessageBytes: ptr(2048 * messages),
			Consumers: ptr(messages % 3), PublishRate: ptr(float64(messages) / 10)}
		if change != nil {
			change(&q)
		}
		d.Queues = append(d.Queues, q)
	}
	bind := func(source, destination, key string) {
		d.Bindings = append(d.Bindings, broker.Binding{VHost: "/", Source: source, Destination: destination, RoutingKey: key})
	}
	for i := range 12 {
		name := fmt.Sprintf("runtime.call-%d", i)
		add(name, int64(100*i), nil, nil)
		bind("runtime", name, name)
	}
	for i := range 8 {
		add(fmt.Sprintf("worker.resize-%d", i), int64(50_000*i), map[string]any{"x-queue-mode": "lazy"}, nil)
	}
	add("jobs.render", 4000, map[string]any{"x-max-priority": int64(10)}, nil)
	for _, name := range []string{"events.clicks", "events.sales", "events.all"} {
		add(name, 2_000_000, nil, nil)
		bind("events", name, name+".#")
	}
	bind("events", "worker.resize-0", "events.uploads.#")
	add("dead-letters", 17, nil, nil)
	bind("dlx", "dead-letters", "")
	add("audit", 0, nil, func(q *broker.Queue) { q.Type = broker.Stream })
	add("admin.mail", 3, nil, nil)
	add("amq.gen-Xa2", 0, nil, func(q *broker.Queue) { q.Exclusive = true })
	add("admin.reply", 0, nil, func(q *broker.Queue) { q.AutoDelete = true })
	return d
}

func exchange(name, kind string) broker.Exchange {
	return broker.Exchange{VHost: "/", Name: name, Type: kind, Durable: true}
}
