package planner

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func capabilities(t testing.TB, version string) broker.Capabilities {
	t.Helper()
	v, err := broker.ParseVersion(version)
	if err != nil {
		t.Fatal(err)
	}
	c, err := broker.CapabilitiesOf(v)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func pointerTo[T any](v T) *T { return &v }

// two classes of a mirrored 3.10 go to two clusters of 4.3, which have all that is needed.
func two(t testing.TB, d definitions.Document) split.Input {
	target := func(name string) split.Target {
		return split.Target{Identity: name, Name: name, Capabilities: capabilities(t, "4.3.6"), Nodes: pointerTo(3), Disk: pointerTo(int64(50 << 30)), Memory: pointerTo(int64(4 << 30)),
			Rate: pointerTo(1000.0), Plugins: split.LinkPlugins()}
	}
	for i := range d.Queues {
		if q := &d.Queues[i]; q.Messages == nil {
			q.Messages, q.MessageBytes, q.Consumers = pointerTo(int64(10)), pointerTo(int64(1000)), pointerTo(int64(1))
		}
	}
	return split.Input{
		Source: split.Source{Identity: "old", Name: "old", Capabilities: capabilities(t, "3.10.8"), Live: true, Has: d},
		Classes: []split.Class{
			{Name: "runtime", Patterns: []string{`^runtime\.`}, Target: "runtime", QueueType: broker.Quorum, PeakRate: pointerTo(100.0)},
			{Name: "worker", Patterns: []string{`^worker\.`, `^jobs\.`}, Target: "worker", QueueType: broker.Classic, PeakRate: pointerTo(100.0)},
		},
		Targets: map[string]split.Target{"runtime": target("runtime"), "worker": target("worker")},
		Options: split.Options{MessagesPerSecond: 1000, BytesPerSecond: 1 << 20},
	}
}

// queue of vhost "/", durable and classic unless changed.
func queue(name string, change ...func(*broker.Queue)) broker.Queue {
	q := broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true, Arguments: map[string]any{}}
	for _, c := range change {
		c(&q)
	}
	return q
}

func with(name string, value any) func(*broker.Queue) {
	return func(q *broker.Queue) { q.Arguments[name] = value }
}

func exchange(name, kind string, arguments ...any) broker.Exchange {
	e := broker.Exchange{VHost: "/", Name: name, Type: kind, Durable: true, Arguments: map[string]any{}}
	for i := 0; i+1 < len(arguments); i += 2 {
		e.Arguments[arguments[i].(string)] = arguments[i+1]
	}
	return e
}

func bind(source, destination, key string) broker.Binding {
	return broker.Binding{VHost: "/", Source: source, Destination: destination, RoutingKey: key}
}

// codes of a plan: what is found, with examples, in the order of the plan.
func codes(p *split.Plan, weight split.Weight) string {
	var out []string
	for _, f := range p.Findings {
		if f.Weight == weight && f.Code != split.BecomesQuorum && f.Code != split.DeliveryLimit && f.Code != split.OnlyOnTheirTarget {
			out = append(out, fmt.Sprintf("%s %s", f.Code, strings.Join(f.Examples, ", ")))
		}
	}
	return strings.Join(out, "; ")
}

