package workloadcluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func schedulable(in state) status.Verdict {
	pool := ""
	if p := in.Object.Spec.Scheduling.DedicatedNodes; p != nil && p.Mode == v1alpha1.PlacementRequired {
		pool = fmt.Sprintf("; scheduling.dedicatedNodes requires Kubernetes nodes with the label %s=%s", p.Label.Key, p.Label.Value)
	}
	if selector := in.Object.Spec.Scheduling.NodeSelector; len(selector) > 0 {
		pool += "; scheduling.nodeSelector requires Kubernetes nodes with the labels " + labels.Set(selector).String()
	}
	if why := gate.WithoutPlace(in.Pods); why != "" {
		return status.No(v1alpha1.ReasonUnschedulable, strings.TrimSuffix(why+pool+"; "+in.StartWarning, "; "))
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "no pod is unschedulable")
}

func nodesReady(in state) status.Verdict {
	set, wanted, next := in.StatefulSet, in.Object.Spec.Nodes(), in.Rollout
	if in.Object.Spec.Stopped() {
		return nodesStopped(in)
	}
	if set == nil {
		return status.No(v1alpha1.ReasonNodesStarting, "the nodes are not created yet")
	}
	if why := foreignData(in.Object, in.Pods); why != "" {
		return status.No(v1alpha1.ReasonForeignData, why)
	}
	ready, why := readyPods(in.Pods), nextPod(next)
	count := fmt.Sprintf("%d of %d nodes ready", ready, wanted)
	switch faulty, silent := faultyContainers(in), silentHosts(in.Pods); {
	case silent != "":
		return status.No(v1alpha1.ReasonNodeDown, count+"; "+silent+why)
	case in.MissingMount != "":
		return status.No(v1alpha1.ReasonSourceMissing, count+"; "+in.MissingMount+why)
	case ready < wanted && faulty != "":
		return status.No(v1alpha1.ReasonNodeNotReady, count+"; "+faulty+why)
	case in.Plugins.Missing != "":
		return status.No(v1alpha1.ReasonPluginMissing, count+"; "+in.Plugins.Missing+", because the image does not contain it: use an image "+
			"that does, or remove the plugin from the spec")
	case refilling(in) != "":
		return status.No(v1alpha1.ReasonRefillingMembers, count+"; "+refilling(in))
	case next.Rolling:
		return status.No(v1alpha1.ReasonRollingUpdate, fmt.Sprintf("%d of %d nodes have the latest revision, %d ready", next.Latest, wanted, ready)+why)
	}
	return nodesSettled(in, count, why)
}

// nodesSettled is the verdict on nodes that have no fault and the latest template.
func nodesSettled(in state, count, why string) status.Verdict {
	ready, leaving := readyPods(in.Pods), in.Scale.Verb != "" && in.Scale.Verb != gate.ScaleRest
	switch {
	case unseen(in) && !leaving:
		return status.No(v1alpha1.ReasonPending, count+"; the StatefulSet controller has not observed the latest change yet")
	case slices.ContainsFunc(in.Pods, stopping) && !leaving:
		return status.No(v1alpha1.ReasonNodeStopping, count+why)
	case ready < in.Object.Spec.Nodes():
		return status.No(v1alpha1.ReasonNodesStarting, count+starting(in.Pods)+awaitingMember(in)+why)
	}
	return scaledIn(in, ready)
}

// starting names the pods that are behind the others. While all are, none is named: each pod that appears would be a write.
func starting(pods []corev1.Pod) string {
	var names []string
	for _, pod := range pods {
		if !gate.Ready(&pod) && !stopping(pod) {
			names = append(names, pod.Name)
		}
	}
	if len(names) == 0 || len(names) == len(pods) {
		return ""
	}
	return "; not ready: " + gate.List(names)
}

