package policy

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A keeper is the policy that removes the default delivery limit from a dead-letter queue. With that limit, RabbitMQ 4 drops the messages
// that somebody has inspected 20 times. A queue argument could not be added to an existing queue, and would fail the declarations of applications.

const keeperPrefix = ownership.KeeperPrefix

func isKeeper(policyName string) bool { return strings.HasPrefix(policyName, keeperPrefix) }

// keeperOf depends only on the queue, so that all objects that share a dead-letter queue write the same policy.
func keeperOf(vhost, queue string) broker.Policy {
	return broker.Policy{
		VHost:   vhost,
		Name:    keeperPrefix + shortHash(queue),
		Pattern: topology.ExactPatterns([]string{queue})[0],
		ApplyTo: broker.ApplyToQuorumQueues,
		// A keeper masks no other policy, not even one that a move has carried over.
		Priority:   LowestPriority - 1,
		Definition: map[string]any{keyDeliveryLimit: int64(-1)},
	}
}

// NeedsOperatorPolicies reports whether the decisions about a dead-letter queue depend on the operator policies of its vhost.
func (r Rendered) NeedsOperatorPolicies(c broker.Capabilities) bool {
	return r.DeadLetter != nil && r.DeadLetter.Queue != nil && c.DefaultDeliveryLimit != nil
}

// Optional reports whether the other actions proceed if the broker rejects this one. Hosted brokers lock their operator policies.
func Optional(action broker.Action) bool {
	return action.Verb == broker.PutOperatorPolicy && isKeeper(action.Policy.Name)
}

// Skipped is the warning about an Optional action that failed.
func Skipped(action broker.Action, failure error) string {
	queues, _ := topology.ExactNames(action.Policy.Pattern)
	return fmt.Sprintf("the dead-letter queue %q drops messages at RabbitMQ's default delivery limit, because Warren cannot write an operator policy (%v): "+
		"add delivery-limit -1 to the policy of that queue", queues[0], failure)
}

// planKeeper removes the default delivery limit from the dead-letter queue.
func (d deadPlanner) planKeeper() {
	queue := d.want.DeadLetter.Queue
	if existing := findQueue(d.v.Queues, queue.Name); existing != nil {
		queue = existing
	}
	if !hasDefaultDeliveryLimit(queue, d.v.Capabilities) {
		return
	}

	keeper := keeperOf(d.want.DeadLetter.Queue.VHost, queue.Name)
	policy := policyAbove(keeper, d.v.Policies, queue.Policy)
	operator := policyAbove(keeper, d.v.OperatorPolicies, queue.OperatorPolicy)
	settings := broker.WithArguments(queue.Type, queue.Arguments, broker.MergeOperator(policy.Definition, operator.Definition))
	limit, limitIsSet := settings[keyDeliveryLimit].(int64)

	switch {
	case limitIsSet && limit < 0:
	case limitIsSet:
		d.plan.warn("a policy gives the dead-letter queue %q the delivery limit %d, so it loses messages that are inspected more often: "+
			"exclude the queue from that policy", queue.Name, limit)
	case policy.Name == "":
		d.putKeeper(broker.PutPolicy, keeper, d.v.Policies)
	case operator.Name == "":
		// Only one policy applies to a queue, but RabbitMQ merges an operator policy into it.
		d.putKeeper(broker.PutOperatorPolicy, keeper, d.v.OperatorPolicies)
	default:
		d.plan.warn("the dead-letter queue %q loses messages at RabbitMQ's default delivery limit, because policy %q and operator policy %q apply to it: "+
			"add delivery-limit -1 to one of them", queue.Name, policy.Name, operator.Name)
	}
}

// hasDefaultDeliveryLimit reports whether a queue's own arguments leave it to drop messages at the broker's default limit.
func hasDefaultDeliveryLimit(queue *broker.Queue, c broker.Capabilities) bool {
	if c.DefaultDeliveryLimit == nil || queue.Type != broker.Quorum || ofSplit(queue) {
		return false
	}
	return ownArgument(queue, keyDeliveryLimit) == nil && ownArgument(queue, keyExchange) == nil
}

// policyAbove is the policy that the broker reports on the queue instead of the keeper; the zero value if there is none.
func policyAbove(keeper broker.Policy, policies []broker.Policy, reported *string) broker.Policy {
	if reported == nil || *reported == keeper.Name {
		return broker.Policy{}
	}
	if policy := topology.Find(policies, *reported); policy != nil {
		return *policy
	}
	return broker.Policy{}
}

func (d deadPlanner) putKeeper(verb broker.ActionVerb, keeper broker.Policy, existing []broker.Policy) {
	stored := topology.Find(existing, keeper.Name)
	if Same(keeper, stored) {
		return
	}
	d.plan.Actions = append(d.plan.Actions, broker.Action{Verb: verb, Policy: keeper, Absent: stored == nil,
		Why: "the dead-letter queue must keep its messages, however often they are delivered"})
}

// leaveKeeper plans the removal of the keepers of the record's queue.
func (d *leaver) leaveKeeper() {
	const why = "its queue is no longer a dead-letter queue"
	name := keeperPrefix + shortHash(d.o.Queue)

	if keeper := topology.Find(d.v.Policies, name); keeper != nil {
		d.out.Actions = append(d.out.Actions, broker.Action{Verb: broker.DeletePolicy, Policy: *keeper, Why: why})
	}
	if keeper := topology.Find(d.v.OperatorPolicies, name); keeper != nil {
		d.out.Actions = append(d.out.Actions, broker.Action{Verb: broker.DeleteOperatorPolicy, Policy: *keeper, Why: why})
	}
}
