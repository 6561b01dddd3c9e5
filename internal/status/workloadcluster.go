package status

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/tuning"
)

// Cluster is what one pass saw of a WorkloadCluster.
type Cluster struct {
	Object *v1alpha1.WorkloadCluster
	// Problem that kept the pass from doing what the spec says; nil if none.
	Problem *Problem
	// Tuning that was decided; Checks compare it with the running nodes.
	Tuning tuning.Settings
	Checks []tuning.Check
	// StatefulSet is nil when there is none (yet).
	StatefulSet *appsv1.StatefulSet
	// Outdated: this pass has changed it, and the pods may have to restart.
	Outdated bool
	Pods     []corev1.Pod
	Claims   []corev1.PersistentVolumeClaim
	// OwnsData: they may belong to the cluster.
	OwnsData bool
	// Budgets that others made for the pods.
	Budgets []string
	// Growth says what the growth of the volumes waits for; "" if for nothing.
	Growth string
	// Update that waits.
	Update desired.Update
	// OfAnotherBuild: another build of the operator rendered the StatefulSet. No update is planned for a paused cluster.
	OfAnotherBuild bool
	Broker         Broker
	// Configuration that the nodes are to have, and the node that does not come up with it.
	Configuration desired.Configuration
	BootFailure   BootFailure
	Plugins       Plugins
	// Rollout is what was decided on the pods, Scale on fewer nodes than there are, Spreading on the queues' use of them.
	Rollout   gate.Decision
	Scale     gate.ScaleDecision
	Spreading gate.ScaleDecision
	// Strays are nodes that have formed clusters of their own.
	Strays    []gate.Stray
	HaveNodes int
	// Stop is what was decided on nodes that stop together.
	Stop gate.StopDecision
	// Runtime figures by pod name.
	Runtime map[string]broker.Runtime
	// Critical tells by pod whether the cluster cannot spare its node.
	Critical map[string]bool
	// Ahead is the next version line; nil when it was not looked for.
	Ahead *Ahead
	// Flags are the feature flags; nil when they were not read.
	Flags *Flags
	// TLS that was planned.
	TLS desired.TLS
	// Defaults is what became of spec.defaults; nil when the broker could not be asked.
	Defaults *Defaults
	Admin    Admin
	// Search for the best number of schedulers.
	Search tuning.SearchStep
	// Limits is what became of spec.limits; nil when the broker could not be asked.
	Limits *Limits
	// Definitions is what became of spec.definitionsFrom; nil when the broker could not be asked.
	Definitions *Definitions
	// Backups of definitions that there are, oldest first, and what came of one in this pass; nil when it was not time for one.
	Backups []*corev1.Secret
	Backup  *Backup
}

// Defaults is what a pass did about spec.defaults.
type Defaults struct {
	// Problem in the way; nil if none.
	Problem *Problem
	// Written is how many writes this pass sent: the next one sees what became of them.
	Written  int
	Waits    string
	Warnings []string
}

// Broker is what the management API said.
type Broker struct {
	// Asked is false when there was nobody to ask yet.
	Asked    bool
	Err      error
	Overview broker.Overview
	Nodes    []broker.Node
}

