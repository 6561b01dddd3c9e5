package split

import (
	"cmp"
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// FewerReplicas is the note on queues that are less replicated on their target.
const FewerReplicas Code = "FewerReplicas"

func init() {
	meanings[FewerReplicas] = meaning{queues, Notes, "These queues get fewer replicas than they have on the source, so they survive " +
		"fewer node failures. Give the target enough nodes. Replace ha-mode: nodes, which names nodes of the source, by ha-mode: " +
		"exactly. A quorum queue starts with three members: grow it with a QueuePolicy."}
}

// Replicas returns how many nodes have a copy of a queue. definition is that of its policies.
func Replicas(q *broker.Queue, definition map[string]any, nodes int) int {
	if typeOf(q) != broker.Classic {
		if len(q.Members) > 0 {
			return len(q.Members)
		}
		if size, given := q.Arguments["x-quorum-initial-group-size"].(int64); given {
			return min(int(size), nodes)
		}
		return min(quorumCopies, nodes)
	}

	if definition["ha-mode"] == "all" {
		return nodes
	}
	switch parameter := definition["ha-params"].(type) {
	case int64:
		return min(int(parameter), nodes)
	case []any:
		return min(len(parameter), nodes)
	}
	return 1
}

// judgeReplicas records how many replicas a queue gets under the policies of its target, and reports a loss.
func (v *vhost) judgeReplicas(q *Queue, has *broker.Queue, onTarget map[string]any) {
	target := v.in.Targets[q.Target]
	if target.Nodes == nil || *target.Nodes < 1 {
		return
	}

	q.replicas = Replicas(&broker.Queue{Type: q.TargetType, Arguments: q.Arguments}, onTarget, *target.Nodes)
	if q.TargetType == broker.Classic && onTarget["ha-mode"] == "nodes" { // the target has none of these nodes
		q.replicas = 1
	}

	nodes := len(v.in.Source.Nodes)
	if nodes == 0 { // an export does not show them
		nodes = *target.Nodes
	}
	today := Replicas(has, has.EffectiveDefinition, nodes)
	if q.replicas < today && !q.Unchanged && !q.is(LosesMirrors) {
		v.find(FewerReplicas, fmt.Sprintf("%s (%d instead of %d)", v.named(q.Name), q.replicas, today))
	}
}

// copiesOf returns on how many nodes of its target a queue takes room.
func copiesOf(q *Queue) int {
	usual := 1
	if q.TargetType == broker.Quorum {
		usual = quorumCopies
	}
	return cmp.Or(q.replicas, usual)
}
