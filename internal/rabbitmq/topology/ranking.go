package topology

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Ranking finds the policy that is in force on a queue or an exchange, as the broker does: of those that match and apply, the one
// with the highest priority.
type Ranking struct {
	capabilities broker.Capabilities
	policies     []broker.Policy // by falling priority
	patterns     *Index
	byName       map[string]*broker.Policy
}

// Rank prepares the policies of one vhost, or its operator policies.
func Rank(policies []broker.Policy, c broker.Capabilities) *Ranking {
	return Patterns{}.Rank(policies, c)
}

// Rank is the function of that name, with the patterns that are prepared already.
func (p Patterns) Rank(policies []broker.Policy, c broker.Capabilities) *Ranking {
	r := &Ranking{capabilities: c, policies: slices.Clone(policies), byName: map[string]*broker.Policy{}}
	slices.SortStableFunc(r.policies, func(a, b broker.Policy) int { return b.Priority - a.Priority })

	patterns := make([]string, len(r.policies))
	for i := range r.policies {
		patterns[i] = r.policies[i].Pattern
		r.byName[r.policies[i].Name] = &r.policies[i]
	}
	r.patterns = p.Index(patterns)
	return r
}

// Named returns the policy with a name; nil for none, and for a name that is not known.
func (r *Ranking) Named(name *string) *broker.Policy {
	if name == nil {
		return nil
	}
	return r.byName[*name]
}

// OnQueue is the policy in force on a queue, nil for none. It is not known where only the broker can evaluate a pattern, or where
// two of equal priority match, of which RabbitMQ does not say which one counts.
func (r *Ranking) OnQueue(q *broker.Queue) (in *broker.Policy, known bool) {
	return r.first(q.Name, func(p *broker.Policy) bool { return TakesPart(*p, r.capabilities, q) })
}

// OnExchange is the policy in force on an exchange.
func (r *Ranking) OnExchange(name string) (in *broker.Policy, known bool) {
	return r.first(name, func(p *broker.Policy) bool {
		return p.ApplyTo == broker.ApplyToExchanges || p.ApplyTo == broker.ApplyToAll || p.ApplyTo == ""
	})
}

func (r *Ranking) first(name string, applies func(*broker.Policy) bool) (in *broker.Policy, known bool) {
	for i, sure := range r.patterns.Matching(name) {
		p := &r.policies[i]
		if in != nil && p.Priority < in.Priority {
			break
		}
		if !applies(p) {
			continue
		}
		if !sure || in != nil {
			return nil, false
		}
		in = p
	}
	return in, true
}

// TakesPart tells whether the kind of a queue, and every key, lets the policy apply to it. A type that the broker did not
// say may be any.
func TakesPart(want broker.Policy, c broker.Capabilities, q *broker.Queue) bool {
	if q.Type == "" {
		return want.ApplyTo != broker.ApplyToExchanges
	}
	switch want.ApplyTo {
	case broker.ApplyToExchanges:
		return false
	case broker.ApplyToClassicQueues:
		if q.Type != broker.Classic {
			return false
		}
	case broker.ApplyToQuorumQueues:
		if q.Type != broker.Quorum {
			return false
		}
	case broker.ApplyToStreams:
		if q.Type != broker.Stream {
			return false
		}
	}
	supported, _ := c.SupportsDefinition(q.Type, want.Definition)
	return supported
}

// Find is the policy called name in a listing, or nil.
func Find(policies []broker.Policy, name string) *broker.Policy {
	for i := range policies {
		if policies[i].Name == name {
			return &policies[i]
		}
	}
	return nil
}
