package controllers

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=list;watch;delete
// +kubebuilder:rbac:groups="",resources=pods/eviction,verbs=create
// +kubebuilder:rbac:groups="",resources=events,verbs=list
// +kubebuilder:rbac:groups="",resources=pods/log,verbs=get
// +kubebuilder:rbac:groups="",resources=nodes,verbs=list
// +kubebuilder:rbac:groups="",resources=persistentvolumes,verbs=get

// roll decides what may happen next to the pods, and does it unless held. outdated says that this pass changed what it saw; with a
// configuration that was taken back no pod goes but one that cannot run.
func (r *WorkloadClusterReconciler) roll(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, outdated, held, takenBack bool) (gate.Decision, error) {
	seen, answered = r.Reader.ThroughUnready(ctx, c, seen, answered)
	facts := observe.Rollout(c, seen, answered, outdated, r.Now())
	if len(facts.Pods) < facts.Wanted && facts.Settled { // before that nobody tried to make them
		refused, err := r.Reader.NotCreated(ctx, seen.StatefulSet)
		if err != nil {
			return gate.Decision{}, err
		}
		facts.NotCreated = refused
	}
	next := gate.Next(facts)
	if next.Verb == gate.AskQueues {
		queues, err := r.Reader.Queues(ctx, c, seen, answered, false)
		if err != nil {
			facts.QueuesSilent = err.Error()
		}
		facts.Queues, facts.QueuesRead = queues, err == nil
		next = gate.Next(facts)
	}
	if held && (next.Verb == gate.Evict || next.Verb == gate.Replace) {
		next.Verb, next.Why = gate.Wait, "nothing is changed now"
	}
	if takenBack && next.Verb == gate.Evict {
		next.Verb, next.Why = gate.Wait, "it keeps what it has until the configuration, which was taken back, is corrected"
	}
	return r.carryOut(ctx, c, seen, next)
}

func (r *WorkloadClusterReconciler) carryOut(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, next gate.Decision) (gate.Decision, error) {
	i := slices.IndexFunc(seen.Pods, func(p corev1.Pod) bool { return p.Name == next.Pod })
	if i < 0 || next.Verb != gate.Evict && next.Verb != gate.Replace {
		return next, nil
	}
	pod := &seen.Pods[i]
	if next.Serves && !c.Spec.Scheduling.NodesOnDemand {
		homeless, err := r.Reader.Homeless(ctx, seen, pod)
		if homeless {
			next.Verb, next.Why = gate.Wait, "no host of this Kubernetes is one that spec.scheduling asks for now, and has its volume: it would find no place, and keeps the one that it has"+
				". If an autoscaler adds such nodes for pending pods, set scheduling.nodesOnDemand"
		}
		if homeless || err != nil {
			return next, err
		}
	}
	if next.Verb == gate.Replace {
		if err := r.Writer.Replace(ctx, pod); err != nil {
			return next, err
		}
		r.Events.Eventf(c, pod, corev1.EventTypeNormal, "PodReplaced", "Replace", "%s", reconciler.Note("replaced pod "+pod.Name+": "+next.Why))
		return next, nil
	}
	refused, err := r.Writer.Evict(ctx, pod)
	switch {
	case err != nil:
		return next, err
	case refused != "":
		next.Verb, next.Why = gate.Wait, "it may not be evicted now: "+refused
		return next, nil
	}
	r.Events.Eventf(c, pod, corev1.EventTypeNormal, "PodEvicted", "Evict", "%s", reconciler.Note("pod "+pod.Name+" restarts with the latest template: "+next.Why))
	return next, nil
}
