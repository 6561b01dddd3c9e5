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
	matchers     []Matcher
}

// Rank prepares the policies of one vhost, or its operator policies.
func Rank(policies []broker.Policy, c broker.Capabilities) *Ranking {
	r := &Ranking{capabilities: c, policies: slices.Clone(policies)}
	slices.SortStableFunc(r.policies, func(a, b broker.Policy) int { return b.Priority - a.Priority })
	for i := range r.policies {
		r.matchers = append(r.matchers, NewMatcher(r.policies[i].Pattern))
	}
	return r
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
	for i := range r.policies {
		p := &r.policies[i]
		if in != nil && p.Priority < in.Priority {
			break
		}
		if !applies(p) {
			continue
		}
		matches, sure := r.matchers[i].Match(name)
		switch {
		case !sure, matches && in != nil:
			return nil, false
		case matches:
			in = p
		}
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