// Every queue that does not simply move, with what is said of it.
func TestFates(t *testing.T) {
	policy := func(name, pattern string, definition ...any) broker.Policy {
		p := broker.Policy{VHost: "/", Name: name, Pattern: pattern, ApplyTo: broker.ApplyToQueues, Definition: map[string]any{}}
		for i := 0; i+1 < len(definition); i += 2 {
			p.Definition[definition[i].(string)] = definition[i+1]
		}
		return p
	}
	for _, c := range []struct {
		name          string
		queues        []broker.Queue
		change        func(*split.Input)
		blocks, notes string
	}{
		{name: "plain", queues: []broker.Queue{queue("runtime.a"), queue("jobs.b")}},
		{name: "exclusive", queues: []broker.Queue{queue("runtime.a", func(q *broker.Queue) { q.Exclusive = true }), queue("worker.a")}, notes: "Exclusive runtime.a"},
		{name: "of the server", queues: []broker.Queue{queue("amq.gen-x"), queue("worker.a"), queue("runtime.a")}, notes: "ServerNamed amq.gen-x"},
		{name: "auto-delete", queues: []broker.Queue{queue("runtime.a", func(q *broker.Queue) { q.AutoDelete = true }), queue("worker.a")}, notes: "AutoDelete runtime.a"},
		{name: "of federation", queues: []broker.Queue{queue("federation: x -> y"), queue("worker.a"), queue("runtime.a")}, notes: "OfFederation federation: x -> y"},
		{name: "stream", queues: []broker.Queue{queue("runtime.a", func(q *broker.Queue) { q.Type = broker.Stream }), queue("worker.a")}, notes: "Stream runtime.a"},
		{name: "transient cannot become quorum", queues: []broker.Queue{queue("runtime.a", func(q *broker.Queue) { q.Durable = false }), queue("worker.a")}, notes: "Transient runtime.a; TransientKept runtime.a",
			change: permitTransient},
		{name: "transient stays classic", queues: []broker.Queue{queue("worker.a", func(q *broker.Queue) { q.Durable = false }), queue("runtime.a")}, notes: "TransientKept worker.a",
			change: permitTransient},
		{name: "no class", queues: []broker.Queue{queue("other"), queue("worker.a"), queue("runtime.a")}, blocks: "Unassigned other"},
		{name: "no class, and left", queues: []broker.Queue{queue("other"), queue("worker.a"), queue("runtime.a")}, notes: "NotAssigned other",
			change: func(in *split.Input) { in.Options.LeaveUnassigned = true }},
		{name: "only the broker can tell", queues: []broker.Queue{queue("worker.a"), queue("runtime.a")}, blocks: "Ambiguous runtime.a, worker.a", notes: "MatchesNothing runtime, worker",
			change: func(in *split.Input) { in.Classes[0].Patterns = []string{`^runtime(?<!x)`} }},
		{name: "priorities", queues: []broker.Queue{queue("runtime.a", with("x-max-priority", int64(5))), queue("worker.a", with("x-max-priority", int64(5)))}, notes: "UnsupportedArgument runtime.a (x-max-priority: 5)"},
		{name: "refused to a dead-letter exchange", queues: []broker.Queue{queue("runtime.a", with("x-overflow", "reject-publish-dlx")), queue("worker.a")},
			notes: "UnsupportedArgument runtime.a (x-overflow: reject-publish-dlx)"},
		{name: "the same by policy", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")},
			notes: "UnsupportedArgument runtime.a (overflow: reject-publish-dlx)",
			change: func(in *split.Input) {
				in.Source.Has.Policies = []broker.Policy{policy("p", ".*", "overflow", "reject-publish-dlx")}
			}},
		{name: "lazy", queues: []broker.Queue{queue("runtime.a", with("x-queue-mode", "lazy")), queue("worker.a")}},
		{name: "one active consumer", queues: []broker.Queue{queue("runtime.a", with("x-single-active-consumer", true)), queue("worker.a")}, blocks: "TwoActiveConsumers runtime.a"},
		{name: "one active consumer, and order kept", queues: []broker.Queue{queue("runtime.a", with("x-single-active-consumer", true)), queue("worker.a")},
			change: func(in *split.Input) { in.Classes[0].Strict = true }},
		{name: "a shovel", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "HasShovel worker.a (shovel s)",
			notes: `LeftOut parameter "shovel/s" in vhost "/" (not copied)`, change: func(in *split.Input) {
				in.Source.Has.Parameters = []definitions.Parameter{{VHost: "/", Component: "shovel", Name: "s", Value: map[string]any{"src-uri": "amqp://u:secret@h", "dest-queue": "worker.a"}}}
			}},
		{name: "federation", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "HasFederation worker.a (policy f); PolicyRefused f (needs rabbitmq_federation on worker)",
			change: func(in *split.Input) {
				target := in.Targets["worker"]
				target.Plugins = split.ShovelPlugins
				in.Targets["worker"] = target
				in.Source.Has.Policies = []broker.Policy{policy("f", "^worker", "federation-upstream-set", "all")}
			}},
		{name: "dead letters to another cluster", queues: []broker.Queue{queue("runtime.a", with("x-dead-letter-exchange", ""), with("x-dead-letter-routing-key", "worker.dead")), queue("worker.dead")},
			blocks: "DeadLettersLeave runtime.a (to worker.dead)"},
		{name: "dead letters to a shared queue", queues: []broker.Queue{queue("runtime.a", with("x-dead-letter-exchange", ""), with("x-dead-letter-routing-key", "worker.dead")), queue("worker.dead")},
			change: func(in *split.Input) { in.Options.SharedQueues = []string{`\.dead$`} }},
		{name: "dead letters to nobody", queues: []broker.Queue{queue("runtime.a", with("x-dead-letter-exchange", "gone")), queue("worker.a")}, notes: `DeadLettersVanish runtime.a (exchange "gone")`},
		{name: "a limit on the target", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "DropsOnArrival runtime.a (max-length 5)", change: func(in *split.Input) {
			t := in.Targets["runtime"]
			t.Has = &definitions.Document{Policies: []broker.Policy{policy("cap", ".*", "max-length", int64(5))}}
			in.Targets["runtime"] = t
		}},
		{name: "a limit on the target that is far off", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, change: func(in *split.Input) {
			t := in.Targets["runtime"]
			t.Has = &definitions.Document{OperatorPolicies: []broker.Policy{policy("cap", ".*", "max-length", int64(500), "delivery-limit", int64(-1))}}
			in.Targets["runtime"] = t
		}},
		{name: "a limit of both", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")},
			change: func(in *split.Input) {
				in.Source.Has.Policies = []broker.Policy{policy("cap", ".*", "max-length", int64(5), "ha-mode", "all")}
			},
			notes: "LosesMirrors worker.a"},
		{name: "a policy that quorum queues take no part in", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")},
			change: func(in *split.Input) {
				in.Classes[1].Target = "runtime" // which then has classic queues with the same policy
				in.Source.Has.Policies = []broker.Policy{policy("p", ".*", "queue-mode", "lazy", "max-length", int64(50))}
			},
			blocks: "LosesPolicy runtime.a (max-length 50)"},
		{name: "one that needs not say what keeps it off", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")},
			change: func(in *split.Input) {
				in.Source.Has.Policies = []broker.Policy{policy("p", "^runtime", "queue-mode", "lazy", "max-length", int64(50))}
			}},
		{name: "two policies of the same priority", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, notes: "PolicyUnknown runtime.a",
			change: func(in *split.Input) {
				in.Source.Has.Policies = []broker.Policy{policy("p", "^runtime", "max-length", int64(50)), policy("q", "a$", "max-length", int64(60)), policy("r", "^worker", "max-length", int64(60))}
				in.Source.Has.Policies[2].Priority = 1
			}},
		{name: "there already, and another", queues: []broker.Queue{queue("runtime.a"), queue("worker.a", with("x-max-length", int64(3)))},
			blocks: "DiffersOnTarget runtime.a (exists with type classic instead of quorum), worker.a (exists with other arguments: x-max-length)",
			notes:  "HoldsMessages runtime.a",
			change: func(in *split.Input) {
				for _, name := range []string{"runtime", "worker"} {
					t := in.Targets[name]
					there := queue(name + ".a")
					there.Messages = pointerTo(int64(len(name) - 6))
					t.Has = &definitions.Document{Queues: []broker.Queue{there}}
					in.Targets[name] = t
				}
			}},
		{name: "there, and another, since it has moved", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, change: func(in *split.Input) {
			t := in.Targets["runtime"]
			t.Has = &definitions.Document{Queues: []broker.Queue{queue("runtime.a")}}
			in.Targets["runtime"], in.Begun = t, map[split.Object]bool{{VHost: "/", Name: "runtime.a"}: true}
		}},
		{name: "the source is a target", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "SourceIsTarget worker",
			change: func(in *split.Input) { t := in.Targets["worker"]; t.Identity = "old"; in.Targets["worker"] = t }},
		{name: "a shovel that publishes to an exchange by AMQP 1.0", queues: []broker.Queue{queue("runtime.a"), queue("runtime.b"), queue("worker.a")}, blocks: "HasShovel runtime.b (shovel s by exchange calls)",
			change: func(in *split.Input) {
				in.Source.Has.Exchanges = []broker.Exchange{exchange("calls", "direct")}
				in.Source.Has.Bindings = []broker.Binding{bind("calls", "runtime.a", "a"), bind("calls", "runtime.b", "b")}
				in.Source.Shovels = []broker.Shovel{broker.ShovelOf("/", "s", map[string]any{"src-address": "/queue/elsewhere", "dest-address": "/exchanges/calls/b"})}
			}},
		{name: "a shovel of another vhost in an export", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")},
			blocks: "HasShovel worker.a (shovel s of vhost other)",
			change: func(in *split.Input) {
				in.Source.Has.Parameters = []definitions.Parameter{{VHost: "other", Component: "shovel", Name: "s", Value: map[string]any{
					"src-uri": "amqp:///other", "src-queue": "runtime.a", "dest-uri": "amqp://u:secret@h/%2f", "dest-queue": "worker.a"}}}
			}},
		{name: "a shovel of another vhost that consumes", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")},
			blocks: "HasShovel runtime.a (shovel s of vhost other)", change: func(in *split.Input) {
				in.Source.Shovels = []broker.Shovel{broker.ShovelOf("other", "s", map[string]any{
					"src-uri": "amqp://", "src-queue": "runtime.a", "dest-uri": "amqp:///other", "dest-queue": "worker.a"})}
			}},
		{name: "a static shovel", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")},
			blocks: "HasShovel runtime.a (shovel s of a configuration file)", change: func(in *split.Input) {
				in.Source.Shovels = []broker.Shovel{{Name: "s", Static: true, Source: broker.ShovelEnd{Queue: "runtime.a"}, SourceVHosts: []string{"/"}}}
			}},
		{name: "no shovel there", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "ShovelPluginMissing worker (rabbitmq_shovel_management)",
			notes: "ShovelRepublishes runtime, worker",
			change: func(in *split.Input) {
				t := in.Targets["worker"]
				t.Plugins = split.ShovelPlugins[:1]
				in.Targets["worker"], in.Options.Shovel = t, true
			}},
		{name: "no shovel there, and none needed", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")},
			change: func(in *split.Input) { t := in.Targets["worker"]; t.Plugins = []string{}; in.Targets["worker"] = t }},
		{name: "a target that is not there", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "TargetUnusable worker: does not exist",
			change: func(in *split.Input) {
				t := in.Targets["worker"]
				t.Unusable = "does not exist"
				in.Targets["worker"] = t
			}},
		{name: "a user who may not read all", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "NotAdministrator old (user reader)",
			change: func(in *split.Input) { in.Source.Reader = "reader" }},
		{name: "a vhost that cannot be read", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "VHostUnreadable x: not authorised",
			change: func(in *split.Input) { in.Source.Unreadable = map[string]string{"x": "not authorised"} }},
		{name: "too small", queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}, blocks: "TooSmall worker (rate)",
			change: func(in *split.Input) { in.Classes[1].PeakRate = pointerTo(900.0) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := two(t, definitions.Document{Queues: c.queues})
			if c.change != nil {
				c.change(&in)
			}
			p := Make(in)
			if got := codes(p, split.Blocks); got != c.blocks {
				t.Errorf("in the way:\n  %s\nwant:\n  %s", got, c.blocks)
			}
			if got := codes(p, split.Notes); got != c.notes {
				t.Errorf("to be known:\n  %s\nwant:\n  %s", got, c.notes)
			}
			if p.Executable != (c.blocks == "") {
				t.Errorf("executable: %t", p.Executable)
			}
		})
	}
}

