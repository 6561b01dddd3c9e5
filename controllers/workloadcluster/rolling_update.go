package workloadcluster

import (
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/adoption"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=list;watch;delete
// +kubebuilder:rbac:groups="",resources=pods/eviction,verbs=create
// +kubebuilder:rbac:groups="",resources=events,verbs=list
// +kubebuilder:rbac:groups="",resources=pods/log,verbs=get
// +kubebuilder:rbac:groups="",resources=nodes,verbs=list
// +kubebuilder:rbac:groups="",resources=persistentvolumes,verbs=get

// rollingUpdate decides what may happen next to the pods, and does it.
func (r *Reconciler) rollingUpdate(ctx context.Context, s *state) error {
	view := throughUpdated(ctx, r.Reader, *ThroughUnready(ctx, r.Reader, *s))
	facts := Rollout(view, s.Outdated, r.Now())
	facts.Changed = len(s.changed) > 0
	facts.Held, facts.HeldBy, facts.RolledBack = s.holds.Pods, s.holds.Cause, s.Configuration.TakenBack
	if len(facts.Pods) < facts.Wanted && facts.Settled && !facts.Changed { // before that nobody tried to make them
		refused, err := observePodRefusal(ctx, r.Reader, s)
		if err != nil {
			return err
		}
		facts.NotCreated = refused
	}
	next := gate.Next(facts)
	if next.Verb == gate.AskQueues {
		queues, err := Queues(ctx, r.Reader, view, false)
		if err != nil {
			facts.QueuesSilent = err.Error()
		}
		facts.Queues, facts.QueuesRead = queues, err == nil
		next = gate.Next(facts)
	}
	next, err := r.awaitMounts(ctx, s, next)
	if err != nil {
		s.Rollout = next
		return err
	}
	s.Rollout, err = r.carryOut(ctx, s, next)
	return err
}

func (r *Reconciler) carryOut(ctx context.Context, s *state, next gate.Decision) (gate.Decision, error) {
	ctx = writelog.WithReason(ctx, next.Why)
	c := s.Object
	i := slices.IndexFunc(s.Pods, func(p corev1.Pod) bool { return p.Name == next.Pod })
	if i < 0 || next.Verb != gate.Evict && next.Verb != gate.Replace {
		return next, nil
	}
	pod := &s.Pods[i]
	if next.Serves && !c.Spec.Scheduling.NodesOnDemand {
		homeless, err := Homeless(ctx, r.Reader, s, pod)
		if homeless {
			next.Verb, next.Why = gate.Wait, "it would be unschedulable, so it keeps running: no Kubernetes node matches spec.scheduling and can "+
				"attach its volume. If an autoscaler adds such nodes for pending pods, set scheduling.nodesOnDemand"
		}
		if homeless || err != nil {
			return next, err
		}
	}
	if next.SkipHook {
		if edits, skipped := adoption.SkipHook(pod, r.Now()); !skipped {
			next.Verb = gate.Wait
			next.Why = "turning off the preStop hook of the previous operator, which would wait for a quorum that cannot exist"
			return next, r.Writer.Edits(writelog.WithReason(ctx, next.Why), edits)
		}
	}
	return r.restartPod(ctx, s, pod, next)
}

func (r *Reconciler) restartPod(ctx context.Context, s *state, pod *corev1.Pod, next gate.Decision) (gate.Decision, error) {
	c := s.Object
	var grace *int64
	if adoption.PreviousPod(c, *pod) {
		grace = adoption.GracePeriod(pod, s.StatefulSet.Spec.Template.Spec)
	}
	if next.Verb == gate.Replace {
		if err := r.Writer.Replace(ctx, pod, grace); err != nil {
			return next, err
		}
		r.Events.Eventf(c, pod, corev1.EventTypeNormal, "PodReplaced", "Replace", "%s", reconciler.Note("replaced pod "+pod.Name+": "+next.Why))
		return next, nil
	}
	refused, err := r.Writer.Evict(ctx, pod, grace)
	switch {
	case err != nil:
		return next, err
	case refused != "":
		next.Verb, next.Why = gate.Wait, "its eviction is blocked: "+refused
		return next, nil
	}
	r.Events.Eventf(c, pod, corev1.EventTypeNormal, "PodEvicted", "Evict", "%s", reconciler.Note("evicted pod "+pod.Name+" to restart it with the "+
		"latest pod template: "+next.Why))
	return next, nil
}

// Rollout is what package gate decides by, as far as it costs nothing more to know. outdated says that this pass changed
// the StatefulSet that was seen.
func Rollout(s *state, outdated bool, now time.Time) gate.Facts {
	c := s.Object
	out := gate.Facts{Wanted: int(c.Spec.Nodes()), Nodes: s.Broker.Nodes, BrokerSilent: silent(s.Broker)}
	out.Namespace, out.LockedOut = c.Namespace, s.Admin.ResetInVain
	out.Refilling = gate.Refilling(s.Volumes)
	for _, node := range c.Status.Nodes {
		if node.Apart != "" {
			out.Apart = append(out.Apart, desired.NodeName(c.Namespace, c.Name, node.Name))
		}
	}
	set := s.StatefulSet
	if set == nil {
		return out
	}
	out.Mirrors = mayHaveMirrors(set)
	out.Wanted = min(out.Wanted, HaveNodes(s))
	out.Settled = !outdated && set.Status.ObservedGeneration >= set.Generation && set.Status.UpdateRevision != ""
	for i := range s.Pods {
		node := desired.NodeName(c.Namespace, c.Name, s.Pods[i].Name)
		pod := gate.PodOf(&s.Pods[i], node, set.Status.UpdateRevision, now)
		pod.Latest, pod.Previous = desired.UpToDate(set, &s.Pods[i]), adoption.PreviousPod(c, s.Pods[i])
		out.Pods = append(out.Pods, pod)
	}
	return out
}

// mayHaveMirrors needs no answer of the broker: a StatefulSet gets a release series without mirrored queues only when there are none.
func mayHaveMirrors(set *appsv1.StatefulSet) bool {
	version, err := broker.ParseVersion(set.Annotations[v1alpha1.AnnotationLine])
	if err != nil {
		return true
	}
	capabilities, err := broker.CapabilitiesOf(version)
	return err != nil || capabilities.MirroredQueues
}

// throughUpdated asks an updated node directly when the client Service gives an error during a rolling update, because the update may be
// what restores access. It returns a copy of the state, with that node's answer if there is one.
func throughUpdated(ctx context.Context, r observe.Reader, s state) *state {
	if s.Broker.Err == nil || s.StatefulSet == nil {
		return &s
	}
	updated := slices.IndexFunc(s.Pods, func(p corev1.Pod) bool { return desired.UpToDate(s.StatefulSet, &p) && gate.Ready(&p) })
	if updated < 0 || !slices.ContainsFunc(s.Pods, func(p corev1.Pod) bool { return !desired.UpToDate(s.StatefulSet, &p) }) {
		return &s
	}
	target, err := nodeTarget(&s, s.Pods[updated].Name)
	if err != nil {
		return &s
	}
	defer r.Connector.Forget(target.Key)
	if answer := brokerAt(ctx, r, target); answer.Err == nil {
		s.through, s.Broker = s.Pods[updated].Name, answer
	}
	return &s
}

// ThroughUnready asks a node directly when no pod is ready, so that the client Service leads nowhere, and a pod has an outdated template.
// It returns a copy of the state, with that answer in it.
func ThroughUnready(ctx context.Context, r observe.Reader, s state) *state {
	if s.Broker.Asked || s.StatefulSet == nil {
		return &s
	}
	i := slices.IndexFunc(s.Pods, func(p corev1.Pod) bool {
		return !desired.UpToDate(s.StatefulSet, &p) && p.DeletionTimestamp.IsZero() && gate.Started(&p)
	})
	if i < 0 {
		return &s
	}
	target, err := nodeTarget(&s, s.Pods[i].Name)
	if err != nil {
		return &s
	}
	defer r.Connector.Forget(target.Key)
	s.through = s.Pods[i].Name
	s.Broker = brokerAt(ctx, r, target)
	return &s
}

// Queues are all queues of the cluster. Their messages are counted and measured when asked for, and counted where mirrors may be out of step.
func Queues(ctx context.Context, r observe.Reader, s *state, counted bool) ([]broker.Queue, error) {
	target, err := observe.Target(s.Object, s.Identity.Admin)
	if s.through != "" {
		target, err = nodeTarget(s, s.through)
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
	if version, err := broker.ParseVersion(s.Broker.Overview.RabbitMQVersion); err == nil {
		if capabilities, err := broker.CapabilitiesOf(version); err == nil && capabilities.MirroredQueues {
			options = nil
		}
	}
	parts := broker.InventoryParts{Queues: true, Counts: options == nil || counted, Statistics: counted}
	if counted {
		options = []broker.ListOption{broker.WithStatistics}
	}
	var out []broker.Queue
	inventory := observe.InventoryOf(ctx, api, len(vhosts), parts)
	for _, vhost := range vhosts {
		queues, err := definedQueues(ctx, vhostReader{api, vhost, inventory[vhost]}, s.Broker.Overview.RabbitMQVersion, options)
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
