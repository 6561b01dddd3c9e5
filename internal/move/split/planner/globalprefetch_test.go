package planner

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestAGlobalPrefetchLimitBlocksAConversion(t *testing.T) {
	queue := split.Object{VHost: "/", Name: "runtime.a"}
	supportGlobalQoS := func(in *split.Input, supported bool) {
		for key, target := range in.Targets {
			target.Capabilities.GlobalQoS = supported
			in.Targets[key] = target
		}
	}

	for name, c := range map[string]struct {
		change func(*split.Input)
		want   string
	}{
		"a quorum queue":            {func(*split.Input) {}, "celery of user shop (runtime.a)"},
		"a classic queue":           {func(in *split.Input) { in.Classes[0].QueueType = broker.Classic }, ""},
		"a limit for each consumer": {func(in *split.Input) { in.Source.Clients.ByVHost["/"][0].GlobalQoS = false }, ""},
		"a target that ignores it":  {func(in *split.Input) { supportGlobalQoS(in, false) }, ""},
		"an approved queue":         {func(in *split.Input) { in.Accepted = map[split.Object]bool{queue: true} }, ""},
	} {
		in := crossing(t, definitions.Document{})
		in.Source.Clients = &broker.Clients{ByVHost: map[string][]broker.ClientConnection{"/": {{Name: "celery", GlobalQoS: true}}}}
		in.Source.Consumers = map[split.Object][]broker.Consumer{queue: {{Connection: "celery", User: "shop"}}}
		supportGlobalQoS(&in, true)
		c.change(&in)

		plan := Make(in)
		if got := finding(plan, split.GlobalPrefetchRejected); got != c.want || (got != "" && plan.Executable) {
			t.Errorf("%s: the blocker names %q, want %q; executable: %t", name, got, c.want, plan.Executable)
		}
	}
}
