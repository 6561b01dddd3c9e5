package planner

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// crossing has an exchange that feeds both classes, and a queue without bindings.
func crossing(t testing.TB, more definitions.Document) split.Input {
	d := definitions.Document{
		Queues:    append([]broker.Queue{queue("runtime.a"), queue("worker.a"), queue("worker.plain")}, more.Queues...),
		Exchanges: append([]broker.Exchange{exchange("events", "topic")}, more.Exchanges...),
		Bindings:  append([]broker.Binding{bind("events", "runtime.a", "a"), bind("events", "worker.a", "a")}, more.Bindings...),
	}
	in := two(t, d)
	in.Options.Relays = split.RelaysByDefault
	return in
}

func reaches(p *split.Plan) string {
	var out []string
	for _, q := range p.Queues {
		if q.Relay != "" {
			out = append(out, q.Name+":"+string(q.Relay))
		}
	}
	return strings.Join(out, " ")
}

func finding(p *split.Plan, code split.Code) string {
	if at := slices.IndexFunc(p.Findings, func(f split.Finding) bool { return f.Code == code }); at >= 0 {
		return strings.Join(p.Findings[at].Examples, ", ")
	}
	return ""
}

func TestRelaysReplaceTheBlockersOfRouting(t *testing.T) {
	in := crossing(t, definitions.Document{})
	p := Make(in)
	if want := "runtime.a:Everywhere worker.a:Everywhere worker.plain:SourceAndTarget"; !p.Executable || reaches(p) != want || p.Relays.Links != 5 {
		t.Fatalf("blockers %q, reaches %q, relays %+v", codes(p, split.Blocks), reaches(p), p.Relays)
	}
	if runtime := p.Targets[0]; runtime.Queues != 1 || runtime.Relays != 2 || len(runtime.Bindings) != 2 || len(runtime.Needs.Queues) != 3 {
		t.Errorf("runtime gets %+v", runtime)
	}

	in.Options.Relays = split.RelaysNever
	if finding(Make(in), split.SharedExchange) == "" {
		t.Error("a plan without relays has no blocker")
	}
}

func TestOnlyAPlanThatWasApprovedWithoutRelaysHasNone(t *testing.T) {
	in := two(t, definitions.Document{Queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}})
	plain := Make(in)
	in.Options.Relays = split.RelaysByDefault
	relayed := Make(in)

	for approved, want := range map[string]*split.Plan{"": relayed, "0ldplan": relayed, relayed.Hash: relayed, plain.Hash: plain} {
		in.Options.ApprovedPlan = approved
		if got := Make(in); got.Hash != want.Hash || (got.Relays == nil) != (want == plain) {
			t.Errorf("with the approval %q, the plan is %s, and its relays are %+v", approved, got.Hash, got.Relays)
		}
	}
}

// What the relays have put on the source changes nothing, so that a split that is applied again is still approved.
func TestRelaysDoNotChangeTheirPlan(t *testing.T) {
	in := crossing(t, definitions.Document{})
	in.Source.Has.Policies = []broker.Policy{{VHost: "/", Name: "ttl", Pattern: ".*", Definition: map[string]any{"message-ttl": int64(9)}}}
	before, name := Make(in), "warren-0123456789ab-0123456789abcdef-relay"
	has := &in.Source.Has
	has.Policies = append(has.Policies, broker.Policy{VHost: "/", Name: name, Pattern: ".*", Priority: 9, Definition: map[string]any{"x": 1}})
	has.Exchanges, has.Bindings = append(has.Exchanges, exchange(name+"-in", "fanout")), append(has.Bindings, bind(name+"-in", "worker.plain", ""))
	has.Queues[0].Policy, has.Queues[0].EffectiveDefinition = &name, map[string]any{"x": 1}
	target := in.Targets["worker"]
	target.Has = &definitions.Document{Policies: []broker.Policy{{VHost: "/", Name: name, Pattern: ".*", Priority: 9,
		Definition: map[string]any{"max-length-bytes": int64(1 << 50)}}}}
	in.Targets["worker"] = target
	if after := Make(in); after.Hash != before.Hash || !after.Executable {
		t.Errorf("%s became %s: %s", before.Hash, after.Hash, codes(after, split.Blocks))
	}
}

