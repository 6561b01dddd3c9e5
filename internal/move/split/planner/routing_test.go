package planner

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func autoDelete(q *broker.Queue) { q.AutoDelete = true }

func oneExchange(kind string) definitions.Document {
	return definitions.Document{
		Queues:    []broker.Queue{queue("runtime.a"), queue("worker.a")},
		Exchanges: []broker.Exchange{exchange("in", kind)},
		Bindings:  []broker.Binding{bind("in", "runtime.a", "a")},
	}
}

func withPlugins(names ...string) func(*split.Input) {
	return func(in *split.Input) {
		t := in.Targets["runtime"]
		t.Plugins = names
		in.Targets["runtime"] = t
	}
}

// delayedEvents is an exchange of two classes that a delay queue dead-letters to.
func delayedEvents(change ...func(*broker.Queue)) definitions.Document {
	wait := queue("runtime.wait", append(change, with("x-message-ttl", int64(1000)), with("x-dead-letter-exchange", "events"))...)
	return definitions.Document{
		Queues:    []broker.Queue{queue("runtime.a"), queue("worker.a"), wait},
		Exchanges: []broker.Exchange{exchange("events", "topic"), exchange("delay", "fanout")},
		Bindings: []broker.Binding{bind("events", "runtime.a", "order.*"), bind("events", "worker.a", "order.*"),
			bind("events", "runtime.a", "retry"), bind("delay", "runtime.wait", "")},
	}
}

// Queues behind a blocked exchange count as blocked, in all totals.
func TestQueuesBehindABlockedExchange(t *testing.T) {
	d := oneExchange("x-lvc")
	d.Queues = append(d.Queues, queue("runtime.b"))
	p := Make(two(t, d))
	if got := p.Totals; got.Move != 2 || got.Blocked != 1 || got.Retyped != 1 || p.Targets[0].Queues != 1 {
		t.Errorf("totals are %+v, and the first target gets %d queues", got, p.Targets[0].Queues)
	}
	if q := p.Queues[0]; q.Fate != split.Blocked || !slices.Contains(q.Reasons, split.Reason{Code: split.ExchangeTypeMissing, Detail: "exchange in"}) {
		t.Errorf("the queue is %+v", q)
	}
}

func TestAQueueWithPrioritiesStaysClassic(t *testing.T) {
	urgent := queue("runtime.a", with("x-max-priority", int64(5)), with("x-queue-mode", "lazy"))
	p := Make(two(t, definitions.Document{Queues: []broker.Queue{urgent}}))
	if q := p.Queues[0]; q.Fate != split.Moves || q.TargetType != broker.Classic || len(q.Arguments) != 2 || !p.Executable {
		t.Errorf("the queue is %+v", q)
	}
}

func TestWhatIsLeftOutIsNamed(t *testing.T) {
	d := oneExchange("direct")
	d.Exchanges = append(d.Exchanges, broker.Exchange{VHost: "/", Name: "short", Type: "fanout", AutoDelete: true})
	d.Bindings = append(d.Bindings, bind("in", "gone", "k"))
	d.VHosts = []definitions.VHost{{Name: "/"}, {Name: "empty"}}
	d.Users = []definitions.User{{Name: "app"}, {Name: "boss", Tags: []string{"administrator"}}, {Name: "guest"}}
	d.Permissions = []definitions.Permission{{User: "app", VHost: "/"}, {User: "boss", VHost: "/"}, {User: "guest", VHost: "/"}}
	d.Policies = []broker.Policy{{VHost: "/", Name: "ha", Pattern: ".*", Definition: map[string]any{"ha-mode": "all"}}}
	d.Parameters = []definitions.Parameter{{VHost: "/", Component: "vhost-limits", Name: "limits"}, {VHost: "/", Component: "other", Name: "x"}}
	d.GlobalParameters = []definitions.GlobalParameter{{Name: "cluster_name"}, {Name: "mqtt_default_vhosts"}}
	want := []string{
		`exchange "short" in vhost "/" (auto-delete)`,
		`binding of queue "gone" to exchange "in" by "k" in vhost "/" (its source or destination does not exist)`,
		`policy "ha" in vhost "/" (RabbitMQ 4.3.6 does not support it)`,
		`vhost "empty" (none of its queues moves)`,
		`user "boss" (only its administrator tag)`,
		`user "guest" (guest, or without permissions in a vhost that moves)`,
		`parameter "other/x" in vhost "/" (not copied)`,
		`global parameter "mqtt_default_vhosts" (not copied)`,
	}
	if p := Make(two(t, d)); !slices.Equal(p.LeftOut, want) || !p.Executable {
		t.Errorf("left out: %q\nwant %q", p.LeftOut, want)
	}
}