// Exchanges that serve queues of several clusters.
func TestExchanges(t *testing.T) {
	dead := with("x-dead-letter-exchange", "dlx")
	for _, c := range []struct {
		name          string
		has           definitions.Document
		change        func(*split.Input)
		blocks, notes string
		// runtime and worker are the exchanges of both targets.
		runtime, worker string
	}{
		{
			name: "of one class each",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a"), queue("worker.a")},
				Exchanges: []broker.Exchange{exchange("r", "direct"), exchange("w", "fanout"), exchange("clients", "fanout")},
				Bindings:  []broker.Binding{bind("r", "runtime.a", ""), bind("w", "worker.a", "")},
			},
			runtime: "clients r", worker: "clients w",
		}, {
			name: "events for all",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a"), queue("worker.a")},
				Exchanges: []broker.Exchange{exchange("events", "topic"), exchange("in", "fanout")},
				Bindings:  []broker.Binding{bind("events", "runtime.a", "#"), bind("events", "worker.a", "#"), {VHost: "/", Source: "in", Destination: "events", ToExchange: true}},
			},
			blocks: "SharedExchange events (runtime, worker), in (runtime, worker)", runtime: "events in", worker: "events in",
		}, {
			name: "events for a queue that all get, which publishers reach on one cluster only",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a"), queue("worker.audit")},
				Exchanges: []broker.Exchange{exchange("events", "topic")},
				Bindings:  []broker.Binding{bind("events", "runtime.a", "#"), bind("events", "worker.audit", "#")},
			},
			change: func(in *split.Input) { in.Options.SharedQueues = []string{"audit"} },
			blocks: "SharedExchange events (runtime, worker)", runtime: "events", worker: "events",
		}, {
			name: "events for a stream that stays",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a"), queue("worker.a", func(q *broker.Queue) { q.Type = broker.Stream })},
				Exchanges: []broker.Exchange{exchange("events", "topic")},
				Bindings:  []broker.Binding{bind("events", "runtime.a", "#"), bind("events", "worker.a", "#")},
			},
			blocks: "SharedExchange events (runtime, the source)", notes: "Stream worker.a", runtime: "events",
		}, {
			name: "dead letters, each class with its own queue",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a", dead), queue("runtime.dead"), queue("worker.a", dead), queue("worker.dead")},
				Exchanges: []broker.Exchange{exchange("dlx", "direct")},
				Bindings:  []broker.Binding{bind("dlx", "runtime.dead", "runtime.a"), bind("dlx", "worker.dead", "worker.a")},
			},
			runtime: "dlx", worker: "dlx",
		}, {
			name: "dead letters with whatever key they came",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a", dead), queue("runtime.dead"), queue("worker.dead")},
				Exchanges: []broker.Exchange{exchange("dlx", "direct"), exchange("in", "topic")},
				Bindings:  []broker.Binding{bind("in", "runtime.a", "#"), bind("dlx", "runtime.dead", "runtime.a"), bind("dlx", "worker.dead", "worker.a")},
			},
			notes: "DeadLettersMayLeave runtime.a (to worker.dead)", runtime: "dlx in", worker: "dlx",
		}, {
			name: "dead letters that match the same pattern on another cluster",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a", with("x-dead-letter-exchange", "dlx")), queue("worker.dead")},
				Exchanges: []broker.Exchange{exchange("in", "topic"), exchange("dlx", "topic")},
				Bindings:  []broker.Binding{bind("in", "runtime.a", "order.*"), bind("dlx", "worker.dead", "order.*")},
			},
			blocks: "DeadLettersLeave runtime.a (to worker.dead)", runtime: "dlx in", worker: "dlx",
		}, {
			name: "federated",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a"), queue("worker.a")},
				Exchanges: []broker.Exchange{exchange("in", "topic")},
				Bindings:  []broker.Binding{bind("in", "runtime.a", "#")},
				Policies:  []broker.Policy{{VHost: "/", Name: "f", Pattern: "^in$", ApplyTo: broker.ApplyToExchanges, Definition: map[string]any{"federation-upstream-set": "all"}}},
			},
			notes: "FederatedExchange in (policy f)", runtime: "in",
		}, {
			name: "dead-lettered messages of all in one queue",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a", dead), queue("worker.a", dead), queue("worker.dead")},
				Exchanges: []broker.Exchange{exchange("dlx", "fanout")},
				Bindings:  []broker.Binding{bind("dlx", "worker.dead", "")},
			},
			blocks: "DeadLettersLeave runtime.a (to worker.dead)", runtime: "dlx", worker: "dlx",
		}, {
			name: "dead letters that come back to be tried again",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a", with("x-dead-letter-exchange", "work")), queue("worker.a", with("x-dead-letter-exchange", "work"))},
				Exchanges: []broker.Exchange{exchange("work", "fanout")},
				Bindings:  []broker.Binding{bind("work", "runtime.a", ""), bind("work", "worker.a", "")},
			},
			blocks: "DeadLettersLeave runtime.a (to worker.a), worker.a (to runtime.a); SharedExchange work (runtime, worker)", runtime: "work", worker: "work",
		}, {
			name: "what nobody takes",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a"), queue("worker.rest")},
				Exchanges: []broker.Exchange{exchange("in", "direct", "alternate-exchange", "rest"), exchange("rest", "fanout")},
				Bindings:  []broker.Binding{bind("in", "runtime.a", "a"), bind("rest", "worker.rest", "")},
			},
			blocks: "AlternateLeaves in (queue worker.rest)", runtime: "in rest", worker: "rest",
		}, {
			name: "of a plugin",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a"), queue("worker.a")},
				Exchanges: []broker.Exchange{exchange("late", "x-delayed-message")},
				Bindings:  []broker.Binding{bind("late", "runtime.a", "a")},
			},
			blocks: "ExchangeTypeMissing late (rabbitmq_delayed_message_exchange on runtime)", runtime: "late",
			notes: "DelayedMessages late (for runtime)",
		}, {
			name: "of an unknown plugin",
			has:  oneExchange("x-unheard-of"), blocks: "ExchangeTypeMissing in (the plugin for type x-unheard-of on runtime)", runtime: "in",
		}, {
			name: "of an unknown plugin, which the target may have",
			has:  oneExchange("x-unheard-of"), notes: "ExchangeTypeUnverified in (the plugin for type x-unheard-of on runtime)", runtime: "in",
			change: withPlugins("third_party"),
		}, {
			name: "of a plugin, on a target whose plugins are unknown",
			has:  oneExchange("x-lvc"), notes: "ExchangeTypeUnverified in (rabbitmq_lvc_exchange on runtime)", runtime: "in",
			change: withPlugins(),
		}, {
			name: "of a plugin that the target has",
			has:  oneExchange("x-lvc"), runtime: "in", change: withPlugins("rabbitmq_lvc_exchange"),
		}, {
			name: "events behind a delay queue",
			has:  delayedEvents(with("x-dead-letter-routing-key", "retry")), runtime: "delay events", worker: "events",
			blocks: "SharedExchange events (runtime, worker)",
		}, {
			name: "events behind a delay queue that keeps routing keys",
			has:  delayedEvents(), runtime: "delay events", worker: "events",
			blocks: "SharedExchange events (runtime, worker)", notes: "DeadLettersMayLeave runtime.wait (to worker.a)",
		}, {
			name: "events behind a delay queue, in an approved plan",
			has:  delayedEvents(with("x-dead-letter-routing-key", "retry")), runtime: "delay events", worker: "events",
			change: func(in *split.Input) { in.Accepted = map[split.Object]bool{{VHost: "/", Name: "runtime.a"}: true} },
			blocks: "SharedExchange events (runtime, worker)",
		}, {
			name: "retries by the default exchange",
			has: definitions.Document{
				Queues:    []broker.Queue{queue("runtime.a"), queue("worker.wait", with("x-dead-letter-exchange", ""))},
				Exchanges: []broker.Exchange{exchange("wait", "fanout")},
				Bindings:  []broker.Binding{bind("wait", "worker.wait", "")},
			},
			notes: "DeadLettersMayLeave worker.wait (to runtime.a)", worker: "wait",
		}, {
			name: "a subscriber of another class",
			has: definitions.Document{
				Queues: []broker.Queue{queue("runtime.a"), queue("worker.a"), queue("worker.cache", autoDelete),
					queue("runtime.cache", autoDelete)},
				Exchanges: []broker.Exchange{exchange("events", "fanout")},
				Bindings:  []broker.Binding{bind("events", "runtime.a", ""), bind("events", "worker.cache", ""), bind("events", "runtime.cache", "")},
			},
			notes: "SubscriberElsewhere worker.cache (exchange events); AutoDelete runtime.cache, worker.cache", runtime: "events",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := two(t, c.has)
			if c.change != nil {
				c.change(&in)
			}
			p := Make(in)
			if got := codes(p, split.Blocks); got != c.blocks {
				t.Errorf("in the way:\n  %s\nwant:\n  %s", got, c.blocks)
			}
			if got := codes(p, split.Notes); got != c.notes {
				t.Errorf("to be known:\n  %s\nwant:\n  %s", got, c.notes)
			}
			for i, want := range []string{c.runtime, c.worker} {
				var names []string
				for _, e := range p.Targets[i].Exchanges {
					names = append(names, e.Name)
				}
				if got := strings.Join(names, " "); got != want {
					t.Errorf("%s gets the exchanges %q, want %q", p.Targets[i].Name, got, want)
				}
			}
		})
	}
}

