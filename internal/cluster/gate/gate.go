// Package gate decides what may happen next to the pods of a RabbitMQ cluster: one decision for each pass, with its reason. It
// is pure. A decision is carried out with the pod's UID as a condition and may be repeated, so that a pass that ends in the
// middle, or that read what is outdated, does no harm.
package gate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Verb is what to do next.
type Verb string

// The verbs.
const (
	// Rest: there is nothing to do.
	Rest Verb = "rest"
	// Wait: there is something to do, and something in its way.
	Wait Verb = "wait"
	// AskQueues: what the queues look like decides; they are to be read and the question asked again.
	AskQueues Verb = "ask"
	// Evict a pod that may go now.
	Evict Verb = "evict"
	// Replace a pod that is not ready: a disruption budget counts it as gone already, and may never allow its eviction.
	Replace Verb = "replace"
)

// Decision is what to do next, and why.
type Decision struct {
	Verb Verb
	// Pod that it is about; "" if none.
	Pod string
	// Why, as a clause for a person.
	Why string
	// Latest of the pods have the latest template.
	Latest int
	// Rolling: some pods have not the latest template.
	Rolling bool
	// Holds are the queues that need the node of Pod.
	Holds []string
	// Serves: the pod that is to go has a node that serves, and has passed the gate.
	Serves bool
	// Unplugged: the others wait for a node that does not run all its plugins.
	Unplugged bool
	// SkipHook: the pod has the preStop hook of the previous operator, which would not end.
	SkipHook bool
}

// Facts are all that a decision depends on.
type Facts struct {
	// Namespace of the pods, for commands.
	Namespace string
	// Mirrors: the nodes' version has mirrored queues, or is unknown.
	Mirrors bool
	// LockedOut: the broker rejects the operator's login, although the password was reset.
	LockedOut bool
	// Wanted number of nodes.
	Wanted int
	// Settled: the StatefulSet's controller has seen the template that is wanted.
	Settled bool
	// Changed is whether this reconcile has written an object of the cluster. The pods then wait for the next one.
	Changed bool
	// Held: no pod may go. RolledBack: the configuration was, and only a pod that cannot run may go.
	Held, RolledBack bool
	// HeldBy is the cause of Held.
	HeldBy string
	// Pods by index.
	Pods []Pod
	// Apart are the nodes that have formed clusters of their own. They are kept out of service by maintenance mode, which a restart would end.
	Apart []string
	// Refilling are the pods whose nodes have lost their data, and have not caught up.
	Refilling []string
	// NotCreated says why the API server refuses pods that are missing; "" if nobody said so.
	NotCreated string
	// BrokerSilent says why nothing is known of the broker; "" if it answered.
	BrokerSilent string
	Nodes        []broker.Node
	// QueuesRead: Queues are all that the broker has, read in this pass.
	QueuesRead   bool
	QueuesSilent string
	Queues       []broker.Queue
}

// Next decides on a rolling update. Pods go one at a time, those first whose nodes have an alarm, then from the highest index
// down, each only when all others are back and no queue needs its node. One that cannot run and has not the latest template is
// replaced without waiting for anything, unless it is kept out of service on purpose. One that is not ready while its node serves,
// as at the connection limit, goes before the ready ones and under the same conditions.
func Next(f Facts) Decision {
	d := f.nextPod()
	switch {
	case f.Held && (d.Verb == Evict || d.Verb == Replace):
		d.Verb, d.Why = Wait, OnHold(f.HeldBy)
	case f.waitsForRefill(d):
		d.Verb, d.Why = Wait, OnHold(refillCause(f.Refilling))
	case f.RolledBack && d.Verb == Evict:
		d.Verb, d.Why = Wait, "it is not restarted until the rolled-back configuration is fixed"
	}
	d.SkipHook = f.skipsHook(d)
	return d
}

