package link

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestALinkThatIsDownFollowsTheAddressOfItsPeer(t *testing.T) {
	var health Health
	now := time.Unix(1_000_000, 0)

	for i, step := range []struct {
		state    broker.ShovelState
		peer     string
		restarts bool
	}{
		{broker.ShovelStarting, "mail:5672", false},
		{broker.ShovelStarting, "", false},
		{"running", "mail:5671", false},
		{broker.ShovelStarting, "mail:5671", true},
		{broker.ShovelStarting, "mail:5671", false},
	} {
		now = now.Add(connecting)
		health = health.Observe(Sample{Shovel: Shovel{Declared: true, State: step.state}, Peer: step.peer, Patience: StuckAfter}, now)

		if got := health.Restart(now); got != step.restarts {
			t.Errorf("step %d: a restart is %t, want %t", i, got, step.restarts)
		}
	}
}