func small() definitions.Document {
	return definitions.Document{
		Queues:    []broker.Queue{queue("runtime.a"), queue("runtime.b", with("x-max-length", int64(1000))), queue("worker.a")},
		Exchanges: []broker.Exchange{exchange("r", "direct")},
		Bindings: []broker.Binding{
			bind("r", "runtime.a", "a"), bind("r", "runtime.b", "b"),
			{VHost: "/", Source: "amq.headers", Destination: "runtime.a", Arguments: map[string]any{"kind": "a", "x-match": "all"}},
			{VHost: "/", Source: "amq.headers", Destination: "runtime.a", Arguments: map[string]any{"kind": "b", "x-match": "all"}},
		},
		Policies: []broker.Policy{{VHost: "/", Name: "ha", Pattern: ".*", Definition: map[string]any{"ha-mode": "all", "max-length": int64(50000)}}},
	}
}

// madeForIt makes runtime a cluster that comes from a template and is not there yet.
func madeForIt(in split.Input) split.Input {
	t := in.Targets["runtime"]
	t.Made, t.Identity = true, ""
	in.Targets["runtime"] = t
	return in
}

// Queues with publishers in common have a number in common. Dead letters join none.
func TestTogether(t *testing.T) {
	d := definitions.Document{
		Queues: []broker.Queue{
			queue("runtime.a", with("x-dead-letter-exchange", "dlx")), queue("runtime.b"), queue("runtime.c"), queue("runtime.dead"), queue("worker.a", with("x-dead-letter-exchange", "dlx")), queue("worker.dead"),
		},
		Exchanges: []broker.Exchange{exchange("work", "topic"), exchange("dlx", "direct")},
		Bindings:  []broker.Binding{bind("work", "runtime.a", "a"), bind("work", "runtime.b", "b"), bind("dlx", "runtime.dead", "runtime.a"), bind("dlx", "worker.dead", "worker.a")},
	}
	p := Make(two(t, d))
	var got []string
	for _, q := range p.Queues {
		got = append(got, fmt.Sprintf("%s %d %t", q.Name, q.Together, q.TakesDead))
	}
	want := "runtime.a 1 false, runtime.b 1 false, runtime.c 0 false, runtime.dead 0 true, worker.a 0 false, worker.dead 0 true"
	if strings.Join(got, ", ") != want || !p.Executable {
		t.Errorf("got %s\nwant %s\n%s", strings.Join(got, ", "), want, codes(p, split.Blocks))
	}
}

