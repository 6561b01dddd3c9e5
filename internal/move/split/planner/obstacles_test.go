package planner

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestObstaclesBlockBeforeTheApproval(t *testing.T) {
	type change func(*split.Input)
	policies := func(pattern string, definition map[string]any) []broker.Policy {
		return []broker.Policy{{VHost: "/", Name: "p", Pattern: pattern, ApplyTo: broker.ApplyToQueues, Definition: definition}}
	}
	limited := func(in *split.Input) {
		in.Source.Has.Policies = policies("^runtime", map[string]any{"delivery-limit": int64(1)})
	}
	mirrored := func(in *split.Input) { in.Source.Has.Policies = policies("^worker", map[string]any{"ha-mode": "all"}) }
	capped := func(in *split.Input) {
		in.Source.Has.OperatorPolicies = policies("^runtime", map[string]any{"max-length": int64(99)})
	}
	from41 := func(in *split.Input) { in.Source.Capabilities = capabilities(t, "4.1.3") }
	drain := func(in *split.Input) { in.Options.Shovel = false }
	relays := func(in *split.Input) { in.Options.Relays = split.RelaysAlways }
	to310 := func(in *split.Input) {
		target := in.Targets["worker"]
		target.Capabilities = capabilities(t, "3.10.8")
		in.Targets["worker"] = target
	}
	liftedOnTarget := func(in *split.Input) {
		target := in.Targets["runtime"]
		target.Has = &definitions.Document{Policies: policies("^runtime", map[string]any{"delivery-limit": int64(-1)})}
		in.Targets["runtime"] = target
	}

	for name, c := range map[string]struct {
		changes  []change
		blockers string
	}{
		"no obstacle":          {},
		"a limit":              {[]change{limited}, "ShovelHitsDeliveryLimit runtime.a (set delivery-limit to 1000000000 in policy p on the source)"},
		"the default limit":    {[]change{from41}, "ShovelHitsDeliveryLimit runtime.a (give it a policy with delivery-limit -1 on the source)"},
		"a limit and Drain":    {[]change{limited, drain}, ""},
		"a limit and relays":   {[]change{limited, relays}, ""},
		"unmirrored":           {[]change{to310}, "ShovelToUnmirrored worker.a"},
		"mirrored":             {[]change{to310, mirrored}, ""},
		"an operator policy":   {[]change{capped}, "GainsDeliveryLimit runtime.a (operator policy p)"},
		"lifted on the target": {[]change{capped, liftedOnTarget}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			quorum := queue("runtime.a", func(q *broker.Queue) { q.Type = broker.Quorum })
			in := two(t, definitions.Document{Queues: []broker.Queue{quorum, queue("worker.a")}})
			in.Options.Shovel = true
			for _, apply := range c.changes {
				apply(&in)
			}

			plan := Make(in)
			if got := codes(plan, split.Blocks); got != c.blockers {
				t.Errorf("the blockers are %q, want %q", got, c.blockers)
			}

			// An approved plan keeps its hash, and continues.
			in.Accepted = map[split.Object]bool{{VHost: "/", Name: "runtime.a"}: true, {VHost: "/", Name: "worker.a"}: true}
			if approved := Make(in); !approved.Executable || approved.Hash != plan.Hash {
				t.Errorf("approved, plan %s has the hash %s and the blockers %q", plan.Hash, approved.Hash, codes(approved, split.Blocks))
			}
		})
	}
}
