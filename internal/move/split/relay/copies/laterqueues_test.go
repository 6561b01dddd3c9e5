package copies_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestTheTypeOfALaterQueue(t *testing.T) {
	policy := func(key string) []broker.Policy {
		return []broker.Policy{{VHost: "/", Name: "own", Pattern: "^a.new$", Priority: 9, ApplyTo: broker.ApplyToQueues,
			Definition: map[string]any{key: int64(60_000)}}}
	}

	for _, c := range []struct {
		name, on  string
		arguments map[string]any
		before    func(*relaytest.World)
		// types are those on the source, at home and on the other target.
		types, warning string
	}{
		{name: "declared on the source", on: relay.Source, types: "classic quorum quorum"},
		{name: "declared on another target", on: "b", types: "classic quorum classic"},
		{name: "declared at home", on: "a", warning: "convert it with a QueueMigration"},
		{name: "with priorities", on: "b", arguments: map[string]any{"x-max-priority": int64(3)}, warning: "do not support x-max-priority"},
		{name: "with x-expires", on: "b", arguments: map[string]any{"x-expires": int64(86_400_000)}},
		{name: "a strict other target", on: relay.Source, types: "classic quorum classic",
			before: func(w *relaytest.World) { w.Cluster("b").Relaxed = false }},
		{name: "a strict home", on: relay.Source, warning: broker.RelaxedRedeclarationKey,
			before: func(w *relaytest.World) { w.Cluster("a").Relaxed = false }},
		{name: "a policy that expires it", on: "b", warning: "policy own",
			before: func(w *relaytest.World) { w.On("a").Policies = policy("expires") }},
		{name: "a policy for classic queues", on: "b", warning: "policy own", before: func(w *relaytest.World) {
			w.On("a").Policies = policy("message-ttl")
			w.On("a").Policies[0].ApplyTo = "classic_queues"
		}},
		{name: "a delivery limit that cannot be lifted", on: "b", warning: "after 20 deliveries",
			before: func(w *relaytest.World) { w.On("a").OperatorPolicies = policy("max-length") }},
		{name: "a global prefetch limit", on: "b", warning: "global prefetch", before: func(w *relaytest.World) {
			w.On("a").Capabilities.GlobalQoS = true
			w.Connect("a", broker.ClientConnection{Name: "celery", GlobalQoS: true})
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := relaytest.New(t, true)
			w.MoveAll()
			for _, cluster := range w.Clusters {
				cluster.Relaxed = true
			}
			if c.before != nil {
				c.before(w)
			}

			w.Declare(c.on, "a.new").Arguments = c.arguments
			w.Step()
			w.Step()

			var types []string
			for _, cluster := range w.Clusters {
				types = append(types, string(w.Queue(cluster.Key, "a.new").Type))
			}
			if got := strings.Join(types, " "); got != cmp.Or(c.types, "classic classic classic") {
				t.Errorf("the types are %s", got)
			}

			warnings := strings.Join(w.Last.Warnings, "\n")
			if named := strings.Contains(warnings, "is a classic queue"); named != (c.warning != "") || !strings.Contains(warnings, c.warning) {
				t.Errorf("the warnings are %q", warnings)
			}

			lifts := func(p broker.Policy) bool {
				return strings.Contains(p.Pattern, "new") && p.Definition["delivery-limit"] == int64(-1)
			}
			if lifted := slices.ContainsFunc(w.On("a").OperatorPolicies, lifts); lifted != (c.types != "") {
				t.Errorf("the operator policies at home are %v", w.On("a").OperatorPolicies)
			}
		})
	}
}