// So many queues may be behind one exchange or of a class with fencedUsers, and not one more, nor may their names be too long for one QueueMigration.
func TestMostTogether(t *testing.T) {
	for _, c := range []struct {
		queues, name int
		fenced       bool
		blocks       string
	}{
		{MostTogether, 100, false, ""}, {MostTogether + 1, 20, false, "TooManyTogether work (2001 queues)"}, {1000, 201, false, "TooManyTogether work (1000 queues)"},
		{MostTogether + 1, 20, true, "TooManyTogether fencedUsers of class runtime (2001 queues)"},
	} {
		d := definitions.Document{Exchanges: []broker.Exchange{exchange("work", "topic")}}
		for i := range c.queues {
			name := fmt.Sprintf("runtime.%0*d", c.name-len("runtime."), i)
			d.Queues = append(d.Queues, queue(name))
			if !c.fenced {
				d.Bindings = append(d.Bindings, bind("work", name, "x"))
			}
		}
		in := two(t, d)
		in.Classes[0].Fenced = c.fenced
		p := Make(in)
		if got := codes(p, split.Blocks); got != c.blocks {
			t.Errorf("%d queues with names of %d bytes: %q is in the way, want %q", c.queues, c.name, got, c.blocks)
		}
		for _, f := range p.Findings {
			if f.Code == split.TooManyTogether && !strings.Contains(f.Message, "or split the class and its users") {
				t.Errorf("what to do is %q", f.Message)
			}
		}
	}
}

