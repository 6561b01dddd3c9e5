package planner

import (
	"cmp"
	"fmt"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func init() {
	meanings[split.FewerReplicas] = meaning{split.AboutQueues, split.Notes, "These queues get fewer replicas than they have on the source, so they survive " +
		"fewer node failures. Give the target enough nodes. Replace ha-mode: nodes, which names nodes of the source, by ha-mode: " +
		"exactly. A quorum queue starts with three members: grow it with a QueuePolicy."}
}

// judgeReplicas records how many replicas a queue gets under the policies of its target, and reports a loss.
func (v *vhost) judgeReplicas(q *split.Queue, has *broker.Queue, onTarget map[string]any) {
	target := v.in.Targets[q.Target]
	if target.Nodes == nil || *target.Nodes < 1 {
		return
	}

	q.Replicas = split.Replicas(&broker.Queue{Type: q.TargetType, Arguments: q.Arguments}, onTarget, *target.Nodes)
	if q.TargetType == broker.Classic && onTarget["ha-mode"] == "nodes" { // the target has none of these nodes
		q.Replicas = 1
	}

	nodes := len(v.in.Source.Nodes)
	if nodes == 0 { // an export does not show them
		nodes = *target.Nodes
	}
	today := split.Replicas(has, has.EffectiveDefinition, nodes)
	if q.Replicas < today && !q.Unchanged && !hasReason(q, split.LosesMirrors) {
		v.find(split.FewerReplicas, fmt.Sprintf("%s (%d instead of %d)", v.named(q.Name), q.Replicas, today))
	}
}

// copiesOf returns on how many nodes of its target a queue takes room.
func copiesOf(q *split.Queue) int {
	usual := 1
	if q.TargetType == broker.Quorum {
		usual = split.QuorumCopies
	}
	return cmp.Or(q.Replicas, usual)
}