func TestWhatRelaysCannotKeep(t *testing.T) {
	dead := func(to string) func(*broker.Queue) {
		return func(q *broker.Queue) {
			q.Arguments["x-dead-letter-exchange"], q.Arguments["x-dead-letter-routing-key"] = "", to
			q.Messages, q.MessageBytes, q.Consumers = new(int64), new(int64), new(int64)
		}
	}
	ttl := func(ms int64) func(*broker.Queue) { return with("x-message-ttl", ms) }
	exclusive := func(q *broker.Queue) { q.Exclusive = true }
	notices := definitions.Document{
		Queues: []broker.Queue{queue("runtime.s", exclusive), queue("worker.s", exclusive)}, Exchanges: []broker.Exchange{exchange("notices", "fanout")},
		Bindings: []broker.Binding{bind("notices", "runtime.s", ""), bind("notices", "worker.s", "")},
	}
	queues := func(all ...broker.Queue) definitions.Document { return definitions.Document{Queues: all} }
	classicOnTarget := func(policy *string) func(*split.Input) {
		return func(in *split.Input) {
			target, there := in.Targets["runtime"], queue("runtime.a")
			there.Policy, target.Has, in.Relayed = policy, &definitions.Document{}, true
			target.Has.Queues, in.Targets["runtime"] = []broker.Queue{there}, target
		}
	}
	for name, c := range map[string]struct {
		more    definitions.Document
		change  func(*split.Input)
		code    split.Code
		example string
		blocked bool
	}{
		"a loop with a delay queue": {more: queues(queue("runtime.w", dead("worker.d"), ttl(9000)), queue("worker.d", dead("runtime.w"), ttl(10))),
			code: split.LocalDelayQueue, example: "worker.d"},
		"a loop without one": {more: queues(queue("runtime.w", dead("worker.d")), queue("worker.d", dead("runtime.w"))),
			code: split.DeadLetterCycle, example: "runtime.w, worker.d", blocked: true},
		"the same, shared": {more: queues(queue("runtime.w", dead("worker.d")), queue("worker.d", dead("runtime.w"))),
			change: func(in *split.Input) { in.Options.SharedQueues = []string{`\.d$`} }, code: split.DeadLetterCycle},
		"a loop in one class": {more: queues(queue("worker.w", dead("worker.d")), queue("worker.d", dead("worker.w"), ttl(10))), code: split.LocalDelayQueue},
		"a delay queue with consumers": {more: queues(queue("runtime.w", dead("worker.d")), queue("worker.d", dead("runtime.w"), ttl(10))),
			change: func(in *split.Input) { in.Source.Has.Queues[4].Consumers = pointerTo(int64(1)) },
			code:   split.DeadLetterCycle, example: "worker.d (it has a TTL, but also consumers)", blocked: true},
		"expires": {more: queues(queue("worker.x", with("x-expires", int64(9)))), code: split.UsesOutbox, example: "worker.x (x-expires)"},
		"expires, on a source without shovels": {more: queues(queue("worker.x", with("x-expires", int64(9)))), code: split.RelayDropsMessages,
			change: func(in *split.Input) { in.Source.Plugins = []string{} }, example: "worker.x (x-expires)", blocked: true},
		"expires, with shovels": {more: queues(queue("worker.x", with("x-expires", int64(9)))), code: split.RelayDropsMessages,
			change: func(in *split.Input) { in.Source.Plugins = split.ShovelPlugins }},
		"dead-lettered rejections": {code: split.RejectsToDeadLetters, example: "stays", blocked: true,
			change: func(in *split.Input) { in.Options.LeaveUnassigned, in.Classes[0].Service = true, true },
			more:   queues(queue("stays", dead("worker.a"), with("x-max-length", int64(5)), with("x-overflow", "reject-publish-dlx")))},
		"a caller": {code: split.RepliesForwarded, example: "rpc", more: definitions.Document{Queues: notices.Queues,
			Exchanges: []broker.Exchange{exchange("rpc", "topic")},
			Bindings:  []broker.Binding{bind("rpc", "runtime.a", "service.*"), bind("rpc", "worker.s", "reply.0b0ad1f4-55d9-4c4e")}}},
		"a subscriber with a generated key": {code: split.RepliesForwarded, more: definitions.Document{Queues: notices.Queues,
			Exchanges: []broker.Exchange{exchange("rpc", "topic")},
			Bindings:  []broker.Binding{bind("rpc", "runtime.a", "order.#"), bind("rpc", "worker.s", "order.0b0ad1f4-55d9-4c4e")}}},
		"a TTL":   {more: queues(queue("worker.x", ttl(9))), code: split.UsesOutbox, example: "worker.x (x-message-ttl)"},
		"unbound": {code: split.UsesRelays, example: "old (5 relays, each with a shovel and a connection, and 1 whose shovel starts on demand; about 5 MiB)"},
		"replies": {more: queues(queue("amq.gen-1", exclusive)), code: split.RepliesDoNotCross, example: "direct reply-to, amq.gen-1"},
		"strict":  {change: func(in *split.Input) { in.Classes[0].Strict = true }, code: split.RelaysUnsupported, example: "ordering Strict of class runtime", blocked: true},
		"subscribers": {more: notices, code: split.SubscribersSplit, blocked: true, change: sourceWithoutFederation,
			example: "notices (old lacks rabbitmq_federation or rabbitmq_federation_management)"},
		"federated": {more: notices, code: split.Federated, example: "notices"},
		"subscribers beside relays": {more: definitions.Document{Queues: notices.Queues, Bindings: []broker.Binding{bind("events", "worker.s", "#")}},
			code: split.SubscribersSplit, example: "events (old lacks rabbitmq_federation or rabbitmq_federation_management)", blocked: true,
			change: sourceWithoutFederation},
		"a queue of another target": {code: split.RelayNameTaken, example: "worker.a (on runtime)", blocked: true, change: func(in *split.Input) {
			target := in.Targets["runtime"]
			target.Has = &definitions.Document{Queues: in.Source.Has.Queues[1:2]}
			in.Targets["runtime"] = target
		}},
		"a queue of another type on the target": {change: classicOnTarget(nil),
			code: split.DiffersOnTarget, example: "runtime.a (exists with type classic instead of quorum)", blocked: true},
		"a relay that an application has declared again": {change: classicOnTarget(new("warren-0123456789ab-0123456789abcdef-relay")),
			code: split.RelayRedeclared, example: "runtime.a on runtime (exists with type classic instead of quorum)"},
		"one connection for two classes that keep their type": {code: split.ConnectionCrosses,
			example: "connection c of user u consumes from classes runtime and worker",
			change: func(in *split.Input) {
				one := []broker.Consumer{{Connection: "c", User: "u"}}
				in.Source.Consumers = map[split.Object][]broker.Consumer{{VHost: "/", Name: "runtime.a"}: one, {VHost: "/", Name: "worker.a"}: one}
				for i := range in.Classes {
					in.Classes[i].Service = true
					in.Classes[i].QueueType = broker.Classic
				}
			}},
		"one connection for two classes": {code: split.SharedConnection, blocked: true, example: "connection c of user u consumes from classes runtime and worker (runtime.a)",
			change: func(in *split.Input) {
				one := []broker.Consumer{{Connection: "c", User: "u"}}
				in.Classes[0].Service, in.Source.Consumers = true, map[split.Object][]broker.Consumer{{VHost: "/", Name: "runtime.a"}: one, {VHost: "/", Name: "worker.a"}: one}
			}},
	} {
		in := crossing(t, c.more)
		if c.change != nil {
			c.change(&in)
		}
		if p := Make(in); finding(p, c.code) != c.example || p.Executable == c.blocked {
			t.Errorf("%s: %s is %q; blockers: %s", name, c.code, finding(p, c.code), codes(p, split.Blocks))
		}
	}
}