// Publishers who are kept out of the source when their class moves publish to all of its queues, or to none.
func TestQueuesOfFencedUsersGoTogether(t *testing.T) {
	d := definitions.Document{Queues: []broker.Queue{queue("runtime.a"), queue("runtime.b"), queue("worker.a"), queue("worker.b")}}
	in := two(t, d)
	in.Classes[0].Fenced = true
	p := Make(in)
	var got []string
	for _, q := range p.Queues {
		got = append(got, fmt.Sprint(q.Name, " ", q.Together))
	}
	if want := "runtime.a 1, runtime.b 1, worker.a 0, worker.b 0"; strings.Join(got, ", ") != want || !p.Executable {
		t.Errorf("got %s, want %s\n%s", strings.Join(got, ", "), want, codes(p, split.Blocks))
	}
	elsewhere := queue("runtime.c")
	elsewhere.VHost = "shop"
	in.Source.Has.Queues = append(in.Source.Has.Queues, elsewhere)
	if got := codes(Make(in), split.Blocks); got != "FencedInSeveral runtime (2 vhosts)" {
		t.Errorf("in the way: %s", got)
	}
}

// A plan that was approved holds as long as nothing of the source changes that matters to it.
func TestHash(t *testing.T) {
	before := Make(madeForIt(two(t, small()))).Hash
	for _, c := range []struct {
		name    string
		changes bool
		change  func(*split.Input)
	}{
		{"nothing", false, func(*split.Input) {}},
		{"messages and consumers", false, func(in *split.Input) {
			in.Source.Has.Queues[0].Messages, in.Source.Has.Queues[0].Consumers, in.Source.Has.Queues[0].PublishRate = pointerTo(int64(5000)), nil, pointerTo(3.0)
		}},
		{"a client's own queue", false, func(in *split.Input) {
			in.Source.Has.Queues = append(in.Source.Has.Queues, queue("amq.gen-1"), queue("runtime.reply", func(q *broker.Queue) { q.AutoDelete = true }))
			in.Source.Has.Bindings = append(in.Source.Has.Bindings, bind("r", "amq.gen-1", "x"))
		}},
		{"another patch of the source", false, func(in *split.Input) { in.Source.Capabilities = capabilities(t, "3.10.25") }},
		{"less room on a target", false, func(in *split.Input) {
			tgt := in.Targets["worker"]
			tgt.Disk = pointerTo(int64(1))
			in.Targets["worker"] = tgt
		}},
		{"another queue", true, func(in *split.Input) { in.Source.Has.Queues = append(in.Source.Has.Queues, queue("worker.b")) }},
		{"a queue of no class", true, func(in *split.Input) { in.Source.Has.Queues = append(in.Source.Has.Queues, queue("other")) }},
		{"a queue less", true, func(in *split.Input) { in.Source.Has.Queues = in.Source.Has.Queues[1:] }},
		{"another argument", true, func(in *split.Input) {
			in.Source.Has.Queues[1] = queue("runtime.b", with("x-max-length", int64(1001)))
		}},
		{"another binding", true, func(in *split.Input) { in.Source.Has.Bindings[0].RoutingKey = "c" }},
		{"another exchange", true, func(in *split.Input) { in.Source.Has.Exchanges[0].Type = "topic" }},
		{"another limit by policy", true, func(in *split.Input) { in.Source.Has.Policies[0].Definition["max-length"] = int64(60000) }},
		{"another class", true, func(in *split.Input) {
			in.Classes[1].Patterns = []string{"^(worker|runtime.b)"}
			in.Classes[0].Patterns = []string{"a$"}
		}},
		{"another type", true, func(in *split.Input) { in.Classes[1].QueueType = broker.Quorum }},
		{"another line of a target", true, func(in *split.Input) {
			tgt := in.Targets["worker"]
			tgt.Capabilities = capabilities(t, "4.2.9")
			in.Targets["worker"] = tgt
		}},
		{"a cluster that is made", false, func(in *split.Input) {
			tgt := in.Targets["runtime"]
			tgt.Identity = "made"
			in.Targets["runtime"] = tgt
		}},
		{"another cluster of the same name", true, func(in *split.Input) { tgt := in.Targets["worker"]; tgt.Identity = "new"; in.Targets["worker"] = tgt }},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := madeForIt(two(t, small()))
			c.change(&in)
			if after := Make(in).Hash; (after != before) != c.changes {
				t.Errorf("the hash was %s and is %s; must it change: %t", before, after, c.changes)
			}
		})
	}
}

