package gate

import (
	"slices"

	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// withoutHealth decides while the broker's health is unknown. The update may be what restores access, so it proceeds where the checks
// could not protect a message, and otherwise gives the commands. After one pod, the checks are made through that pod's node.
func (f Facts) withoutHealth(d Decision) Decision {
	next := f.candidate()
	switch {
	case len(f.Pods) == 1:
		return d.restart(next, onlyNode)
	case f.LockedOut && !f.Mirrors && d.Latest == 0 && next.Ready:
		return d.restart(next, "the broker rejects the operator's login, which the update may repair; all pods are ready, and the preStop "+
			"hook waits for quorum")
	}
	return d.wait("", f.brokerNotWell()+f.byHand(next))
}

// byHand gives the commands that restart a pod after the checks that the operator cannot make.
func (f Facts) byHand(p Pod) string {
	commands := f.exec(p, "rabbitmq-queues", "check_if_node_is_quorum_critical") + " && "
	if f.Mirrors {
		commands += f.exec(p, "rabbitmq-queues", "check_if_node_is_mirror_sync_critical") + " && "
	}
	return ". If the update repairs that, restart one pod yourself (queues with fewer than three replicas always fail the check): " +
		commands + f.deletion(p)
}

// repair gives the command that restarts the pod whose node blocks the update, unless a restart would not change that pod.
func (f Facts) repair(p Pod) string {
	if p.Latest {
		return ""
	}
	return ". If the update repairs that node, restart it first: " + f.deletion(p)
}

// repairReplicas names an outdated pod that can restart while the next one cannot: its replicas are those that are down.
func (f Facts) repairReplicas() string {
	for _, p := range f.Pods {
		down := slices.ContainsFunc(f.Queues, func(q broker.Queue) bool {
			return q.Online != nil && slices.Contains(q.Members, p.Node) && !slices.Contains(q.Online, p.Node)
		})
		if down && !p.Latest && len(Needing(p.Node, f.Queues)) == 0 {
			return ". Replicas on node " + p.Node + " are down" + f.repair(p)
		}
	}
	return ""
}

// stuckHook gives the command that stops a node whose preStop hook waits for what cannot happen.
func (f Facts) stuckHook(p Pod) string {
	if !p.Previous || !f.QueuesRead || !f.neverSpared(p) {
		return ""
	}
	return ": the preStop hook of the previous operator waits for a quorum that cannot exist without this node. Stop the node with: " +
		f.exec(p, "rabbitmqctl", "stop")
}

// neverSpared reports whether RabbitMQ's own checks may fail for a node that passes the gate, however long they wait: with fewer than three
// nodes, with a replica of a queue that has fewer than three, or with a mirrored queue that is empty or has no mirror.
func (f Facts) neverSpared(p Pod) bool {
	return f.Wanted < smallest || slices.ContainsFunc(f.Queues, func(q broker.Queue) bool {
		if q.Type == broker.Quorum || q.Type == broker.Stream {
			return slices.Contains(q.Members, p.Node) && len(q.Members) < smallest
		}
		return q.Node == p.Node && q.Mirrors != nil && len(q.SynchronisedMirrors) == 0
	})
}

// skipsHook reports whether the preStop hook of a pod that is to restart has to be turned off first.
func (f Facts) skipsHook(d Decision) bool {
	return (d.Verb == Evict || d.Verb == Replace) && slices.ContainsFunc(f.Pods, func(p Pod) bool {
		return p.Name == d.Pod && p.Previous && p.Runs && f.neverSpared(p)
	})
}

func (f Facts) exec(p Pod, program, argument string) string {
	return shell.Command("kubectl", "exec", "-n", f.Namespace, p.Name, "-c", rabbitContainer, "--", program, argument)
}

func (f Facts) deletion(p Pod) string {
	return shell.Command("kubectl", "delete", "-n", f.Namespace, "pod", p.Name)
}