func TestUnmirroredHomesBlockRelays(t *testing.T) {
	mirror := func(in *split.Input) {
		in.Source.Has.Policies = []broker.Policy{{VHost: "/", Name: "ha", Pattern: ".", ApplyTo: broker.ApplyToQueues,
			Definition: map[string]any{"ha-mode": "all"}}}
	}
	oldTarget := func(in *split.Input) {
		target := in.Targets["runtime"]
		target.Capabilities, target.Nodes = in.Source.Capabilities, new(2)
		in.Targets["runtime"], in.Classes[0].QueueType, in.Source.Nodes = target, broker.Classic, nil
	}
	for name, c := range map[string]struct {
		change  func(*split.Input)
		example string
	}{
		"on the source":        {func(*split.Input) {}, "runtime.a on old, worker.a on old, worker.plain on old"},
		"on a target":          {oldTarget, "runtime.a on runtime"},
		"mirrored":             {change: mirror},
		"mirrored on a target": {change: func(in *split.Input) { oldTarget(in); mirror(in) }},
		"one node":             {change: func(in *split.Input) { in.Source.Nodes = in.Source.Nodes[:1] }},
		"a later version":      {change: func(in *split.Input) { in.Source.Capabilities.HidesBindings = false }},
		"allowed":              {change: func(in *split.Input) { in.Options.AllowUnmirrored = true }},
		"under way":            {change: func(in *split.Input) { in.Relayed = true }},
	} {
		in := crossing(t, definitions.Document{})
		in.Source.Nodes = []broker.Node{{Name: "one"}, {Name: "two"}}
		c.change(&in)
		if p := Make(in); finding(p, split.UnmirroredHome) != c.example || p.Executable != (c.example == "") {
			t.Errorf("%s: the finding is %q; blockers: %s", name, finding(p, split.UnmirroredHome), codes(p, split.Blocks))
		}
	}
}