// A plan is made again while queues move. What migrations have on the source for that goes nowhere, and what somebody called alike does.
func TestWhatMigrationsMakeIsNotPlanned(t *testing.T) {
	in := two(t, small())
	const marker = "warren-17efee11e82a-0c7b7a68b6a65445"
	in.Source.Has.Exchanges = append(in.Source.Has.Exchanges, exchange(marker, "fanout", "alternate-exchange", marker), exchange("warren-closed", "fanout"), exchange("warren-wide", "fanout"))
	in.Source.Has.Queues = append(in.Source.Has.Queues, queue(marker), queue(marker+".FC8E2I6NF520HT8R-13", func(q *broker.Queue) { q.Exclusive = true }))
	in.Source.Has.Bindings = append(in.Source.Has.Bindings, bind(marker, marker+".FC8E2I6NF520HT8R-13", ""), bind("r", marker, "a"))
	plan := Make(in)
	if want := Make(two(t, small())); plan.Totals.Queues != want.Totals.Queues || codes(plan, split.Blocks) != codes(want, split.Blocks) {
		t.Errorf("%d queues, and in the way: %s", plan.Totals.Queues, codes(plan, split.Blocks))
	}
	for _, target := range plan.Targets {
		var names []string
		for _, e := range target.Exchanges {
			if strings.HasPrefix(e.Name, "warren-") {
				names = append(names, e.Name)
			}
		}
		if !slices.Equal(names, []string{"warren-wide"}) {
			t.Errorf("%s gets the exchanges %v", target.Name, names)
		}
	}
}