// ForCluster is the status that follows from what a pass saw.
func ForCluster(in Cluster, now time.Time) v1alpha1.WorkloadClusterStatus {
	before := in.Object.Status
	out := v1alpha1.WorkloadClusterStatus{
		ObservedGeneration: in.Object.Generation,
		Conditions:         slices.Clone(before.Conditions),
		ReadyNodes:         fmt.Sprintf("%d/%d", readyPods(in.Pods), in.Object.Spec.Nodes()),
		Version:            before.Version,
		Image:              image(in),
		Schedulers:         onlineSchedulers(in.Runtime, in.Search.Search != nil),
		Memory:             memory(in, before.Memory),
		Binding:            &corev1.LocalObjectReference{Name: desired.AdminSecretName(in.Object.Name)},
		OwnsData:           in.OwnsData,
		Tuning:             tunedValues(in.Checks),
		SchedulerSearch:    in.Search.Search,
		Changes:            in.Search.Changes,
		Nodes:              nodes(in),
		PendingUpdate:      in.Update.Pending,
		Scaling:            scaling(in, now),
		Stopped:            stopped(in),
		Storage:            storage(in.Claims),
		Configuration:      configuration(in, now),
		TLS:                tlsStatus(in, now),
		Limits:             ownedLimits(in),
		Definitions:        definitionsStatus(in, now),
		DefinitionsBackup:  backupStatus(in, now),
		Upgrade:            ahead(in),

		DeprecatedFeaturesUsed: deprecated(in),
	}
	if v := in.Broker.Overview.RabbitMQVersion; v != "" {
		out.Version = v
	}
	s := setter{conditions: &out.Conditions, generation: in.Object.Generation, now: now}
	s.set(v1alpha1.ConditionReconciled, reconciled(in, out.Configuration))
	s.set(v1alpha1.ConditionSchedulable, schedulable(in))
	s.set(v1alpha1.ConditionNodesReady, nodesReady(in))
	s.set(v1alpha1.ConditionBrokerReachable, brokerReachable(in, out.Nodes))
	s.set(v1alpha1.ConditionAlarmsClear, alarmsClear(in))
	s.set(v1alpha1.ConditionTuned, tuned(in))
	s.set(v1alpha1.ConditionVolumesReady, volumesReady(in))
	s.set(v1alpha1.ConditionUpdatePending, updatePending(in))
	s.set(v1alpha1.ConditionFeatureFlagsEnabled, featureFlags(in))
	for _, one := range []struct {
		asked     bool
		condition string
		of        func(Cluster) verdict
	}{
		{in.Object.Spec.Defaults != nil, v1alpha1.ConditionDefaultsInForce, defaultsInForce},
		{in.Object.Spec.Admin != nil, v1alpha1.ConditionCredentialsInForce, credentialsInForce},
		{in.Object.Spec.Limits != nil || len(out.Limits) > 0, v1alpha1.ConditionLimitsInForce, limitsInForce},
	} {
		if one.asked {
			s.set(one.condition, one.of(in))
		} else {
			s.drop(one.condition)
		}
	}
	setTLS(s, in, out.TLS, now)
	s.backup(in)
	s.connections(in)
	counts := s.definitions(in)
	s.summarize(ready(in, out), append([]string{
		v1alpha1.ConditionReconciled, v1alpha1.ConditionSchedulable, v1alpha1.ConditionNodesReady,
		v1alpha1.ConditionBrokerReachable, v1alpha1.ConditionAlarmsClear, v1alpha1.ConditionTuned, v1alpha1.ConditionVolumesReady,
		v1alpha1.ConditionTLSReady, v1alpha1.ConditionDefaultsInForce, v1alpha1.ConditionCredentialsInForce, v1alpha1.ConditionLimitsInForce,
	}, counts...)...)
	return out
}

func ready(in Cluster, out v1alpha1.WorkloadClusterStatus) verdict {
	says := fmt.Sprintf("%d nodes of RabbitMQ %s run as tuned", in.Object.Spec.Nodes(), out.Version)
	if out.Scaling != nil && in.Spreading.Verb != "" {
		return yes(v1alpha1.ReasonSpreadingQueues, says+"; "+out.Scaling.Message)
	}
	return yes(v1alpha1.ReasonReady, says)
}

func defaultsInForce(in Cluster) verdict {
	d := in.Defaults
	switch {
	case d == nil:
		return notAsked(in, v1alpha1.ReasonUnknown, "the broker was not asked or did not answer")
	case d.Problem != nil:
		return no(d.Problem.Reason, d.Problem.Message)
	case d.Written > 0:
		return no(v1alpha1.ReasonNotInForce, "just written: the next look at the broker shows what became of it")
	case d.Waits != "":
		return unknown(v1alpha1.ReasonWaitingForNode, d.Waits)
	case len(d.Warnings) > 0:
		return yes(v1alpha1.ReasonAsExpected, strings.Join(d.Warnings, "; "))
	}
	return yes(v1alpha1.ReasonAsExpected, "the broker has what spec.defaults says")
}

