package execution

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ClaimedPolicies are the policies of a plan whose names QueuePolicies claim on the target. An import leaves them out, although the plan
// relies on them and a QueuePolicy may be refused.
type ClaimedPolicies struct {
	// Copied are the same in the plan and in their QueuePolicy. They are in effect on the source already, so the split writes them, and
	// the QueuePolicy adopts them.
	Copied []broker.Policy
	// Awaited are written only by their QueuePolicy.
	Awaited []broker.Policy
}

// Claimed finds the planned policies that QueuePolicies claim on a target.
func Claimed(planned []broker.Policy, claims []*v1alpha1.QueuePolicy, target *v1alpha1.WorkloadCluster, can broker.Capabilities) ClaimedPolicies {
	type key struct{ vhost, name string }
	byName := map[key][]*v1alpha1.QueuePolicy{}
	for _, claim := range claims {
		if policy.IsFor(claim, target) {
			at := key{claim.Spec.VHost, claim.BrokerPolicyName()}
			byName[at] = append(byName[at], claim)
		}
	}

	var out ClaimedPolicies
	for _, one := range planned {
		claimants := byName[key{one.VHost, one.Name}]
		if len(claimants) == 0 {
			continue
		}

		// A QueuePolicy cannot have the empty pattern, which matches every name too.
		one.Pattern = cmp.Or(one.Pattern, ".*")
		disagrees := func(claim *v1alpha1.QueuePolicy) bool { return !adopts(claim, one, target, can) }
		if slices.ContainsFunc(claimants, disagrees) {
			out.Awaited = append(out.Awaited, one)
		} else {
			out.Copied = append(out.Copied, one)
		}
	}
	return out
}

// adopts reports whether a QueuePolicy wants exactly the planned policy on the target now.
func adopts(claim *v1alpha1.QueuePolicy, planned broker.Policy, target *v1alpha1.WorkloadCluster, can broker.Capabilities) bool {
	// A copy would reach at once the queues that a rollout takes in batches, or has rolled back.
	recorded := claim.Status.Owning(string(target.UID), planned.VHost, planned.Name)
	rollsOut := recorded != nil && recorded.Rollout != nil
	if rollsOut || claim.Spec.Paused || !claim.DeletionTimestamp.IsZero() {
		return false
	}

	rendered, err := policy.Render(claim, can)
	return err == nil && policy.Same(rendered.Policy, &planned)
}
