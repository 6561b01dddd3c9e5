package visits

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// keptKeys decide where a rejected message goes. A visited cluster has to have the same.
var keptKeys = []string{"dead-letter-exchange", "dead-letter-routing-key", "dead-letter-strategy"}

// obstacle returns why a readable site cannot be the home of a queue for a while; "" if it can. A shovel hands a message over as soon as
// the queue there confirms it, so no link can spare it the risks of that queue.
func (d *decider) obstacle(q *snapshot.Queue, s *snapshot.Site) string {
	usual, there := q.On(q.Usual), q.On(s)
	switch {
	case q.Stream:
		return "a stream stays on its cluster"
	case !d.snap.MayVisit(q, s):
		return s.Name + " cannot be its home"
	case usual == nil || there == nil:
		return q.Usual.Name + " does not report how it keeps the queue"
	case usual.Type == broker.Quorum && there.Type != broker.Quorum:
		return "it is a classic queue there, and a quorum queue on " + q.Usual.Name
	case replicas(there, s) < min(replicas(usual, q.Usual), split.QuorumCopies):
		return "it has fewer replicas there than on " + q.Usual.Name
	}

	if key := riskierKey(usual, q.Usual, there, s); key != "" {
		return fmt.Sprintf("its %s there differs from that on %s", key, q.Usual.Name)
	}
	return ""
}

func replicas(q *broker.Queue, s *snapshot.Site) int {
	return split.Replicas(q, policyOf(q, s), max(1, len(s.Nodes)))
}

// policyOf returns the definition that the policies of users give a copy.
func policyOf(q *broker.Queue, s *snapshot.Site) map[string]any {
	return broker.MergeOperator(s.BasePolicy(snapshot.Ordinary, q).Definition, s.BasePolicy(snapshot.Operator, q).Definition)
}

// settingsOf returns what a copy would be set to as a home.
func settingsOf(q *broker.Queue, s *snapshot.Site) map[string]any {
	return broker.WithArguments(q.Type, q.Arguments, policyOf(q, s))
}

// riskierKey returns a setting by which a copy could drop a message that the usual home keeps; "" for none.
func riskierKey(usual *broker.Queue, home *snapshot.Site, there *broker.Queue, s *snapshot.Site) string {
	expected, actual := settingsOf(usual, home), settingsOf(there, s)
	for _, key := range keptKeys {
		if !reflect.DeepEqual(expected[key], actual[key]) {
			return key
		}
	}

	// Otherwise Warren lifts the default limit, as it does on a target.
	cannotLift := slices.Contains([]movable.DefaultLimit{movable.LiftMasked, movable.LiftLocked}, s.AsHome(there).DefaultLimit())
	if cannotLift && home.AsHome(usual).DefaultLimit() == movable.NoDefaultLimit {
		return "delivery-limit"
	}

	for _, key := range split.LimitKeys {
		limits := split.Limit(map[string]any{key: actual[key]}) != ""
		if limits && !reflect.DeepEqual(expected[key], actual[key]) {
			return key
		}
		if limits && !reflect.DeepEqual(expected["overflow"], actual["overflow"]) {
			return "overflow"
		}
	}
	return ""
}
