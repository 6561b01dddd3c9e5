package movable_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func setting(key string) *broker.Policy {
	return &broker.Policy{Name: "policy", Definition: map[string]any{key: int64(1)}}
}

func TestOnlyAnUnmirroredQueueOfAnOldClusterDropsMessages(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*movable.Home)
		want   bool
	}{
		"a classic queue":    {func(*movable.Home) {}, true},
		"without a type":     {func(h *movable.Home) { h.Queue.Type = "" }, true},
		"a quorum queue":     {func(h *movable.Home) { h.Queue.Type = broker.Quorum }, false},
		"one node":           {func(h *movable.Home) { h.Nodes = 1 }, false},
		"a later version":    {func(h *movable.Home) { h.Capabilities.HidesBindings = false }, false},
		"a policy":           {func(h *movable.Home) { h.Policy = setting("ha-mode") }, false},
		"an operator policy": {func(h *movable.Home) { h.OperatorPolicy = setting("ha-mode") }, false},
	} {
		home := movable.Home{Queue: &broker.Queue{Type: broker.Classic}, Capabilities: broker.Capabilities{HidesBindings: true}, Nodes: 3}
		c.change(&home)
		if got := home.DropsWhileDown(); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestTheDefaultDeliveryLimit(t *testing.T) {
	lifting := &broker.Policy{Name: "policy", Definition: map[string]any{"delivery-limit": int64(-1)}}
	exempt := func(h *movable.Home) {
		h.Policy = lifting
		h.Queue.Arguments = map[string]any{"x-dead-letter-exchange": "own"}
	}

	for name, c := range map[string]struct {
		change func(*movable.Home)
		want   movable.DefaultLimit
	}{
		"a quorum queue":       {func(*movable.Home) {}, movable.Liftable},
		"a classic queue":      {func(h *movable.Home) { h.Queue.Type = broker.Classic }, movable.NoDefaultLimit},
		"an earlier version":   {func(h *movable.Home) { h.Capabilities.DefaultDeliveryLimit = nil }, movable.NoDefaultLimit},
		"an argument":          {func(h *movable.Home) { h.Queue.Arguments = setting("x-delivery-limit").Definition }, movable.NoDefaultLimit},
		"a policy":             {func(h *movable.Home) { h.Policy = setting("delivery-limit") }, movable.NoDefaultLimit},
		"an operator policy":   {func(h *movable.Home) { h.OperatorPolicy = setting("delivery-limit") }, movable.NoDefaultLimit},
		"a lifting policy":     {func(h *movable.Home) { h.Policy = lifting }, movable.NoDefaultLimit},
		"an exemption from it": {exempt, movable.Liftable},
		"an exemption, locked": {func(h *movable.Home) {
			exempt(h)
			h.Capabilities.OperatorPoliciesLocked = true
		}, movable.NoDefaultLimit},
		"another operator policy":  {func(h *movable.Home) { h.OperatorPolicy = setting("max-length") }, movable.LiftMasked},
		"locked operator policies": {func(h *movable.Home) { h.Capabilities.OperatorPoliciesLocked = true }, movable.LiftLocked},
	} {
		home := movable.Home{Queue: &broker.Queue{Type: broker.Quorum}, Capabilities: broker.Capabilities{DefaultDeliveryLimit: new(20)}}
		c.change(&home)
		if got := home.DefaultLimit(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
