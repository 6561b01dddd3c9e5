package gate

import (
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// The queues of a split do not block a scale-in, because no user can move or delete them. They are not dropped either: applications
// publish to a relay at any time. A classic one is handed over to a node that remains.

// handOversAtOnce is how many queues one Job moves. Each can take three seconds.
const handOversAtOnce = 32

func ofSplit(q *broker.Queue) bool { return ownership.OfQueue(q) == ownership.Split }

// handOver is the next step for the classic queues of splits on the node of a decision. done is true if the node may stop.
func (f ScaleIn) handOver(d ScaleDecision) (next ScaleDecision, done bool) {
	_, staying := f.split()
	load := classicLoad(f.Queues)
	var unsynchronised []string

	for i := range f.Queues {
		q := &f.Queues[i]
		movable := ofSplit(q) && q.Type == broker.Classic && !q.Exclusive

		switch {
		case !movable || q.Node != d.Node:
		case len(q.SynchronisedMirrors) > 0: // a mirror takes over
		case len(q.Mirrors) > 0:
			unsynchronised = append(unsynchronised, Name(q))
		default:
			to := load.Least(staying, nil)
			load[to]++
			d.Moves = append(d.Moves, Move{VHost: q.VHost, Queue: q.Name, Node: to})
		}
	}
	d.Left = len(d.Moves)
	d.Moves = d.Moves[:min(d.Left, handOversAtOnce)]

	switch {
	case d.Left > 0:
		return d.is(ScaleHandOver, fmt.Sprintf("%d classic queues of a ClusterSplit are moving to other nodes, each once its link has "+
			"emptied it", d.Left)), false
	case len(unsynchronised) > 0:
		return d.is(ScaleWait, "relays of a ClusterSplit have no synchronised mirror yet: "+List(unsynchronised)), false
	}
	return d, true
}

func classicLoad(queues []broker.Queue) broker.Load {
	load := broker.Load{}
	for i := range queues {
		if queues[i].Type == broker.Classic {
			load[queues[i].Node]++
		}
	}
	return load
}
