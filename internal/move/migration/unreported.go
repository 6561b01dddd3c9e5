package migration

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// possibly returns a queue of the source once for each definition that it may have. That is one, unless the broker reports neither the
// definition nor the policy, as for a queue whose node is down. Operator policies are left out: they cannot dead-letter or federate.
func (p *pass) possibly(q *broker.Queue) []*broker.Queue {
	if q.EffectiveDefinition != nil {
		return []*broker.Queue{q}
	}

	var out []*broker.Queue
	for _, policy := range p.candidatePolicies(q) {
		variant := *q
		variant.EffectiveDefinition = policy.Definition
		out = append(out, &variant)
	}
	return out
}

// candidatePolicies are those of which one applies to a queue of the source. The zero Policy stands for none.
func (p *pass) candidatePolicies(q *broker.Queue) []broker.Policy {
	ranking := p.ranked()[0].user
	if applying, known := ranking.Applying(q, q.Policy); known {
		return []broker.Policy{applying}
	}

	matching := slices.DeleteFunc(slices.Clone(p.in.Source.Policies), func(policy broker.Policy) bool {
		matches, known := topology.NewMatcher(policy.Pattern).Match(q.Name)
		return known && !matches
	})
	return append(matching, broker.Policy{})
}

// may reports whether a queue of the source has a property under any definition that it may have.
func (p *pass) may(q *broker.Queue, has func(*broker.Queue) bool) bool {
	return slices.ContainsFunc(p.possibly(q), has)
}