// PolicyNamespacesWarning is for a cluster that uses the deprecated field.
const PolicyNamespacesWarning = "spec.policyNamespaces is deprecated, and also lets these namespaces move messages out of this cluster: " +
	"use spec.access.policyNamespaces and spec.access.migrationNamespaces"

func reconciled(in Cluster, c *v1alpha1.ConfigurationStatus) verdict {
	switch {
	case in.Problem != nil:
		return no(in.Problem.Reason, in.Problem.Message)
	case c != nil && c.TakenBack != nil:
		return takenBack(c.TakenBack)
	case in.Object.Spec.Paused:
		return yes(v1alpha1.ReasonPaused, "paused: changes of the spec wait until spec.paused is false")
	case len(in.Object.Spec.PolicyNamespaces) > 0:
		return yes(v1alpha1.ReasonAsExpected, "every object of the cluster is as the spec says; "+PolicyNamespacesWarning)
	}
	return yes(v1alpha1.ReasonAsExpected, "every object of the cluster is as the spec says")
}

func schedulable(in Cluster) verdict {
	pool := ""
	if p := in.Object.Spec.Scheduling.DedicatedNodes; p != nil && p.Mode == v1alpha1.PlacementRequired {
		pool = fmt.Sprintf("; scheduling.dedicatedNodes requires nodes with the label %s=%s", p.Label.Key, p.Label.Value)
	}
	if why := gate.WithoutPlace(in.Pods); why != "" {
		return no(v1alpha1.ReasonUnschedulable, why+pool)
	}
	return yes(v1alpha1.ReasonAsExpected, "every pod has a place")
}

func nodesReady(in Cluster) verdict {
	set, wanted, next := in.StatefulSet, in.Object.Spec.Nodes(), in.Rollout
	if in.Object.Spec.Stopped() {
		return nodesStopped(in)
	}
	if set == nil {
		return no(v1alpha1.ReasonNodesStarting, "the nodes are not created yet")
	}
	if why := foreignData(in.Pods); why != "" {
		return no(v1alpha1.ReasonForeignData, why)
	}
	ready := readyPods(in.Pods)
	why, leaving := nextPod(next), in.Scale.Verb != "" && in.Scale.Verb != gate.ScaleRest
	count := fmt.Sprintf("%d of %d nodes ready", ready, wanted)
	switch faulty, silent := cmp.Or(waitingContainers(in.Pods), lapsedContainers(in.Pods)), silentHosts(in.Pods); {
	case silent != "":
		return no(v1alpha1.ReasonNodeDown, count+"; "+silent+why)
	case ready < wanted && faulty != "":
		return no(v1alpha1.ReasonNodeNotReady, count+"; "+faulty+why)
	case in.Plugins.Missing != "":
		return no(v1alpha1.ReasonPluginMissing, count+"; "+in.Plugins.Missing+", since its image does not have it: use one that does, or take it out of the spec")
	case next.Rolling:
		return no(v1alpha1.ReasonRollingUpdate, fmt.Sprintf("%d of %d nodes have the latest revision, %d ready", next.Latest, wanted, ready)+why)
	case unseen(in) && !leaving:
		return no(v1alpha1.ReasonPending, count+"; Kubernetes has yet to see the changed StatefulSet")
	case slices.ContainsFunc(in.Pods, stopping) && !leaving:
		return no(v1alpha1.ReasonNodeStopping, count+why)
	case ready < wanted:
		return no(v1alpha1.ReasonNodesStarting, count+starting(in.Pods)+why)
	}
	return scaledIn(in, ready)
}

