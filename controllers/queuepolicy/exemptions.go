package queuepolicy

import (
	"context"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/policy"
)

// read observes the vhost. Only the plan of exemptions sees it as it is reported; every other decision sees it folded.
func (v *visit) read(ctx context.Context, parts observe.Parts, notOlderThan time.Time) error {
	reported, err := v.api.Vhost(ctx, v.object.Spec.VHost, parts, notOlderThan)
	if err != nil {
		return err
	}

	v.reported = reported
	v.seen = policy.FoldExemptions(reported)
	v.want = v.want.ForVhost(v.object, reported)
	return nil
}

// exemptions plans the exemptions that go with the writes.
func (v *visit) exemptions(ownsOperator bool, writes []broker.Action) policy.ExemptionPlan {
	return policy.PlanExemptions(policy.ExemptionInput{
		Object:       v.object,
		Want:         v.want,
		Vhost:        v.reported,
		Neighbours:   v.neighbours,
		OwnsOperator: ownsOperator,
		Writes:       writes,
	})
}

// hasExemptions reports whether the broker has an exemption of this QueuePolicy. Removing one depends on the length of its queues.
func (v *visit) hasExemptions() bool {
	name := v.object.BrokerPolicyName()
	return len(policy.ExemptionsOf(name, v.reported.Policies))+len(policy.ExemptionsOf(name, v.reported.OperatorPolicies)) > 0
}
