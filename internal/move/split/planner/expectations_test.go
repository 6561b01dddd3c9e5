package planner

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// findingCase changes a scene. The finding then contains example, or is absent if that is empty.
type findingCase struct {
	change  func(*clientScene)
	code    split.Code
	example string
}

func runFindingCases(t *testing.T, arrange func(*clientScene), cases map[string]findingCase) {
	t.Helper()
	for name, c := range cases {
		s := newClientScene(t)
		arrange(s)
		if c.change != nil {
			c.change(s)
		}

		if got := finding(Make(s.Input), c.code); (got == "") != (c.example == "") || !strings.Contains(got, c.example) {
			t.Errorf("%s: %s has %q, want %q", name, c.code, got, c.example)
		}
	}
}

func (s *clientScene) replyQueue() *broker.Queue { return &s.Source.Has.Queues[4] }

func (s *clientScene) approveRuntime() {
	s.Accepted = map[split.Object]bool{{VHost: "/", Name: "runtime.a"}: true}
}

func TestACheckedDeliveryLimitBlocks(t *testing.T) {
	runFindingCases(t, func(s *clientScene) {
		s.busy("endpoint", "runtime.a")
		s.Source.Has.Exchanges = []broker.Exchange{exchange("nsb.v2.delay-delivery", "topic")}
		s.Source.Has.Bindings = []broker.Binding{bind("nsb.v2.delay-delivery", "runtime.a", "#.runtime.a")}
	}, map[string]findingCase{
		"an endpoint":      {nil, split.DeliveryLimitChecked, "runtime.a (consumed by user app)"},
		"another queue":    {nil, split.DeliveryLimit, "runtime.b"},
		"an approved plan": {(*clientScene).approveRuntime, split.DeliveryLimitChecked, ""},
		"the fix": {func(s *clientScene) {
			s.Source.Has.Policies = []broker.Policy{{VHost: "/", Name: "p", Pattern: "^runtime", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"delivery-limit": int64(100_000)}}}
		}, split.DeliveryLimitChecked, ""},
	})
}

func TestConsumersThatCouldNotRetry(t *testing.T) {
	restrict := func(s *clientScene) { s.Source.Access["app"].TopicPermissions[0].Write = "^task" }
	runFindingCases(t, func(s *clientScene) {
		s.busy("worker", "runtime.a")
		s.Source.Has.Exchanges = []broker.Exchange{exchange("ev", "topic")}
		s.Source.Has.Bindings = []broker.Binding{bind("ev", "runtime.a", "#")}
		s.Source.Access = map[string]broker.Login{"app": {Permissions: []broker.Permission{{VHost: "/", Write: "^ev$", Read: ".*"}},
			TopicPermissions: []broker.TopicPermission{{VHost: "/", Exchange: "ev", Write: ".*"}}}}
	}, map[string]findingCase{
		"a scoped user":     {nil, split.RetriesPermitted, "worker (user app"},
		"topic permissions": {restrict, split.RetriesDenied, "on runtime.a (append |^warren-"},
		"an approved plan":  {func(s *clientScene) { restrict(s); s.approveRuntime() }, split.RetriesDenied, ""},
		"a waiver":          {func(s *clientScene) { restrict(s); s.Options.AcceptedDifferences = []string{"retries:app"} }, split.RetriesDenied, ""},
		"another backend":   {func(s *clientScene) { clear(s.Source.Access) }, split.RetriesUnchecked, "worker"},
		"no relays":         {func(s *clientScene) { s.Options = split.Options{Shovel: true} }, split.RetriesDenied, "split with relays"},
		"no shovels":        {func(s *clientScene) { s.Options = split.Options{} }, split.RetriesDenied, ""},
	})
}

