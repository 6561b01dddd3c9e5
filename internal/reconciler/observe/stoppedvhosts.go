package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// checkComplete fails if a listing may lack queues because their vhost is stopped. The broker lists no queue that a vhost has failed to
// recover, and answers with success, so such a queue would be taken for a deleted one. previous is nil for a first listing. A vhost
// that has lost no queue since the previous one costs no request.
func (b Broker) checkComplete(ctx context.Context, vhost string, previous *listing, queues []broker.Queue) error {
	notOlderThan := b.snapshots.now()
	if previous == nil {
		notOlderThan = notOlderThan.Add(-b.snapshots.poll) // after a start of the operator, all vhosts share one answer
	} else if !lostDurableQueue(previous.queues, queues) {
		return nil
	}

	runs := func(stopped map[string][]string) bool { return len(nodesWithout(vhost, stopped)) == 0 }
	stopped, _, err := b.shared.stoppedVHosts.Get(ctx, b.snapshots, notOlderThan, runs, b.StoppedVHosts)
	if err != nil || runs(stopped) {
		return err
	}

	return &broker.Error{
		Kind: broker.Unavailable,
		Op:   fmt.Sprintf("list the queues of vhost %q", vhost),
		Reason: fmt.Sprintf("the vhost is stopped on node %s, so queues may be missing: correct the error in that node's log, "+
			"and run rabbitmqctl restart_vhost there", slices.Min(nodesWithout(vhost, stopped))),
	}
}

// lostDurableQueue reports whether a queue that would outlive its clients is gone. Listings are sorted by name.
func lostDurableQueue(before, after []broker.Queue) bool {
	byName := func(q broker.Queue, name string) int { return strings.Compare(q.Name, name) }

	return slices.ContainsFunc(before, func(q broker.Queue) bool {
		_, listed := slices.BinarySearchFunc(after, q.Name, byName)
		return !listed && q.Durable && !q.Exclusive
	})
}

// nodesWithout names the nodes on which a vhost is stopped.
func nodesWithout(vhost string, stopped map[string][]string) (nodes []string) {
	for node, vhosts := range stopped {
		if slices.Contains(vhosts, vhost) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}
