package execution

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
)

// An upgrade of Warren, or of RabbitMQ, makes a QueuePolicy lift the delivery limit on the source of an approved split.
func TestALiftedDeliveryLimitNeedsNoNewApproval(t *testing.T) {
	plan := func(policyOfQueue string, definition map[string]any) *split.Plan {
		policies := []split.Policy{{Object: split.Object{VHost: "/", Name: "jobs"}, Definition: definition}}
		if policyOfQueue != "jobs" {
			policies = append(policies, split.Policy{Object: split.Object{VHost: "/", Name: policyOfQueue}})
		}
		return &split.Plan{
			Queues:  []split.Queue{{VHost: "/", Name: "jobs.1", Fate: split.Moves, Target: "new", Policy: policyOfQueue}},
			Targets: []split.Sent{{Key: "new", Name: "new", Policies: policies}},
		}
	}
	approved := plan("jobs", map[string]any{"target-group-size": int64(3)})
	lifted := map[string]any{"target-group-size": int64(3), "delivery-limit": int64(-1)}

	for name, c := range map[string]struct {
		now     *split.Plan
		changes int
	}{
		"no limit":     {plan("jobs", lifted), 0},
		"an exemption": {plan("jobs~exempt-0123456789ab", lifted), 0},
		"a limit":      {plan("jobs", map[string]any{"target-group-size": int64(3), "delivery-limit": int64(5)}), 1},
	} {
		if got := Changes(approved, c.now, nil); len(got) != c.changes {
			t.Errorf("%s: the changes are %q", name, got)
		}
	}
}
