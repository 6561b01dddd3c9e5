package rollout

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A classic queue applies a new limit before a new overflow, and would drop its oldest messages in between.
func TestADeletedPolicyUncoversALimitOnlyAfterItsQueuesReject(t *testing.T) {
	rejects := map[string]any{"overflow": "reject-publish"}
	other := map[string]any{"queue-mode": "lazy"}
	for _, c := range []struct {
		name            string
		stored, applied map[string]any
		want            []broker.ActionVerb
		waits           bool
	}{
		{"the overflow is written first", other, other, []broker.ActionVerb{broker.PutPolicy}, true},
		{"the queue has yet to apply it", rejects, other, nil, true},
		{"the queue rejects", rejects, rejects, []broker.ActionVerb{broker.DeletePolicy}, false},
	} {
		w := newWorld(t, "3.10.8", queuePolicy("orders", "^orders", nil))
		w.foreignPolicy(broker.Policy{Name: "low", Pattern: ".*", ApplyTo: broker.ApplyToQueues, Priority: -1,
			Definition: map[string]any{"max-length": int64(5), "overflow": "reject-publish"}})
		w.foreignPolicy(broker.Policy{Name: "orders", Pattern: "^orders", ApplyTo: broker.ApplyToQueues, Definition: c.stored})
		w.add(broker.Classic, 100, "orders.1")
		vhost := w.vhost()
		vhost.Queues[0].Taken = c.applied

		departure := Leave(Input{Object: w.object, Vhost: vhost}, false)

		var got []broker.ActionVerb
		for _, action := range departure.Actions {
			got = append(got, action.Verb)
		}
		if !slices.Equal(got, c.want) || (departure.Waits != "") != c.waits {
			t.Errorf("%s: %+v", c.name, departure)
		}
	}
}

// A temporary policy would take such a queue from the policy that its user has chosen.
func TestAPolicyOfHigherPriorityExcludesAQueueBeforeStatisticsShowIt(t *testing.T) {
	w := newWorld(t, "3.10.8", mirrored(staged(10, 10))())
	w.add(broker.Classic, 0, "orders.1", "orders.2")
	f := &facts{Input: Input{Vhost: w.vhost()}}
	high := broker.Policy{Name: "high", Pattern: `^orders\.1`, ApplyTo: broker.ApplyToQueues, Priority: 7}
	rivals := []rival{{policy: high, matcher: topology.NewMatcher(high.Pattern)}}
	ordinary := side{inForce: func(q *broker.Queue) *string { return q.Policy }}

	for name, want := range map[string]bool{"orders.1": true, "orders.2": false} {
		if got := f.isMasked(ordinary, rivals, f.queue(name)); got != want {
			t.Errorf("%s is excluded: %t", name, got)
		}
	}
}

// Otherwise the rollback would give the queue the settings of the earlier change.
func TestARollbackFirstDeletesTheCoveredPoliciesOfAnEarlierChange(t *testing.T) {
	w := newWorld(t, "3.10.8", mirrored(staged(10, 10))())
	w.add(broker.Classic, 0, "covered", "bare")
	f := &facts{Input: Input{Object: w.object, Vhost: w.vhost()}, id: "current", named: map[string]int{"covered": 0}}

	for queue, want := range map[string]int{"covered": 1, "bare": 0} {
		earlier := temporary{id: "earlier", names: []string{queue}}
		if got := f.hidden([][]temporary{{earlier}}); len(got) != want {
			t.Errorf("%s: the deletions are %+v, want %d", queue, got, want)
		}
	}
}