func TestTemporaryQueuesHaveToBeAccepted(t *testing.T) {
	declares := func(argument string, value any) func(*clientScene) {
		return func(s *clientScene) { s.replyQueue().Arguments[argument] = value }
	}
	locator := declares("x-queue-master-locator", "client-local")
	versionOne := declares("x-queue-version", int64(1))

	runFindingCases(t, func(s *clientScene) {
		s.busy("listener", "runtime.a", "replies")
		target := s.Targets["runtime"]
		target.Denied = []string{split.FeatureOldLocator}
		s.Targets["runtime"] = target
	}, map[string]findingCase{
		"no argument":      {nil, split.DeclarationRejected, ""},
		"a locator":        {locator, split.DeclarationRejected, "replies of listener (user app at 10.0.0.1) on runtime (set deprecated_features"},
		"version 1":        {versionOne, split.DeclarationRejected, "without x-queue-version"},
		"a timeout":        {declares("x-consumer-timeout", int64(1)), split.DeclarationRejected, "without x-consumer-timeout"},
		"an approved plan": {func(s *clientScene) { versionOne(s); s.approveRuntime() }, split.DeclarationRejected, ""},
		"its owner stays":  {func(s *clientScene) { versionOne(s); s.Classes[0].Patterns = []string{"runtime.b"} }, split.DeclarationRejected, ""},
		"transient, of no class": {func(s *clientScene) { *s.replyQueue() = broker.Queue{VHost: "/", Name: "replies", AutoDelete: true} },
			split.DeclarationRejected, split.FeatureTransient},
		"a classic queue that moves": {func(s *clientScene) {
			s.busy("server", "worker.rpc")
			s.Source.Has.Queues[2].Arguments["x-consumer-timeout"] = int64(1)
		}, split.DeclarationRejected, "worker.rpc of server"},
	})

	s := newClientScene(t)
	locator(s)
	if !slices.Contains(Make(s.Input).Features, split.FeatureOldLocator) {
		t.Error("a target from a template would not permit the locator")
	}
}

func TestCallersWithAReplyExchange(t *testing.T) {
	together := func(s *clientScene) { s.Classes[0].Patterns = []string{"^(runtime|worker)"} }
	runFindingCases(t, func(s *clientScene) {
		s.busy("server", "worker.rpc")
		s.busy("caller", "runtime.a", "replies")
		s.Source.Has.Exchanges = []broker.Exchange{{VHost: "/", Name: "replies", Type: "fanout", AutoDelete: true}, exchange("ev", "fanout")}
		s.Source.Has.Bindings = []broker.Binding{bind("replies", "replies", "")}
	}, map[string]findingCase{
		"another class": {nil, split.CallersSeparated, "on runtime, with the reply exchange replies, calls worker.rpc"},
		"a queue that expires": {func(s *clientScene) {
			s.replyQueue().Exclusive = false
			s.replyQueue().Arguments["x-expires"] = int64(60_000)
		}, split.CallersSeparated, "reply exchange"},
		"one class":          {together, split.CallersSeparated, ""},
		"the cutover":        {together, split.NewCallersFail, "caller (user app at 10.0.0.1), in the cutover of class runtime"},
		"no reply yet":       {func(s *clientScene) { s.replyQueue().Published = nil }, split.CallersSeparated, ""},
		"a lasting exchange": {func(s *clientScene) { s.Source.Has.Exchanges[0] = exchange("replies", "fanout") }, split.CallersSeparated, ""},
		"a subscriber": {func(s *clientScene) {
			s.Source.Has.Bindings = append(s.Source.Has.Bindings, broker.Binding{VHost: "/", Source: "ev", Destination: "replies", ToExchange: true})
		}, split.CallersSeparated, ""},
	})
}

func TestDirectRepliesOnAConnectionThatConsumes(t *testing.T) {
	combined := func(s *clientScene) { s.Source.Clients.ByVHost["/"][0].UnexplainedWrites = 0 }
	runFindingCases(t, func(s *clientScene) {
		s.connect(broker.ClientConnection{Name: "caller", Published: 100, Delivered: 50, UnexplainedWrites: 88}, "runtime.a")
		s.busy("server", "worker.rpc")
		s.Source.Unqueued = map[string]int64{"/": 100}
	}, map[string]findingCase{
		"both signs":                     {nil, split.CallersSeparated, "caller (user app at 10.0.0.1) on runtime calls worker.rpc"},
		"all replies are attributed":     {nil, split.CallersUncertain, ""},
		"a declaration for each publish": {func(s *clientScene) { s.Source.Unqueued = nil }, split.CallersSeparated, ""},
		"combined writes do not block":   {combined, split.CallersSeparated, ""},
		"combined writes are named":      {combined, split.CallersUncertain, "caller (user app at 10.0.0.1) may call worker.rpc"},
	})
}