// starting names the pods that are behind the others. While all are, none is named: each pod that appears would be a write.
func starting(pods []corev1.Pod) string {
	var names []string
	for _, pod := range pods {
		if !podReady(pod) && !stopping(pod) {
			names = append(names, pod.Name)
		}
	}
	if len(names) == 0 || len(names) == len(pods) {
		return ""
	}
	return "; not yet " + gate.List(names)
}

// unseen tells whether Kubernetes has yet to see the latest StatefulSet. Only then is it known whether pods have to restart for it.
func unseen(in Cluster) bool {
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
			text := fmt.Sprintf("Kubernetes does not hear from node %s, where pod %s is", pod.Spec.NodeName, pod.Name)
			if !pod.DeletionTimestamp.IsZero() {
				text += "; the pod is replaced when the node is back or, if it never comes back, when its Node object is removed"
			}
			out = append(out, text)
		}
	}
	return strings.Join(out, "; ")
}

// waitingContainers says why the first pod with a container that cannot run does not run.
func waitingContainers(pods []corev1.Pod) string {
	for _, pod := range pods {
		for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			w := c.State.Waiting
			if w == nil || w.Reason == "PodInitializing" || w.Reason == "ContainerCreating" {
				continue
			}
			return strings.TrimSuffix(fmt.Sprintf("pod %s: %s: %s", pod.Name, w.Reason, w.Message), ": ")
		}
	}
	return ""
}

// lapsedContainers names the pods with a container that runs, has been ready, and is so no more: its node stands still, has paused in a minority, or was stopped or
// drained by somebody. In a pod that only starts, readiness last changed before the container began.
func lapsedContainers(pods []corev1.Pod) string {
	var out []string
	for _, pod := range pods {
		i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })
		if i < 0 || stopping(pod) {
			continue
		}
		since := pod.Status.Conditions[i].LastTransitionTime
		for _, c := range pod.Status.ContainerStatuses {
			if runs := c.State.Running; runs != nil && !c.Ready && c.Started != nil && *c.Started && since.After(runs.StartedAt.Time) {
				out = append(out, fmt.Sprintf("pod %s: container %s runs, and has failed its readiness probe since %s", pod.Name, c.Name, since.UTC().Format(time.RFC3339)))
			}
		}
	}
	return strings.Join(out, "; ")
}

func brokerReachable(in Cluster, nodes []v1alpha1.NodeStatus) verdict {
	b, wanted := in.Broker, int(in.Object.Spec.Nodes())
	var apart []string
	for _, node := range nodes {
		if node.Apart != "" {
			apart = append(apart, node.Apart)
		}
	}
	switch {
	case !b.Asked:
		return notAsked(in, v1alpha1.ReasonWaitingForNode, "no node is ready to be asked yet")
	case broker.KindOf(b.Err) == broker.Unauthorized:
		mending := ""
		if in.Admin.Mending != "" {
			mending = "; " + in.Admin.Mending
		}
		return no(v1alpha1.ReasonAuthFailed, fmt.Sprintf("the broker refuses the credentials of Secret %s: %v",
			desired.AdminSecretName(in.Object.Name), b.Err)+mending)
	case b.Err != nil:
		return no(v1alpha1.ReasonUnreachable, b.Err.Error())
	case len(apart) > 0:
		return no(v1alpha1.ReasonSeparateCluster, strings.Join(apart, "; "))
	case len(b.Nodes) < wanted:
		return no(v1alpha1.ReasonNotClustered, fmt.Sprintf("%d of %d nodes have joined the cluster", len(b.Nodes), wanted))
	}
	var down []string
	for _, node := range b.Nodes {
		if !node.Running {
			down = append(down, node.Name)
		}
	}
	if len(down) > 0 {
		return no(v1alpha1.ReasonNodeDown, "the cluster does not see "+strings.Join(down, ", "))
	}
	if b.Overview.StatisticsOff {
		return yes(v1alpha1.ReasonStatsDisabled, fmt.Sprintf("%d nodes run in one cluster, and collect no statistics: what has to know of rates, consumers or connections waits, as "+
			"the migration of a queue and a new limit of a classic one", len(b.Nodes)))
	}
	return yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("%d nodes run in one cluster", len(b.Nodes)))
}

