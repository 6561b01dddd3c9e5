package queuepolicy

import (
	"cmp"
	"context"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// read observes the vhost. Only the plan of exemptions sees it as it is reported; every other decision sees it folded.
func (v *visit) read(ctx context.Context, parts observe.Parts, notOlderThan time.Time) error {
	reported, err := v.api.Vhost(ctx, v.object.Spec.VHost, parts, notOlderThan)
	if err != nil {
		return err
	}

	if !parts.Topology && v.want.MayLimitDeadLetters(reported) {
		parts.Topology = true
		return v.read(ctx, parts, notOlderThan)
	}

	reported.Capabilities.PermitsMasterLocator = v.capabilities.PermitsMasterLocator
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
		Rollout:      v.out.Rollout,
		OwnsOperator: ownsOperator,
		Watched:      v.r.memory.fullBefore(v.memoryKey(), v.seen.ReadAt.Add(-max(lengthDelay, 2*v.seen.SlowStatistics))),
		Writes:       writes,
	})
}

// lengthDelay is how late a quorum queue's length can be: the queue publishes it every 5 seconds, and the broker collects it as often.
const lengthDelay = 10 * time.Second

func (v *visit) memoryKey() memoryKey {
	return memoryKey{client.ObjectKeyFromObject(v.object), v.api.UID}
}

// noteWaiting reports and remembers the queues whose exemption cannot change yet.
func (v *visit) noteWaiting(plan policy.ExemptionPlan) {
	v.out.Warnings = append(v.out.Warnings, plan.Warnings()...)
	v.out.Loss = cmp.Or(v.out.Loss, plan.Problem())
	v.r.memory.setFull(v.memoryKey(), plan.Full, v.r.Now())

	if len(plan.Full) > 0 && v.out.LookAgain == 0 {
		v.out.LookAgain = min(lengthDelay, v.r.PollInterval)
	}
}

// hasExemptions reports whether the broker has an exemption of this QueuePolicy. Removing one depends on the length of its queues.
func (v *visit) hasExemptions() bool {
	name := v.object.BrokerPolicyName()
	return len(policy.ExemptionsOf(name, v.reported.Policies))+len(policy.ExemptionsOf(name, v.reported.OperatorPolicies)) > 0
}

// maintain keeps the policy that the broker has working while an edit of the spec is refused. deadLetters are the writes that the
// refused spec needs for dead-lettering, which apply only if that part of the spec has not changed.
func (v *visit) maintain(ctx context.Context, deadLetters []broker.Action) error {
	stored := topology.Find(v.seen.Policies, v.object.BrokerPolicyName())
	if stored == nil || v.object.Spec.Paused {
		return nil
	}
	if !v.mine.Owns || v.out.Owned == nil {
		return nil
	}
	if !v.want.DeadLettersAs(*stored, v.out.Owned.DeadLetters) {
		deadLetters = nil
	}

	// No part of the refused spec may take effect, so the exemptions follow only from what the broker has.
	unspecified := policy.Rendered{Policy: broker.Policy{Name: stored.Name}, Neighbours: v.want.Neighbours}
	exemptions := policy.PlanExemptions(policy.ExemptionInput{Object: &v1alpha1.QueuePolicy{}, Want: unspecified, Vhost: v.reported})
	if v.out.Owned.Operator {
		// Whether a queue may drop messages at a hard limit depends on the consent of the previous spec.
		exemptions = policy.ExemptionPlan{}
	}

	v.out.Actions = slices.Concat(deadLetters, exemptions.Before, exemptions.After)
	_, err := v.carryOut(ctx)
	return err
}