func (f Facts) nextPod() Decision {
	d := Decision{Verb: Rest, Latest: latest(f.Pods)}
	if !f.Settled {
		return d.wait("", "the StatefulSet controller has not observed the latest pod template yet")
	}
	if d.Rolling = d.Latest < len(f.Pods); f.Changed {
		return d.wait("", "the cluster's objects were just updated")
	}
	if i := slices.IndexFunc(f.Pods, f.replaceable); i >= 0 {
		d.Verb, d.Pod = Replace, f.Pods[i].Name
		d.Why = fmt.Sprintf("it cannot run (%s) and has an outdated pod template", cmp.Or(f.Pods[i].Broken, "RabbitMQ has not started"))
		return d
	}
	if stopped := f.stopping(d); stopped.Verb != Rest {
		return stopped
	}
	if len(f.Pods) < f.Wanted {
		return d.wait("", f.missing())
	}
	if !d.Rolling {
		return d
	}
	if pod, why := f.notBack(); why != "" {
		return d.wait(pod, why)
	}
	if f.BrokerSilent != "" {
		return f.withoutHealth(d)
	}
	if why := f.brokerNotWell(); why != "" {
		return d.wait("", why)
	}
	if pod, why := f.unplugged(); why != "" {
		d.Unplugged = true
		return d.wait(pod, why)
	}
	next := f.candidate()
	d.Pod = next.Name
	if len(f.Pods) == 1 {
		return d.restart(next, onlyNode)
	}
	return f.askQueues(d, next)
}

const onlyNode = "it is the only node, so clients must wait while it restarts"

func (d Decision) restart(p Pod, why string) Decision {
	d.Verb, d.Pod, d.Serves, d.Why = p.removal(), p.Name, true, why
	return d
}

func (f Facts) replaceable(p Pod) bool {
	cannotRun := p.Broken != "" || p.Stuck
	return !p.Latest && !p.Stopping && cannotRun && !slices.Contains(f.Apart, p.Node) && !f.mayServe(p)
}

// mayServe tells whether the node of a pod may have clients, whatever the pod's readiness. Only a node that is ready is believed when it
// reports another as down: any other may itself be cut off.
func (f Facts) mayServe(p Pod) bool {
	i := slices.IndexFunc(f.Nodes, func(n broker.Node) bool { return n.Name == p.Node && n.Running })
	if i >= 0 {
		drained := f.Nodes[i].BeingDrained
		return p.Runs && (drained == nil || !*drained)
	}
	return p.Started && (f.BrokerSilent != "" || !slices.ContainsFunc(f.Pods, func(p Pod) bool { return p.Ready }))
}

func (p Pod) removal() Verb {
	if p.Ready {
		return Evict
	}
	return Replace
}

func (f Facts) askQueues(d Decision, next Pod) Decision {
	switch {
	case f.QueuesSilent != "":
		return d.wait(next.Name, "cannot check whether its node is quorum-critical: "+f.QueuesSilent+f.byHand(next))
	case !f.QueuesRead:
		d.Verb, d.Why = AskQueues, "its node may be quorum-critical"
		return d
	}
	if d.Holds = Needing(next.Node, f.Queues); len(d.Holds) > 0 {
		return d.wait(next.Name, "its node is quorum-critical for: "+List(d.Holds)+f.repairReplicas())
	}
	return d.restart(next, "all nodes are healthy and its node is not quorum-critical")
}

// patience is how many seconds a pod may take to stop before its queues are looked at.
const patience = 30

// stopping says what a pod that stops waits for.
func (f Facts) stopping(d Decision) Decision {
	i := slices.IndexFunc(f.Pods, func(p Pod) bool { return p.Stopping })
	if i < 0 {
		return d
	}
	pod := f.Pods[i]
	d.Rolling = d.Rolling || !pod.Latest
	switch {
	case pod.StoppingSeconds < patience || f.BrokerSilent != "":
		return d.wait(pod.Name, "it is terminating")
	case !f.QueuesRead && f.QueuesSilent == "":
		d.Verb, d.Pod, d.Why = AskQueues, pod.Name, "it is slow to terminate"
		return d
	}
	if d.Holds = Needing(pod.Node, f.Queues); len(d.Holds) > 0 {
		return d.wait(pod.Name, fmt.Sprintf("it has been terminating for %d s and waits, up to pod.terminationGracePeriod, until its node is no longer "+
			"quorum-critical for: %s",
			pod.StoppingSeconds/10*10, List(d.Holds)))
	}
	return d.wait(pod.Name, fmt.Sprintf("it has been terminating for %d s", pod.StoppingSeconds/10*10)+f.stuckHook(pod))
}