// unseen tells whether Kubernetes has yet to see the latest StatefulSet. Only then is it known whether pods have to restart for it.
func unseen(in state) bool {
	status := in.StatefulSet.Status
	return in.Outdated || status.ObservedGeneration < in.StatefulSet.Generation && status.UpdateRevision != ""
}

// nextPod says what the next pod of a rolling update waits for.
func nextPod(next gate.Decision) string {
	if next.Verb == gate.Rest || next.Why == "" {
		return ""
	}
	return "; " + strings.TrimPrefix(fmt.Sprintf("pod %s: %s", next.Pod, next.Why), "pod : ")
}

func stopping(p corev1.Pod) bool { return !p.DeletionTimestamp.IsZero() }

// silentHosts names the hosts that Kubernetes does not hear from, and their pods. Such a pod is not ready while its containers
// are said to be: the kubelet writes both together, and only the node lifecycle controller one without the other.
func silentHosts(pods []corev1.Pod) string {
	var out []string
	for _, pod := range pods {
		lost := func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionFalse
		}
		quiet := func(c corev1.ContainerStatus) bool { return !c.Ready || c.State.Running == nil }
		if slices.ContainsFunc(pod.Status.Conditions, lost) && len(pod.Status.ContainerStatuses) > 0 && !slices.ContainsFunc(pod.Status.ContainerStatuses, quiet) {
			text := fmt.Sprintf("Kubernetes node %s, which runs pod %s, is unreachable", pod.Spec.NodeName, pod.Name)
			if !pod.DeletionTimestamp.IsZero() {
				text += "; the pod is recreated when that node recovers, or when you delete its Node object"
			}
			out = append(out, text)
		}
	}
	return status.Clauses(out)
}

// faultyContainers describes the containers that do not become ready, and the boot error of a node among them.
func faultyContainers(in state) string {
	faulty := cmp.Or(waitingContainers(in.Pods), inMaintenance(in), lapsedContainers(in), in.StartWarning)
	if faulty == "" || in.BootError == "" {
		return faulty + in.BootError
	}
	return faulty + "; " + in.BootError
}

// waitingContainers says why the first pod with a container that cannot run does not run.
func waitingContainers(pods []corev1.Pod) string {
	for _, pod := range pods {
		for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			w := c.State.Waiting
			if w == nil || w.Reason == "PodInitializing" || w.Reason == "ContainerCreating" {
				continue
			}
			text := strings.TrimSuffix(fmt.Sprintf("pod %s: %s: %s", pod.Name, w.Reason, w.Message), ": ")
			if w.Reason == "CrashLoopBackOff" {
				text += fmt.Sprintf(" (for the cause, read from the top: %s)",
					shell.Command("kubectl", "logs", "-n", pod.Namespace, pod.Name, "-c", c.Name, "--previous"))
			}
			return text
		}
	}
	return ""
}

// inMaintenance names the running nodes that were put into maintenance mode, other than by a pod's preStop hook or the operator.
func inMaintenance(in state) string {
	var out []string
	for _, pod := range in.Pods {
		name := desired.NodeName(pod.Namespace, in.Object.Name, pod.Name)
		drained := func(n broker.Node) bool {
			return n.Name == name && n.Running && n.BeingDrained != nil && *n.BeingDrained
		}
		if gate.Started(&pod) && !stopping(pod) && !desired.Apart(in.Object, pod.Name) && slices.ContainsFunc(in.Broker.Nodes, drained) {
			out = append(out, fmt.Sprintf("the node in pod %s is in maintenance mode; end it with: %s", pod.Name, revive(&pod)))
		}
	}
	return status.Clauses(out)
}

func revive(pod *corev1.Pod) string {
	return shell.Command("kubectl", "exec", "-n", pod.Namespace, pod.Name, "-c", desired.ContainerName, "--", "rabbitmq-upgrade", "revive")
}

