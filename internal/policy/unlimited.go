package policy

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// From RabbitMQ 4.0, a quorum queue drops a message after 20 deliveries unless it dead-letters. Warren lifts that default with a key in
// the policy. Any limit of a queue argument or an operator policy takes precedence over that key.

// noDeliveryLimit is the value of delivery-limit that means none, from RabbitMQ 4.0.
const noDeliveryLimit int64 = -1

// liftsDeliveryLimit reports whether the policy removes the default delivery limit, on the versions that have one.
func liftsDeliveryLimit(p *v1alpha1.QueuePolicy) bool {
	spec := &p.Spec

	// Classic queues and streams skip a policy that has the key. A raw definition alone is written as it is, so that a converted policy
	// stays the same, and hard limits alone need no policy.
	hasTypedKeys := spec.Limits != nil || spec.DelayedRetry != nil
	forQuorumQueues := spec.Replication.Mode == v1alpha1.ReplicationQuorum || (spec.ApplyTo == v1alpha1.TargetQuorumQueues && hasTypedKeys)
	if !forQuorumQueues {
		return false
	}

	deadLetters := spec.DeadLetter != nil || specifies(p, keyExchange)
	hasHardLimit := spec.HardLimits != nil && spec.HardLimits.DeliveryLimit != nil
	return !deadLetters && !hasHardLimit && !specifies(p, keyDeliveryLimit)
}

// withSafeLift replaces -1 by the interim limit while a queue may run the code of 3.13, which would drop each message that is returned.
func (r Rendered) withSafeLift(v *topology.Vhost) Rendered {
	if r.Policy.Definition[keyDeliveryLimit] != noDeliveryLimit {
		return r
	}

	// An upgrade cannot be undone, so a node that stops later is no reason to change the policy again.
	isLifted := func(policy broker.Policy) bool {
		return OfPolicy(r.Policy.Name, policy.Name) && policy.Definition[keyDeliveryLimit] == noDeliveryLimit
	}
	if slices.ContainsFunc(v.Policies, isLifted) {
		return r
	}

	// A WorkloadCluster keeps the interim limit in its operator policy until each queue has switched to the new code.
	upgrade := topology.Find(v.OperatorPolicies, broker.UnlimitedPolicy)
	upgrading := upgrade != nil && upgrade.Definition[keyDeliveryLimit] == broker.InterimDeliveryLimit
	if upgrading || v.MayHaveNodesBefore4 {
		r.Policy = withDeliveryLimit(r.Policy, broker.InterimDeliveryLimit)
	}
	return r
}

// liftEquivalents are the forms of a policy that lifts the limit: before RabbitMQ 4.0, during the upgrade, and after it.
func liftEquivalents(policy broker.Policy) []broker.Policy {
	return []broker.Policy{
		withoutDeliveryLimit(policy),
		withDeliveryLimit(policy, broker.InterimDeliveryLimit),
		withDeliveryLimit(policy, noDeliveryLimit),
	}
}

// IsUnlimited reports whether a value of delivery-limit stands for no limit.
func IsUnlimited(value any) bool {
	limit, given := value.(int64)
	return given && (limit < 0 || limit >= broker.InterimDeliveryLimit)
}

func withDeliveryLimit(policy broker.Policy, limit int64) broker.Policy {
	policy.Definition = maps.Clone(policy.Definition)
	policy.Definition[keyDeliveryLimit] = limit
	return policy
}

func withoutDeliveryLimit(policy broker.Policy) broker.Policy {
	policy.Definition = maps.Clone(policy.Definition)
	delete(policy.Definition, keyDeliveryLimit)
	return policy
}
