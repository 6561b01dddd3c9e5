package workloadcluster

import (
	"context"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/policy"
)

// changes records what has changed on the running nodes, and measures its effect. It needs no read of the broker beyond the nodes'
// metrics. Reused metrics are no sample.
func (r *Reconciler) changes(ctx context.Context, s *state) error {
	c, now := s.Object, r.Now()
	sight := tuning.Sight{InFlux: inFlux(s)}
	if benchmarked, err := Measured(ctx, r.Reader, c); err == nil && allResponded(s) && !s.runtimeReused {
		replication := r.replication(ctx, c)
		sight.Values, sight.Nodes, sight.Disturbance = runningValues(s), s.Runtime, disturbance(s, benchmarked, replication.Busy)
		sight.Values.ReplicationPolicy = replication.Text
	}
	h := r.histories.of(c)
	h.load = h.load.With(sight, now)
	s.Changes = tuning.NextChanges(tuning.ChangeLog{Baseline: c.Status.ChangeBaseline, Changes: s.Search.Changes}, h.load, sight, now)
	return nil
}

// replication is unknown if the QueuePolicies cannot be listed.
func (r *Reconciler) replication(ctx context.Context, c *v1alpha1.WorkloadCluster) policy.ReplicationSummary {
	if !r.Reader.Kinds.Has("QueuePolicy") {
		return policy.ReplicationSummary{}
	}
	policies, err := r.Reader.PoliciesOf(ctx, c)
	if err != nil {
		return policy.ReplicationSummary{}
	}
	return policy.SummariseReplication(policies, string(c.UID))
}

func allResponded(s *state) bool {
	return s.Broker.Asked && s.Broker.Err == nil && len(s.Pods) == HaveNodes(s) && len(s.Runtime) == len(s.Pods)
}

func inFlux(s *state) bool {
	resting := []gate.ScaleVerb{"", gate.ScaleRest, gate.ScaleRefuse, gate.ScaleClean}
	scalesIn := !slices.Contains(resting, s.Scale.Verb) && s.Object.Spec.ScaleIn.Mode != v1alpha1.ScaleInDryRun
	unready := slices.ContainsFunc(s.Pods, func(pod corev1.Pod) bool { return !gate.HasReadyCondition(pod) || pod.DeletionTimestamp != nil })
	revisions := common(s.Pods, func(pod corev1.Pod) string { return "revision " + pod.Labels["controller-revision-hash"] })
	return scalesIn || unready || len(s.Pods) != HaveNodes(s) || revisions == ""
}

func disturbance(s *state, benchmarked, replicating bool) string {
	alarm := false
	for _, node := range s.Runtime {
		alarm = alarm || node.MemoryAlarm != nil && *node.MemoryAlarm || node.DiskAlarm != nil && *node.DiskAlarm
	}
	search := s.Search.Search
	switch {
	case alarm:
		return "an alarm blocked publishers"
	case benchmarked:
		return "a Benchmark was running"
	case replicating:
		return "a QueuePolicy was rolling out, or replicas were synchronising"
	case search != nil && search.Trying != nil:
		return "scheduler counts were being compared"
	case s.Acts():
		return "a Job was changing the cluster, such as by rebalancing queues"
	}
	return ""
}

// runningValues come from the pods and the nodes, not from the spec: a change that is blocked, paused or rolled back is none.
func runningValues(s *state) v1alpha1.TrackedValues {
	out := v1alpha1.TrackedValues{
		CPULimit:    common(s.Pods, func(pod corev1.Pod) string { return limitOf(pod, corev1.ResourceCPU) }),
		MemoryLimit: common(s.Pods, func(pod corev1.Pod) string { return limitOf(pod, corev1.ResourceMemory) }),
		Replicas:    strconv.Itoa(len(s.Pods)),
		Version:     s.Broker.Overview.RabbitMQVersion,
		Schedulers: common(s.Pods, func(pod corev1.Pod) string {
			if online := s.Runtime[pod.Name].SchedulersOnline; online != nil {
				return strconv.Itoa(*online)
			}
			return ""
		}),
	}
	if s.Search.Search != nil { // the search records its own steps
		out.Schedulers = string(v1alpha1.SchedulersAuto)
	}
	return out
}

// common is the value that all pods have; "" if they differ, or if there are none.
func common(pods []corev1.Pod, of func(corev1.Pod) string) string {
	if len(pods) == 0 || slices.ContainsFunc(pods[1:], func(pod corev1.Pod) bool { return of(pod) != of(pods[0]) }) {
		return ""
	}
	return of(pods[0])
}

func limitOf(pod corev1.Pod, name corev1.ResourceName) string {
	for _, container := range pod.Spec.Containers {
		if limit, set := container.Resources.Limits[name]; set && container.Name == desired.ContainerName {
			return limit.String()
		}
	}
	return "none"
}