// maybeInMaintenance names maintenance mode as a possible cause unless the broker rules it out. RabbitMQ 3.10 does not report it, and no
// broker is asked while no pod is ready. A node that formed a separate cluster must not be revived.
func maybeInMaintenance(in state, pod *corev1.Pod, container string) string {
	name := desired.NodeName(pod.Namespace, in.Object.Name, pod.Name)
	known := func(n broker.Node) bool { return n.Name == name && (!n.Running || n.BeingDrained != nil) }
	if container != desired.ContainerName || desired.Apart(in.Object, pod.Name) || slices.ContainsFunc(in.Broker.Nodes, known) {
		return ""
	}
	return " (if its node was put into maintenance mode, end that with: " + revive(pod) + ")"
}

// lapsedContainers names the pods with a container that runs, has been ready, and is so no more: its node stands still, has paused in a minority, or was stopped or
// drained by somebody. In a pod that only starts, readiness last changed before the container began.
func lapsedContainers(in state) string {
	var out []string
	for _, pod := range in.Pods {
		i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })
		if i < 0 || stopping(pod) {
			continue
		}
		since := pod.Status.Conditions[i].LastTransitionTime
		for _, c := range pod.Status.ContainerStatuses {
			if runs := c.State.Running; runs != nil && !c.Ready && c.Started != nil && *c.Started && since.After(runs.StartedAt.Time) {
				out = append(out, fmt.Sprintf("pod %s: container %s is running but has failed its readiness probe since %s%s",
					pod.Name, c.Name, since.UTC().Format(time.RFC3339), maybeInMaintenance(in, &pod, c.Name)))
			}
		}
	}
	return status.Clauses(out)
}

func brokerReachable(in state, nodes []v1alpha1.NodeStatus) status.Verdict {
	b, wanted := in.Broker, int(in.Object.Spec.Nodes())
	var apart []string
	for _, node := range nodes {
		if node.Apart != "" {
			apart = append(apart, node.Apart)
		}
	}
	switch {
	case !b.Asked:
		return notAsked(in, v1alpha1.ReasonWaitingForNode, "no node is ready yet")
	case broker.KindOf(b.Err) == broker.Unauthorized:
		mending := ""
		if in.Admin.Mending != "" {
			mending = "; " + in.Admin.Mending
		}
		return status.No(v1alpha1.ReasonAuthFailed, fmt.Sprintf("the broker rejects the credentials of Secret %s: %v",
			desired.AdminSecretName(in.Object.Name), b.Err)+mending)
	case b.Err != nil:
		return status.No(v1alpha1.ReasonUnreachable, b.Err.Error())
	case len(apart) > 0:
		return status.No(v1alpha1.ReasonSeparateCluster, strings.TrimSuffix(status.Clauses(apart)+"; "+in.Joining, "; "))
	case len(b.Nodes) < wanted:
		return status.No(v1alpha1.ReasonNotClustered, fmt.Sprintf("%d of %d nodes have joined the cluster", len(b.Nodes), wanted))
	}
	var down []string
	for _, node := range b.Nodes {
		if !node.Running {
			down = append(down, node.Name)
		}
	}
	if len(down) > 0 {
		return status.No(v1alpha1.ReasonNodeDown, "the cluster reports these nodes as down: "+status.Names(down))
	}
	if len(in.Unconfirmed) > 0 {
		return status.No(v1alpha1.ReasonNotClustered, "the nodes in these pods have not confirmed that they are members of the cluster, "+
			"which the operator asks their own management API: "+status.Names(in.Unconfirmed))
	}
	if len(in.Uncompared) > 0 {
		return status.No(v1alpha1.ReasonWaitingForNode, "it is unknown whether the nodes in these pods have kept their data, because their "+
			"Prometheus port or that of every other node does not report the Raft members: "+status.Names(in.Uncompared))
	}
	if b.Overview.StatisticsOff {
		return status.Yes(v1alpha1.ReasonStatsDisabled, fmt.Sprintf("%d nodes run in one cluster, with statistics disabled: operations that need "+
			"rates, consumers or connections are blocked, such as queue migrations and new limits on classic queues", len(b.Nodes)))
	}
	return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("%d nodes run in one cluster", len(b.Nodes)))
}

