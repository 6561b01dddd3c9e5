package policy

import (
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// policyOn is the name of the policy on a queue. If the broker has not reported it, as while the queue's node is down, it is the one
// that the patterns select. It is nil if neither tells.
func policyOn(queue *broker.Queue, reported *string, policies []broker.Policy, c broker.Capabilities) *string {
	if reported != nil {
		return reported
	}
	if selected, _ := topology.Rank(policies, c).OnQueue(queue); selected != nil {
		return &selected.Name
	}
	return nil
}

// definitionOn is the effective definition of a queue. If the broker has not reported it, it is derived from the policies.
func definitionOn(queue *broker.Queue, v *topology.Vhost) map[string]any {
	if queue.EffectiveDefinition != nil {
		return queue.EffectiveDefinition
	}

	policy := nameOf(policyOn(queue, queue.Policy, v.Policies, v.Capabilities))
	operator := nameOf(policyOn(queue, queue.OperatorPolicy, v.OperatorPolicies, v.Capabilities))
	return broker.MergeOperator(inForceNow(policy, nil, v.Policies), inForceNow(operator, nil, v.OperatorPolicies))
}