func (f Facts) missing() string {
	why := fmt.Sprintf("%d of %d pods exist", len(f.Pods), f.Wanted)
	if f.NotCreated != "" {
		why += ": the API server rejects their creation: " + f.NotCreated
	}
	return why
}

func (d Decision) wait(pod, why string) Decision {
	d.Verb, d.Pod, d.Why = Wait, pod, why
	return d
}

// notBack is the first pod that is not ready. A new one that cannot run is what stops a rolling update.
func (f Facts) notBack() (pod, why string) {
	for _, p := range f.Pods {
		switch {
		case p.Ready:
		case slices.Contains(f.Apart, p.Node):
			return p.Name, "its node has formed a separate cluster, and a restart would expose that to clients again"
		case !p.Latest && p.Broken != "" && f.mayServe(p): // it will not become ready, so the state of its node decides
		case p.Latest && p.Broken != "":
			return p.Name, fmt.Sprintf("it has the latest pod template and cannot run (%s), so the other pods are not updated. Fix the spec; the pod "+
				"is then recreated", p.Broken)
		default:
			return p.Name, "it is not ready yet"
		}
	}
	return "", ""
}

// brokerNotWell says what is wrong with the broker that a restart of one more node could make worse. An alarm of a node with
// an old template is no reason: the new one may be what ends it.
func (f Facts) brokerNotWell() string {
	if f.BrokerSilent != "" {
		return "the broker's health is unknown: " + f.BrokerSilent
	}
	byName := map[string]broker.Node{}
	for _, node := range f.Nodes {
		byName[node.Name] = node
	}
	for _, pod := range f.Pods {
		node, known := byName[pod.Node]
		switch {
		case !known:
			return fmt.Sprintf("node %s is not in the cluster", pod.Node) + f.repair(pod)
		case !node.Running:
			return fmt.Sprintf("the cluster reports node %s as down", pod.Node) + f.repair(pod)
		case node.MemoryAlarm == nil || node.DiskAlarm == nil:
			return fmt.Sprintf("the broker does not report the alarm state of node %s", pod.Node) + f.byHand(f.candidate())
		case pod.Latest && alarmed(node):
			return fmt.Sprintf("node %s, which has the latest pod template, has an alarm", pod.Node)
		case node.BeingDrained != nil && *node.BeingDrained:
			return fmt.Sprintf("node %s is in maintenance mode; end it with: %s", pod.Node, f.exec(pod, "rabbitmq-upgrade", "revive"))
		}
	}
	return f.stoppedVHosts()
}

// unplugged is the first pod with the latest template whose node does not run all its plugins: the next one would not either.
func (f Facts) unplugged() (pod, why string) {
	for _, node := range f.Nodes {
		i := slices.IndexFunc(f.Pods, func(p Pod) bool { return p.Latest && p.Node == node.Name })
		if why := Unplugged(node); i >= 0 && why != "" {
			return f.Pods[i].Name, why
		}
	}
	return "", ""
}

func alarmed(node broker.Node) bool {
	return node.MemoryAlarm != nil && *node.MemoryAlarm || node.DiskAlarm != nil && *node.DiskAlarm
}

// candidate is the pod that goes next: one that is not ready, else one whose node has an alarm, else the one with the highest index.
func (f Facts) candidate() Pod {
	for _, pod := range slices.Backward(f.Pods) {
		if !pod.Latest && !pod.Ready {
			return pod
		}
	}
	var next Pod
	for _, pod := range f.Pods {
		if pod.Latest {
			continue
		}
		next = pod
		if slices.ContainsFunc(f.Nodes, func(n broker.Node) bool { return n.Name == pod.Node && alarmed(n) }) {
			return next
		}
	}
	return next
}

func latest(pods []Pod) (n int) {
	for _, pod := range pods {
		if pod.Latest {
			n++
		}
	}
	return n
}

// List is the first names, and how many more there are.
func List(names []string) string { return status.Names(names) }
