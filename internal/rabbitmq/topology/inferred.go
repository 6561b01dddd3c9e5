package topology

import (
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// InferEffective derives, in place, the effective definitions that the broker did not report from the policies of the vhost. Before
// 4.2 only the statistics have them if there is an operator policy, and those can be late or disabled. A definition stays unknown if
// two policies of equal priority match, or if only the broker can evaluate a pattern.
//
// The result is what applies to a queue. It is no proof that a policy has taken effect.
func InferEffective(v *Vhost) {
	policies := Rank(v.Policies, v.Capabilities)
	operatorPolicies := Rank(v.OperatorPolicies, v.Capabilities)

	for i := range v.Queues {
		q := &v.Queues[i]
		if q.EffectiveDefinition != nil {
			continue
		}

		user, userKnown := policies.Applying(q, q.Policy)
		operator, operatorKnown := operatorPolicies.Applying(q, q.OperatorPolicy)
		if !userKnown || !operatorKnown {
			continue
		}

		q.Policy = &user.Name
		q.OperatorPolicy = &operator.Name
		q.EffectiveDefinition = broker.MergeOperator(user.Definition, operator.Definition)
	}
}

// Applying returns the policy that the broker reported for a queue, or else the one that ranks highest. The zero Policy stands for none.
func (r *Ranking) Applying(q *broker.Queue, reported *string) (_ broker.Policy, known bool) {
	var found *broker.Policy
	if reported == nil {
		found, known = r.OnQueue(q)
	} else {
		found = r.Named(reported)
		known = found != nil || *reported == ""
	}

	if found == nil {
		return broker.Policy{}, known
	}
	return *found, known
}
