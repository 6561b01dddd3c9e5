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

// obstacle returns why a readable site cannot be the home of a queue for a while; "" if it can.
func (d *decider) obstacle(q *snapshot.Queue, s *snapshot.Site) string {
	switch {
	case q.Stream:
		return "a stream stays on its cluster"
	case !d.snap.MayVisit(q, s):
		return s.Name + " cannot be its home"
	}
	return LessSafe(q, s, q.Usual)
}

// LessSafe returns how a site would keep a queue less safely than its home does; "" if it would not. A shovel hands a message over as
// soon as the queue there confirms it, so no link can spare it the risks of that queue.
func LessSafe(q *snapshot.Queue, s, home *snapshot.Site) string {
	usual, there := q.On(home), q.On(s)
	switch {
	case usual == nil || there == nil:
		return fmt.Sprintf("%s or %s does not report the queue", home.Name, s.Name)
	case usual.Type == broker.Quorum && there.Type != broker.Quorum:
		return fmt.Sprintf("it is a classic queue on %s, and a quorum queue on %s", s.Name, home.Name)
	case replicas(there, s) < min(replicas(usual, home), split.QuorumCopies):
		return fmt.Sprintf("it has fewer replicas on %s than on %s", s.Name, home.Name)
	}

	if key := riskierKey(usual, home, there, s); key != "" {
		return fmt.Sprintf("its %s on %s differs from that on %s", key, s.Name, home.Name)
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
