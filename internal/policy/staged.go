package policy

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// CanReach tells whether a policy with the content of want can be in force on queues of q's kind; true also when the broker
// does not say which kind that is. Names and patterns play no part.
func CanReach(p *v1alpha1.QueuePolicy, want broker.Policy, q broker.Queue, c broker.Capabilities) bool {
	j := judge{want: want, copies: copies(p.Spec.Replication), migrates: p.Spec.Replication.Mode == v1alpha1.ReplicationQuorum}
	if !j.meant(&q) || j.migrates && q.Type == broker.Classic {
		return false
	}
	return topology.TakesPart(want, c, &q)
}

// AppliesTo tells whether a policy of anybody is in force on queues of q's kind where it matches; true also when the kind is
// not known.
func AppliesTo(o broker.Policy, q broker.Queue, c broker.Capabilities) bool {
	return topology.TakesPart(o, c, &q)
}

// BringsHardLimitsBack tells whether a rollout is taken back that took an operator policy away, or changed one.
func BringsHardLimitsBack(p *v1alpha1.QueuePolicy, state *v1alpha1.RolloutStatus) bool {
	return p.Spec.Rollout != nil && p.Spec.Rollout.RollBack && state != nil && state.BeforeOperator != nil
}

// RollsBackTo is the definition that rollout.rollBack would bring back from a rollout that is done; nil for none.
func RollsBackTo(state *v1alpha1.RolloutStatus) map[string]any {
	if state == nil || state.Before == nil {
		return nil
	}
	definition, err := broker.DecodeDefinition(state.Before.Definition.Raw)
	if err != nil {
		return nil // nor can it be rolled back to
	}
	return definition
}
