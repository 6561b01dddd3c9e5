package planner

import (
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func init() {
	meanings[split.ShovelHitsDeliveryLimit] = meaning{split.AboutQueues, split.Blocks, "These quorum queues have a delivery limit, and each broken shovel " +
		"connection counts as a delivery, so the move could drop messages. Split with relays, which " +
		"keeps the limit, or set migration.strategy: Drain. You can also lift the limit as named, and restore it on the " +
		"target after the move."}
	meanings[split.ShovelToUnmirrored] = meaning{split.AboutQueues, split.Blocks, "These queues would not be mirrored on their target, and RabbitMQ before " +
		"3.11.28 confirms and drops a shovel's messages while the queue's node is down. Mirror them on the target, use a later " +
		"RabbitMQ version there, or set migration.strategy: Drain."}
	meanings[split.GainsDeliveryLimit] = meaning{split.AboutQueues, split.Blocks, "These queues would get the default delivery limit of RabbitMQ 4, and Warren " +
		"cannot lift it, because a queue has only one operator policy. Set delivery-limit in a policy of these queues on the target " +
		"(-1 for none), such as with limits.deliveryLimit of a QueuePolicy."}
}

// awaitsApproval reports whether a queue is in no approved plan. After the approval an obstacle holds only its own queue or class,
// whereas a blocker would stop the whole split.
func (v *vhost) awaitsApproval(q *split.Queue) bool {
	return !q.Unchanged && !v.in.Accepted[q.Object()]
}

// judgeShovel blocks a queue that a QueueMigration would refuse to shovel.
func (v *vhost) judgeShovel(q *split.Queue, onSource *broker.Queue) {
	shovelled := v.plan.Relays == nil && v.in.Options.Shovel
	if !shovelled || !v.awaitsApproval(q) {
		return
	}

	// An export cannot report a policy that only the broker can evaluate. The plan has the note PolicyUnknown then.
	checkable := v.in.Source.Live || onSource.EffectiveDefinition != nil
	if remedy, limited := movable.LimitsShovel(onSource, &v.has); limited && checkable {
		v.block(q, split.ShovelHitsDeliveryLimit, remedy)
	}

	if next, _ := v.nextHome(q, onSource); next.DropsWhileDown() {
		v.block(q, split.ShovelToUnmirrored, "")
	}
}

// nextHome describes a queue on its target, and reports whether its policies there are known.
func (v *vhost) nextHome(q *split.Queue, onSource *broker.Queue) (home movable.Home, known bool) {
	next := *onSource
	next.Type, next.Arguments = q.TargetType, q.Arguments
	policy, policyKnown := v.rankings[q.TargetIndex][0].OnQueue(&next)
	operatorPolicy, operatorPolicyKnown := v.rankings[q.TargetIndex][1].OnQueue(&next)

	target := v.in.Targets[q.Target]
	home = movable.Home{Queue: &next, Capabilities: target.Capabilities, Policy: policy, OperatorPolicy: operatorPolicy}
	if target.Nodes != nil {
		home.Nodes = *target.Nodes
	}
	return home, policyKnown && operatorPolicyKnown
}
