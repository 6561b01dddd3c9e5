package clustersplit

import (
	"context"
	"errors"
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// claimedPolicies reads which of the policies that a plan sends to a target are claimed by QueuePolicies there.
func (r *Reconciler) claimedPolicies(ctx context.Context, target *v1alpha1.WorkloadCluster, sent *split.Sent) (execution.ClaimedPolicies, error) {
	var none execution.ClaimedPolicies

	claims, err := r.Reader.PoliciesOf(ctx, target)
	if errors.Is(err, observe.ErrNotServed) {
		return none, nil
	}
	if err != nil || len(claims) == 0 {
		return none, err
	}

	version, err := broker.ParseVersion(sent.Version)
	if err != nil {
		return none, err
	}
	can, err := broker.CapabilitiesOf(version)
	if err != nil {
		return none, err
	}
	return execution.Claimed(sent.Needs.Policies, claims, target, can), nil
}

// awaitPolicies names the first of the awaited policies that the target lacks; "" if it has them all.
func awaitPolicies(ctx context.Context, api broker.Client, target string, awaited []broker.Policy) (string, error) {
	byVHost := map[string][]broker.Policy{}
	for _, one := range awaited {
		if _, read := byVHost[one.VHost]; !read {
			policies, err := api.Policies(ctx, one.VHost)
			if err != nil {
				return "", err
			}
			byVHost[one.VHost] = policies
		}

		if topology.Find(byVHost[one.VHost], one.Name) == nil {
			return fmt.Sprintf("policy %q in vhost %q of WorkloadCluster %s, which a QueuePolicy claims and has not written: "+
				"correct that QueuePolicy, or delete it so that the split copies the policy", one.Name, one.VHost, target), nil
		}
	}
	return "", nil
}
