package policy

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Managed reports whether one of the QueuePolicies writes the policy or operator policy with this name, so that nothing else may.
// That includes their exemptions, the batches of their rollouts, and the keepers of dead-letter queues.
func Managed(queuePolicies []*v1alpha1.QueuePolicy, vhost, name string) bool {
	root := rootName(name)
	writes := func(p *v1alpha1.QueuePolicy) bool { return p.Spec.VHost == vhost && p.BrokerPolicyName() == root }
	return isKeeper(name) || slices.ContainsFunc(queuePolicies, writes)
}
