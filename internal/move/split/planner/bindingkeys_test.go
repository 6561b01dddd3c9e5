package planner

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestABindingThatATargetRejectsBlocksThePlan(t *testing.T) {
	const key = "#.a.#.b.#"
	bound := func(source, destination string) func(*split.Input) {
		return func(in *split.Input) {
			in.Source.Has.Bindings = append(in.Source.Has.Bindings, bind(source, destination, key))
		}
	}
	relays := func(in *split.Input) { in.Options.Relays = split.RelaysAlways }
	export := func(in *split.Input) { in.Source.Live = false }
	older := func(in *split.Input) {
		target := in.Targets["runtime"]
		target.Capabilities = capabilities(t, "4.3.4")
		in.Targets["runtime"] = target
	}
	direct := func(in *split.Input) { in.Source.Has.Exchanges[0].Type = "direct" }
	subscriber := func(in *split.Input) {
		in.Source.Has.Queues = append(in.Source.Has.Queues, queue("amq.gen-1", func(q *broker.Queue) { q.Exclusive = true }))
	}
	throughExchange := func(in *split.Input) {
		in.Source.Has.Exchanges = append(in.Source.Has.Exchanges, exchange("front", "topic"))
		in.Source.Has.Bindings = append(in.Source.Has.Bindings,
			broker.Binding{VHost: "/", Source: "front", Destination: "in", ToExchange: true, RoutingKey: key})
	}

	type changes = []func(*split.Input)
	for name, c := range map[string]struct {
		changes changes
		example string
	}{
		"a running broker":         {changes{bound("in", "runtime.a")}, `"#.a.#.b.#" from in to runtime.a (on runtime)`},
		"an export":                {changes{bound("in", "runtime.a"), export}, `"#.a.#.b.#" from in to runtime.a (on runtime)`},
		"the built-in exchange":    {changes{bound("amq.topic", "runtime.a"), export}, `"#.a.#.b.#" from amq.topic to runtime.a (on runtime)`},
		"a binding to an exchange": {changes{throughExchange}, `"#.a.#.b.#" from front to in (on runtime)`},
		"a relay on a new version": {changes{bound("in", "runtime.a"), older, relays}, `"#.a.#.b.#" from in to runtime.a (on worker)`},
		"a subscriber":             {changes{subscriber, bound("in", "amq.gen-1"), relays}, `"#.a.#.b.#" from in to amq.gen-1 (on worker)`},
		"an older target":          {changes{bound("in", "runtime.a"), older}, ""},
		"a direct exchange":        {changes{bound("in", "runtime.a"), direct}, ""},
	} {
		in := two(t, oneExchange("topic"))
		for _, change := range c.changes {
			change(&in)
		}
		plan := Make(in)

		var examples []string
		for _, f := range plan.Findings {
			if f.Code == split.BindingKeyRejected {
				examples = f.Examples
			}
		}
		if c.example == "" && len(examples) > 0 {
			t.Errorf("%s: the plan names %q", name, examples)
		}
		if c.example != "" && (plan.Executable || !slices.Contains(examples, c.example)) {
			t.Errorf("%s: executable %t with %q, want it blocked by %s", name, plan.Executable, examples, c.example)
		}
	}
}
