package policies

import (
	"strings"

	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// reportCheckedLimits names the queues whose application would not start on a target, because Warren has lifted their delivery limit.
// A plan blocks such queues only until it is approved.
func (w Writer) reportCheckedLimits(s *snapshot.Site, out *effects.List) {
	const text = "the NServiceBus endpoint of queue %s may not start with the lifted delivery limit: set delivery-limit to %d in a " +
		"policy on %s, or to -1 for NServiceBus.RabbitMQ before 10.1.5"

	checkers := movable.LimitCheckers(s.Bindings)
	for _, q := range s.Parent.Queues {
		isItsTarget := q.Class != nil && q.Class.Target == s.Key
		if !checkers[q.Name] || !isItsTarget || !onlyLifted(q.On(s), s) {
			continue
		}

		if q.Home == s {
			out.Warn(text, q, movable.CheckedLimit, s.Name)
		} else {
			out.Block(q.Class, text, q, movable.CheckedLimit, s.Name)
		}
	}
}

// onlyLifted reports whether Warren has lifted the delivery limit of a queue, and no user has chosen one.
func onlyLifted(q *broker.Queue, s *snapshot.Site) bool {
	return q != nil && strings.HasPrefix(s.BasePolicy(snapshot.Operator, q).Name, policy.CarriedPrefix) &&
		s.BasePolicy(snapshot.Ordinary, q).Definition[deliveryLimit] == nil
}

// showsCheckedLimit reports whether a relay keeps the limit that its application checks. During a cutover, applications start on the
// next home while its queue is still a relay.
func showsCheckedLimit(q *snapshot.Queue, s *snapshot.Site) bool {
	isNextHome := q.Moves() && q.Class.Switching() && s == q.Away
	if !isNextHome || q.On(s) == nil || q.AtHome() == nil {
		return false
	}

	// Broken connections do not exhaust such a limit, but a link that retries what a full home rejects could.
	home := q.Home.WithDefinition(q.AtHome())
	overflow, _ := broker.WithArguments(home.Type, home.Arguments, home.EffectiveDefinition)["overflow"].(string)
	if strings.HasPrefix(overflow, "reject-publish") || !snapshot.Available(home) {
		return false
	}
	return broker.EqualValues(s.BasePolicy(snapshot.Ordinary, q.On(s)).Definition[deliveryLimit], movable.CheckedLimit)
}
