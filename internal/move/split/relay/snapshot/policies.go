package snapshot

import (
	"fmt"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// PolicyKind tells ordinary policies from operator policies. A queue can have one of each.
type PolicyKind int

// The kinds of policies.
const (
	Ordinary PolicyKind = iota
	Operator
)

// PoliciesOf returns all policies of a kind.
func (s *Site) PoliciesOf(kind PolicyKind) []broker.Policy {
	if kind == Operator {
		return s.OperatorPolicies
	}
	return s.Policies
}

// BasePolicy is the policy that a queue would have if it were not a relay; the zero value for none.
func (s *Site) BasePolicy(kind PolicyKind, q *broker.Queue) broker.Policy {
	reported := q.Policy
	if kind == Operator {
		reported = q.OperatorPolicy
	}

	found, known := s.rankings[kind].OnQueue(q)
	if !known && reported != nil {
		// Only the broker can tell which one applies.
		found = topology.Find(s.PoliciesOf(kind), *reported)
	}
	if found == nil {
		return broker.Policy{}
	}
	return *found
}

// WithDefinition returns a queue, which may be nil, with its effective definition. Where the broker has not reported that, it is the
// one that the policies of users give it.
func (s *Site) WithDefinition(q *broker.Queue) *broker.Queue {
	if q == nil || q.EffectiveDefinition != nil {
		return q
	}

	inferred := *q
	inferred.EffectiveDefinition = broker.MergeOperator(s.BasePolicy(Ordinary, q).Definition, s.BasePolicy(Operator, q).Definition)
	return &inferred
}

// ExchangePolicy is the policy that a user has given an exchange; nil for none.
func (s *Site) ExchangePolicy(name string) *broker.Policy {
	found, _ := s.rankings[Ordinary].OnExchange(name)
	return found
}

// Mirrored reports whether a policy mirrors a queue, or will once the queue exists.
func (s *Site) Mirrored(q *broker.Queue) bool {
	if q == nil || !s.Capabilities.MirroredQueues {
		return false
	}
	return link.Mirrored(q, s.BasePolicy(Ordinary, q).Definition, s.BasePolicy(Operator, q).Definition)
}

// Protected reports whether a queue has the policies of this split's relays.
func (s *Site) Protected(q *broker.Queue) bool {
	names := s.Parent.Names
	if q == nil || !names.OwnsPolicy(q.Policy) {
		return false
	}
	if names.OwnsPolicy(q.OperatorPolicy) {
		return true
	}

	// Where operator policies are locked, the ordinary policy is enough, unless an operator policy limits the queue.
	return s.Capabilities.OperatorPoliciesLocked && split.Limit(s.BasePolicy(Operator, q).Definition) == ""
}

// LockedLimit describes the limit of an operator policy that applies to a relay or an outbox, and that Warren cannot override; "" for none.
func (s *Site) LockedLimit(q *broker.Queue) string {
	base := s.BasePolicy(Operator, q)
	key := split.Limit(base.Definition)
	if key == "" || !s.Capabilities.OperatorPoliciesLocked || s.Protected(q) {
		return ""
	}
	return fmt.Sprintf("operator policy %s on %s sets %s for %s queue %s, and the broker accepts no operator policy that lifts it: "+
		"move the limit to an ordinary policy", base.Name, s.Name, key, q.Type, s.Parent.Describe(q.Name))
}

// AsHome describes a queue on the site, with the policies of its users.
func (s *Site) AsHome(q *broker.Queue) movable.Home {
	return movable.Home{Queue: q, Capabilities: s.Capabilities, Nodes: len(s.Nodes),
		Policy: new(s.BasePolicy(Ordinary, q)), OperatorPolicy: new(s.BasePolicy(Operator, q))}
}