func alarmsClear(in Cluster) verdict {
	b := in.Broker
	if !b.Asked || b.Err != nil {
		return notAsked(in, v1alpha1.ReasonUnknown, "the broker was not asked or did not answer")
	}
	var alarms, silent []string
	for _, node := range b.Nodes {
		for _, alarm := range alarmsOf(node) {
			alarms = append(alarms, alarm+" of "+node.Name)
		}
		if node.MemoryAlarm == nil || node.DiskAlarm == nil {
			silent = append(silent, node.Name)
		}
	}
	switch {
	case len(alarms) > 0:
		return no(v1alpha1.ReasonAlarm, "publishers to every node are blocked by an alarm: "+strings.Join(alarms, ", "))
	case len(b.Nodes) == 0:
		return unknown(v1alpha1.ReasonUnknown, "the broker names no node")
	case len(silent) > 0:
		return unknown(v1alpha1.ReasonUnknown, "the broker does not say whether there is an alarm of "+strings.Join(silent, ", "))
	}
	return yes(v1alpha1.ReasonAsExpected, "no memory or disk alarm")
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

// untuned are the values that nodes have otherwise than chosen, and those that not every node reports.
func untuned(in Cluster) (wrong, silent []string) {
	for _, check := range in.Checks {
		switch {
		case check.InForce == metav1.ConditionFalse:
			if check.Name != tuning.Schedulers || in.Search.Search == nil { // else the nodes try another number, or get theirs without a restart
				wrong = append(wrong, check.Describe())
			}
		case check.InForce == metav1.ConditionUnknown && check.Verifiable:
			silent = append(silent, check.Name)
		}
	}
	return wrong, silent
}

func tuned(in Cluster) verdict {
	wrong, silent := untuned(in)
	switch {
	case len(wrong) > 0 && (in.Update.Pending != "" || (in.Object.Spec.Paused && in.OfAnotherBuild)):
		return yes(v1alpha1.ConditionUpdatePending, "the nodes have the values of before the update that waits: "+strings.Join(wrong, "; "))
	case len(wrong) > 0:
		return no(v1alpha1.ReasonNotInForce, strings.Join(wrong, "; "))
	case len(silent) > 0:
		return notAsked(in, v1alpha1.ReasonWaitingForNode, "not every node reports "+strings.Join(silent, ", "))
	case len(in.Tuning.Warnings) > 0 && (in.Tuning.CPULimit == nil || in.Tuning.MemoryLimit == nil):
		return yes(v1alpha1.ReasonNoLimit, strings.Join(in.Tuning.Warnings, "; "))
	case len(in.Tuning.Warnings) > 0:
		return yes(v1alpha1.ReasonAsExpected, strings.Join(in.Tuning.Warnings, "; "))
	}
	says := "every node has the values of status.tuning"
	if search := in.Search.Search; search != nil && search.Trying != nil {
		says += ", but for the schedulers in turns: Warren " + search.Message
	}
	return yes(v1alpha1.ReasonAsExpected, says)
}

// updatePending is True when something waits. It does not make a cluster unready: the nodes run as they did.
func updatePending(in Cluster) verdict {
	u := in.Update
	if u.Pending == "" {
		return no(v1alpha1.ReasonAsExpected, "no restart waits for approval")
	}
	message := fmt.Sprintf("this version of Warren makes the pods in another way, and they keep theirs until they may restart: kubectl annotate -n %s workloadcluster %s --overwrite %s=%s",
		in.Object.Namespace, in.Object.Name, v1alpha1.AnnotationApproveUpdate, u.Pending)
	if u.Window != "" {
		message += "; or by itself in the window " + u.Window
	}
	return yes(v1alpha1.ReasonWaitingForApproval, message)
}

func tunedValues(checks []tuning.Check) []v1alpha1.TunedValue {
	out := make([]v1alpha1.TunedValue, 0, len(checks))
	for _, c := range checks {
		out = append(out, v1alpha1.TunedValue{Name: c.Name, Value: c.Text, Reason: c.Reason, Observed: c.Observed, InForce: c.InForce})
	}
	return out
}

func nodes(in Cluster) []v1alpha1.NodeStatus {
	byName := map[string]broker.Node{}
	for _, node := range in.Broker.Nodes {
		byName[node.Name] = node
	}
	out := make([]v1alpha1.NodeStatus, 0, len(in.Pods))
	for _, pod := range in.Pods {
		s := v1alpha1.NodeStatus{Name: pod.Name, HostNode: pod.Spec.NodeName, Ready: podReady(pod)}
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
		s.Schedulers, s.SchedulersOnline = narrow(runtime.Schedulers), narrow(runtime.SchedulersOnline)
		out = append(out, s)
	}
	return out
}

// apart says what is known of a cluster that the node formed for itself. One that is kept out of service cannot be asked any more, so what was
// known stays until the cluster sees the node.
func apart(in Cluster, pod corev1.Pod, name string) string {
	for _, stray := range in.Strays {
		if stray.Node == name { // it may get a queue before it is reset, and is kept out of service then
			return stray.Says() + fmt.Sprintf(". To give up what it has: kubectl delete -n %s pvc/%s pod/%s; it then joins the others with an empty volume",
				pod.Namespace, desired.ClaimOfPod(pod.Name), pod.Name)
		}
	}
	if gate.Serves(in.Broker.Nodes, name) {
		return ""
	}
	for _, before := range in.Object.Status.Nodes {
		if before.Name == pod.Name {
			return before.Apart
		}
	}
	return ""
}

func narrow(n *int) *int32 {
	if n == nil {
		return nil
	}
	m := int32(*n)
	return &m
}

func readyPods(pods []corev1.Pod) int32 {
	n := int32(0)
	for _, pod := range pods {
		if podReady(pod) {
			n++
		}
	}
	return n
}

func podReady(pod corev1.Pod) bool {
	if !pod.DeletionTimestamp.IsZero() {
		return false
	}
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

func image(in Cluster) string {
	if in.StatefulSet == nil {
		return ""
	}
	return desired.ImageOf(in.StatefulSet.Spec.Template.Spec.Containers)
}

func onlineSchedulers(runtimes map[string]broker.Runtime, auto bool) string {
	var counts []int
	for _, r := range runtimes {
		if r.SchedulersOnline != nil {
			counts = append(counts, *r.SchedulersOnline)
		}
	}
	slices.Sort(counts)
	words := []string{}
	for _, n := range slices.Compact(counts) {
		words = append(words, strconv.Itoa(n))
	}
	if auto && len(words) > 0 {
		return strings.Join(words, ", ") + " (auto)"
	}
	return strings.Join(words, ", ")
}

// memoryStep is how many points the figure must move before it is written again: a status that changes with every
// reading would be written with every reading.
const memoryStep = 5

// memory is the use of the fullest node, of the container's limit or else of the alarm's.
func memory(in Cluster, before string) string {
	fullest := -1
	for _, node := range in.Broker.Nodes {
		limit := node.MemoryLimit
		if q := in.Tuning.MemoryLimit; q != nil {
			n := q.Value()
			limit = &n
		}
		if node.MemoryUsed != nil && limit != nil && *limit > 0 {
			fullest = max(fullest, int(100**node.MemoryUsed / *limit))
		}
	}
	if fullest < 0 {
		return ""
	}
	if was, err := strconv.Atoi(strings.TrimSuffix(before, "%")); err == nil && max(was-fullest, fullest-was) < memoryStep {
		return before
	}
	return fmt.Sprintf("%d%%", fullest)
}