// Brokers list things in any order.
func TestOrderDoesNotMatter(t *testing.T) {
	want := fmt.Sprintf("%+v", Make(two(t, small())).Queues)
	hash := Make(two(t, small())).Hash
	random := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		d := small()
		for _, swap := range []func(){
			func() {
				random.Shuffle(len(d.Queues), func(i, j int) { d.Queues[i], d.Queues[j] = d.Queues[j], d.Queues[i] })
			},
			func() {
				random.Shuffle(len(d.Bindings), func(i, j int) { d.Bindings[i], d.Bindings[j] = d.Bindings[j], d.Bindings[i] })
			},
		} {
			swap()
		}
		p := Make(two(t, d))
		if p.Hash != hash {
			t.Fatalf("the hash is %s, not %s", p.Hash, hash)
		}
		if len(fmt.Sprintf("%+v", p.Queues)) != len(want) {
			t.Fatalf("the queues are\n%+v\nnot\n%s", p.Queues, want)
		}
	}
}

// Each code that a plan may have says what it means and what to do.
func TestMeanings(t *testing.T) {
	for code, m := range meanings {
		if m.text == "" || m.about == "" || !slices.Contains([]split.Weight{split.Blocks, split.Notes}, m.weight) {
			t.Errorf("%s: %+v", code, m)
		}
	}
}