func alarmsClear(in state) status.Verdict {
	b := in.Broker
	if !b.Asked || b.Err != nil {
		return notAsked(in, v1alpha1.ReasonUnknown, "the broker was not queried or did not respond")
	}
	var alarms, silent []string
	for _, node := range b.Nodes {
		for _, alarm := range alarmsOf(node) {
			alarms = append(alarms, alarm+" on "+node.Name)
		}
		if node.MemoryAlarm == nil || node.DiskAlarm == nil {
			silent = append(silent, node.Name)
		}
	}
	switch {
	case len(alarms) > 0:
		return status.No(v1alpha1.ReasonAlarm, strings.TrimSuffix("an alarm blocks publishers on all nodes: "+status.Names(alarms)+"; "+
			in.Tuning.AlarmTooLow(), "; "))
	case len(b.Nodes) == 0:
		return status.Unknown(v1alpha1.ReasonUnknown, "the broker reports no nodes")
	case len(silent) > 0:
		return status.Unknown(v1alpha1.ReasonUnknown, "the broker does not report the alarm state of "+status.Names(silent))
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "no memory or disk alarm")
}

func alarmsOf(node broker.Node) []string {
	var out []string
	if node.MemoryAlarm != nil && *node.MemoryAlarm {
		out = append(out, "memory")
	}
	if node.DiskAlarm != nil && *node.DiskAlarm {
		out = append(out, "disk")
	}
	return out
}

func nodes(in state) []v1alpha1.NodeStatus {
	byName := map[string]broker.Node{}
	for _, node := range in.Broker.Nodes {
		byName[node.Name] = node
	}
	out := make([]v1alpha1.NodeStatus, 0, len(in.Pods))
	for _, pod := range in.Pods {
		s := v1alpha1.NodeStatus{Name: pod.Name, HostNode: pod.Spec.NodeName, Ready: gate.Ready(&pod)}
		name := desired.NodeName(pod.Namespace, in.Object.Name, pod.Name)
		if node, ok := byName[name]; ok {
			running := node.Running
			s.Running, s.Alarms = &running, alarmsOf(node)
		}
		if critical, said := in.Critical[pod.Name]; said {
			s.QuorumCritical = &critical
		}
		s.Apart = apart(in, pod, name)
		runtime := in.Runtime[pod.Name]
		s.Schedulers, s.SchedulersOnline = broker.Convert[int32](runtime.Schedulers), broker.Convert[int32](runtime.SchedulersOnline)
		out = append(out, s)
	}
	return out
}

// apart says what is known of a cluster that the node formed for itself. One that is kept out of service cannot be asked any more, so what was
// known stays until the node itself reports the others as members.
func apart(in state, pod corev1.Pod, name string) string {
	for _, stray := range in.Strays {
		if stray.Node == name { // it may get a queue before it is reset, and is kept out of service then
			return stray.Says() + fmt.Sprintf(". To discard its data: %s; it then joins the cluster with an empty volume",
				shell.Command("kubectl", "delete", "-n", pod.Namespace, "pvc/"+desired.ClaimOfPod(in.Object, pod.Name), "pod/"+pod.Name))
		}
	}
	if gate.Serves(in.Broker.Nodes, name) && gate.HasReadyCondition(pod) && !slices.Contains(in.Unconfirmed, pod.Name) {
		return ""
	}
	for _, before := range in.Object.Status.Nodes {
		if before.Name == pod.Name {
			return before.Apart
		}
	}
	return ""
}

func readyPods(pods []corev1.Pod) int32 {
	n := int32(0)
	for _, pod := range pods {
		if gate.Ready(&pod) {
			n++
		}
	}
	return n
}
