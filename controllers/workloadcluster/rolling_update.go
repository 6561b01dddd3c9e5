package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=list;watch;delete
// +kubebuilder:rbac:groups="",resources=pods/eviction,verbs=create
// +kubebuilder:rbac:groups="",resources=events,verbs=list
// +kubebuilder:rbac:groups="",resources=pods/log,verbs=get
// +kubebuilder:rbac:groups="",resources=nodes,verbs=list
// +kubebuilder:rbac:groups="",resources=persistentvolumes,verbs=get

// roll decides what may happen next to the pods, and does it unless held. outdated says that this pass changed what it saw; with a
// configuration that was taken back no pod goes but one that cannot run.
func (r *Reconciler) roll(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, answered Broker, outdated, held, takenBack bool) (gate.Decision, error) {
	seen, answered = ThroughUnready(ctx, r.Reader, c, seen, answered)
	facts := Rollout(c, seen, answered, outdated, r.Now())
	if len(facts.Pods) < facts.Wanted && facts.Settled { // before that nobody tried to make them
		refused, err := NotCreated(ctx, r.Reader, seen.StatefulSet)
		if err != nil {
			return gate.Decision{}, err
		}
		facts.NotCreated = refused
	}
	next := gate.Next(facts)
	if next.Verb == gate.AskQueues {
		queues, err := Queues(ctx, r.Reader, c, seen, answered, false)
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

func (r *Reconciler) carryOut(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, next gate.Decision) (gate.Decision, error) {
	i := slices.IndexFunc(seen.Pods, func(p corev1.Pod) bool { return p.Name == next.Pod })
	if i < 0 || next.Verb != gate.Evict && next.Verb != gate.Replace {
		return next, nil
	}
	pod := &seen.Pods[i]
	if next.Serves && !c.Spec.Scheduling.NodesOnDemand {
		homeless, err := Homeless(ctx, r.Reader, seen, pod)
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

// Rollout is what package gate decides by, as far as it costs nothing more to know. outdated says that this pass changed
// the StatefulSet that was seen.
func Rollout(c *v1alpha1.WorkloadCluster, seen resources, b Broker, outdated bool, now time.Time) gate.Facts {
	out := gate.Facts{Wanted: int(c.Spec.Nodes()), Nodes: b.Nodes, BrokerSilent: silent(b)}
	for _, node := range c.Status.Nodes {
		if node.Apart != "" {
			out.Apart = append(out.Apart, desired.NodeName(c.Namespace, c.Name, node.Name))
		}
	}
	set := seen.StatefulSet
	if set == nil {
		return out
	}
	out.Wanted = min(out.Wanted, HaveNodes(c, seen))
	out.Settled = !outdated && set.Status.ObservedGeneration >= set.Generation && set.Status.UpdateRevision != ""
	for i := range seen.Pods {
		node := desired.NodeName(c.Namespace, c.Name, seen.Pods[i].Name)
		out.Pods = append(out.Pods, gate.PodOf(&seen.Pods[i], node, set.Status.UpdateRevision, now))
	}
	return out
}

// ThroughUnready asks a node directly when no pod is ready, so that the client Service leads nowhere, and a pod has an outdated template.
// Otherwise it returns its arguments.
func ThroughUnready(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, seen resources, b Broker) (resources, Broker) {
	if b.Asked || seen.StatefulSet == nil {
		return seen, b
	}
	i := slices.IndexFunc(seen.Pods, func(p corev1.Pod) bool {
		outdated := p.Labels[appsv1.ControllerRevisionHashLabelKey] != seen.StatefulSet.Status.UpdateRevision
		return outdated && p.DeletionTimestamp.IsZero() && gate.Started(&p)
	})
	if i < 0 {
		return seen, b
	}
	target, err := nodeTarget(c, seen, seen.Pods[i].Name)
	if err != nil {
		return seen, b
	}
	defer r.Connector.Forget(target.Key)
	seen.through = seen.Pods[i].Name
	return seen, brokerAt(ctx, r, target)
}

// Queues are all queues of the cluster. Their messages are counted when asked for, and where mirrors may be out of step.
func Queues(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, seen resources, b Broker, counted bool) ([]broker.Queue, error) {
	target, err := observe.Target(c, seen.Identity.Admin)
	if seen.through != "" {
		target, err = nodeTarget(c, seen, seen.through)
		defer r.Connector.Forget(target.Key)
	}
	if err != nil {
		return nil, err
	}
	api, err := r.Connector.Connect(target)
	if err != nil {
		return nil, err
	}
	vhosts, err := api.VHosts(ctx)
	if err != nil {
		return nil, err
	}
	options := []broker.ListOption{broker.WithoutCounts}
	if counted {
		options = nil
	}
	if version, err := broker.ParseVersion(b.Overview.RabbitMQVersion); err == nil {
		if capabilities, err := broker.CapabilitiesOf(version); err == nil && capabilities.MirroredQueues {
			options = nil
		}
	}
	var out []broker.Queue
	for _, vhost := range vhosts {
		queues, err := api.Queues(ctx, vhost, options...)
		if broker.IsNotFound(err) { // it went meanwhile
			continue
		}
		if err != nil {
			return nil, err
		}
		out = append(out, queues...)
	}
	return out, nil
}

// NotCreated is why the API server refuses the pods of a StatefulSet, in the words of its controller; "" if it did not say so.
func NotCreated(ctx context.Context, r observe.Reader, set *appsv1.StatefulSet) (string, error) {
	if set == nil {
		return "", nil
	}
	var events corev1.EventList
	err := r.Direct.List(ctx, &events, client.InNamespace(set.Namespace), client.MatchingFields{
		"involvedObject.uid": string(set.UID), "reason": "FailedCreate",
	})
	if err != nil {
		return "", fmt.Errorf("list events of StatefulSet %s: %w", set.Name, err)
	}
	var newest *corev1.Event
	for i := range events.Items {
		if e := &events.Items[i]; newest == nil || saidAt(newest).Before(saidAt(e)) {
			newest = e
		}
	}
	if newest == nil {
		return "", nil
	}
	return newest.Message, nil
}

func saidAt(e *corev1.Event) time.Time {
	for _, t := range []time.Time{e.LastTimestamp.Time, e.EventTime.Time} {
		if !t.IsZero() {
			return t
		}
	}
	return e.CreationTimestamp.Time
}