// withBoundQueues has two targets, and so two relays for each queue.
func withBoundQueues(t *testing.T, n int, arguments map[string]any) split.Input {
	t.Helper()
	var more definitions.Document
	for i := range n {
		name := fmt.Sprint("worker.", i)
		more.Queues = append(more.Queues, queue(name, func(q *broker.Queue) { q.Arguments = arguments }))
		more.Bindings = append(more.Bindings, bind("events", name, name))
	}
	return crossing(t, more)
}

func TestBeyondTheLimitOfLinksTheyStartOnDemand(t *testing.T) {
	if p := Make(withBoundQueues(t, MostLinks/2-10, nil)); p.Relays.OnDemand || !p.Executable {
		t.Errorf("within the limit, %d links run; blockers: %s", p.Relays.Links, codes(p, split.Blocks))
	}
	if p := Make(withBoundQueues(t, MostLinks/2, nil)); !p.Relays.OnDemand || p.Relays.Links > 4 || !p.Executable {
		t.Errorf("beyond the limit, %d links run; blockers: %s", p.Relays.Links, codes(p, split.Blocks))
	}
}

func TestTooManyRelays(t *testing.T) {
	for name, in := range map[string]split.Input{
		"relays":                 withBoundQueues(t, MostRelays/2, nil),
		"links that cannot wait": withBoundQueues(t, MostLinks/2, map[string]any{"x-max-length": int64(9)}),
	} {
		if p := Make(in); finding(p, split.TooManyRelays) == "" || p.Executable {
			t.Errorf("%s: the blockers are %s", name, codes(p, split.Blocks))
		}
	}
}

func TestSubscribersBesideRelaysAreServedAlsoBetweenNamesakes(t *testing.T) {
	in := crossing(t, definitions.Document{Queues: []broker.Queue{queue("runtime.s", func(q *broker.Queue) { q.Exclusive = true })},
		Bindings: []broker.Binding{bind("events", "runtime.s", "#")}})
	if p := Make(in); !p.Executable || finding(p, split.Federated) != "events" {
		t.Fatalf("blockers %q", codes(p, split.Blocks))
	}
	in.Classes[1].Target, in.Targets["other/runtime"] = "other/runtime", in.Targets["worker"]
	if p := Make(in); !p.Executable {
		t.Errorf("blockers %q", codes(p, split.Blocks))
	}
}

func TestAPlanWithRelaysAsksForEvents(t *testing.T) {
	in := crossing(t, definitions.Document{})
	in.Source.Plugins = split.ShovelPlugins
	for key, target := range in.Targets {
		target.Plugins = split.ShovelPlugins
		if target.Name == "runtime" {
			target.Plugins = append([]string{broker.EventPlugin}, target.Plugins...)
		}
		in.Targets[key] = target
	}

	if got := finding(Make(in), split.EventsMissing); got != "old, worker" {
		t.Errorf("the plan names %q", got)
	}
	if in.Options.Relays = split.RelaysNever; finding(Make(in), split.EventsMissing) != "" {
		t.Error("a plan without relays asks for events")
	}
}

func sourceWithoutFederation(in *split.Input) { in.Source.Plugins = split.ShovelPlugins }

func TestATargetNeedsFederationForLaterSubscribers(t *testing.T) {
	in := crossing(t, definitions.Document{})
	target := in.Targets["worker"]
	target.Plugins = split.ShovelPlugins
	in.Targets["worker"] = target

	const lacking = "worker (rabbitmq_event_exchange, rabbitmq_federation, rabbitmq_federation_management)"
	if p := Make(in); p.Executable || finding(p, split.ShovelPluginMissing) != lacking {
		t.Errorf("the blockers are %q", codes(p, split.Blocks))
	}

	in.Relayed = true
	if p := Make(in); finding(p, split.ShovelPluginMissing) != "" {
		t.Errorf("a split that is under way has the blockers %q", codes(p, split.Blocks))
	}
}
