package workloadcluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
)

// nodesNow is how many nodes the StatefulSet is to have: as many as it has while some are to leave, which package gate decides,
// and no more than it has while volumes of nodes that left are in the way.
func nodesNow(c *v1alpha1.WorkloadCluster, seen resources, answered Broker, stop gate.StopDecision) (*int32, *status.Problem) {
	if stop.Verb != gate.StopNone {
		n := int32(stop.Set)
		return &n, nil
	}
	have, want := HaveNodes(c, seen), int(c.Spec.Nodes())
	if have == 0 || have == want {
		return nil, nil
	}
	n := int32(have)
	if have > want {
		return &n, nil
	}
	if slices.ContainsFunc(seen.Jobs, func(job batchv1.Job) bool { ended, _ := desired.JobEnd(&job); return ended.IsZero() }) {
		return &n, nil // a node that is being forgotten must not come back meanwhile
	}
	if before := c.Status.Scaling; before == nil || before.From > before.To || int(before.To) != want {
		return &n, nil // recorded first: nodes that join are to get their share of the queues, whatever happens to Warren meanwhile
	}
	if problem := volumesInTheWay(c, seen, answered, have); problem != nil {
		return &n, problem
	}
	return nil, nil
}

// volumesInTheWay names the claims that nodes which are to join would start on, and must not. While the broker is silent it stays at what was said of this spec: it may
// also be silent for want of these very nodes, when somebody has scaled the StatefulSet down.
func volumesInTheWay(c *v1alpha1.WorkloadCluster, seen resources, answered Broker, have int) *status.Problem {
	said := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReconciled)
	if (!answered.Asked || answered.Err != nil) && said != nil && said.Reason == v1alpha1.ReasonVolumeInTheWay && said.ObservedGeneration == c.Generation {
		return &status.Problem{Reason: said.Reason, Message: said.Message}
	}
	left := LeftVolumes(c, seen, answered, have, int(c.Spec.Nodes()))
	if len(left) == 0 {
		return nil
	}
	var names []string
	for _, claim := range left {
		names = append(names, claim.Name)
	}
	return &status.Problem{Reason: v1alpha1.ReasonVolumeInTheWay, Message: fmt.Sprintf(
		"nodes that have left cannot come back with what their volumes hold, since the cluster has forgotten them: delete the volume claims %s when nobody needs what is on them",
		gate.List(names))}
}

// holdsNodes tells whether a problem keeps their number as it is. An upgrade waits until all nodes run, so those that have begun to leave go on.
func holdsNodes(c *v1alpha1.WorkloadCluster, problem *status.Problem) bool {
	return problem != nil && (problem.Reason != v1alpha1.ReasonUpgradeWaits || desired.ShrinksTo(c) == 0)
}

// scale takes the next step towards fewer nodes, unless held.
func (r *Reconciler) scale(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, answered Broker, rollout gate.Decision, held bool) (gate.ScaleDecision, error) {
	facts := ScaleIn(c, seen, answered, Rollout(c, seen, answered, false, r.Now()), rollout)
	next := gate.NextScaleIn(facts)
	if next.Verb == gate.ScaleAsk {
		queues, err := Queues(ctx, r.Reader, c, seen, answered, true)
		if err != nil {
			facts.QueuesSilent = err.Error()
		}
		facts.Queues, facts.QueuesRead = queues, err == nil
		next = gate.NextScaleIn(facts)
	}
	if held {
		if !slices.Contains([]gate.ScaleVerb{gate.ScaleRest, gate.ScaleRefuse, gate.ScaleClean}, next.Verb) {
			next.Verb, next.Why = gate.ScaleWait, "nothing is changed now"
		}
		return next, nil
	}
	return r.takeStep(ctx, c, seen, answered, next)
}

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=delete
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=get;list;watch;create;patch;delete

func (r *Reconciler) takeStep(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, answered Broker, next gate.ScaleDecision) (gate.ScaleDecision, error) {
	var err error
	waits := ""
	if next.Verb == gate.ScaleJudged && c.Spec.ScaleIn.Mode != v1alpha1.ScaleInDryRun { // once, before the first queue or node goes
		if err := r.saveBefore(ctx, c); err != nil {
			next.Verb, next.Why = gate.ScaleWait, err.Error()
			return next, nil
		}
	}
	switch next.Verb {
	case gate.ScaleClean:
		if err = r.removeVolumes(ctx, c, seen, next.Volumes); err == nil {
			next.Verb = gate.ScaleRest // nothing more is to be done for nodes that have left
		}
	case gate.ScaleMove:
		waits, err = r.move(ctx, c, seen, answered, next)
	case gate.ScaleForget:
		waits, err = r.act(ctx, c, seen, desired.Forget(next.Through, next.Node))
	case gate.ScaleLeave:
		waits, err = r.act(ctx, c, seen, desired.Leave(next.Through, next.Node))
	case gate.ScaleDrop:
		waits, err = r.drop(ctx, c, seen, next.Drops)
	case gate.ScaleReturn:
		return r.bringBack(ctx, c, seen, next)
	case gate.ScaleStop:
		err = r.Writer.Edits(ctx, desired.SetNodes(c, seen.StatefulSet, next.Index))
		if err == nil {
			r.Events.Eventf(c, nil, corev1.EventTypeNormal, "NodeLeaves", "ScaleIn", "%s", reconciler.Note("node "+next.Node+" stops for ever: "+next.Why))
		}
	}
	if waits != "" {
		next.Why += "; " + waits
	}
	return next, err
}

// bringBack starts a node again that has stopped. Until that is done, what was said of it stays in the status.
func (r *Reconciler) bringBack(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, next gate.ScaleDecision) (gate.ScaleDecision, error) {
	acts, err := Acts(ctx, r.Reader, c)
	if err != nil || acts {
		return next.Waits("a Job may be having it forgotten"), err
	}
	if err := r.Writer.Edits(ctx, desired.SetNodes(c, seen.StatefulSet, next.Index+1)); err != nil {
		return next.Waits("the StatefulSet cannot be changed now"), err
	}
	r.Events.Eventf(c, nil, corev1.EventTypeWarning, "NodeReturns", "ScaleIn", "%s", reconciler.Note("node "+next.Node+" is started again: "+next.Why))
	return next, nil
}

// move members as the broker can: over its API, or by its command line.
func (r *Reconciler) move(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, answered Broker, next gate.ScaleDecision) (waits string, err error) {
	var replicas []desired.Replica
	for _, m := range next.Moves {
		replicas = append(replicas, desired.Replica{VHost: m.VHost, Queue: m.Queue, Node: m.Node, Add: m.Add})
	}
	if next.Streams {
		return r.act(ctx, c, seen, desired.MoveReplicas(next.Through, replicas))
	}
	version, err := broker.ParseVersion(answered.Overview.RabbitMQVersion)
	if err != nil {
		return "", err
	}
	capabilities, err := broker.CapabilitiesOf(version)
	if err != nil {
		return "", err
	}
	if !capabilities.GrowsOnRequest {
		return r.act(ctx, c, seen, desired.MoveMembers(next.Through, replicas))
	}
	api, err := r.connect(c, seen)
	if err != nil {
		return "", err
	}
	for _, m := range next.Moves {
		change := api.ShrinkQueue
		if m.Add {
			change = api.GrowQueue
		}
		if err := change(ctx, m.VHost, m.Queue, m.Node); err != nil {
			return err.Error(), nil // the next pass sees what came of it, and goes on from there
		}
	}
	return "", nil
}

// drop empty queues. The broker keeps one that holds a message or has a consumer by then.
func (r *Reconciler) drop(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, queues []broker.Queue) (waits string, err error) {
	api, err := r.connect(c, seen)
	if err != nil {
		return "", err
	}
	for i := range queues {
		if err := api.DeleteEmptyQueue(ctx, queues[i].VHost, queues[i].Name); err != nil && !broker.IsNotFound(err) {
			return err.Error(), nil
		}
	}
	return "", nil
}

func (r *Reconciler) connect(c *v1alpha1.WorkloadCluster, seen resources) (broker.Client, error) {
	target, err := observe.Target(c, seen.Identity.Admin)
	if err != nil {
		return nil, err
	}
	return r.Connector.Connect(target)
}

// removeVolumes deletes the claims of nodes that have left.
func (r *Reconciler) removeVolumes(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, names []string) error {
	for i := range seen.Claims {
		claim := &seen.Claims[i]
		if !slices.Contains(names, claim.Name) {
			continue
		}
		claim.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"))
		if err := r.Writer.Delete(ctx, claim); err != nil {
			return err
		}
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "VolumeDeleted", "ScaleIn", "%s", reconciler.Note("deleted volume claim "+claim.Name+" of a node that has left"))
	}
	return nil
}

// resize takes the next step towards another number of nodes, unless held. Nodes that stop or start together do neither.
func (r *Reconciler) resize(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, answered Broker, rollout gate.Decision, stop gate.StopDecision, held bool) (scale, spreading gate.ScaleDecision, err error) {
	if stop.Verb != gate.StopNone {
		return scale, spreading, nil
	}
	scale, err = r.scale(ctx, c, seen, answered, rollout, held)
	spreading, spreadErr := r.spread(ctx, c, seen, answered, rollout, scale, held)
	return scale, spreading, cmp.Or(err, spreadErr)
}

// ScaleIn is what package gate decides on fewer nodes by, but for the queues.
func ScaleIn(c *v1alpha1.WorkloadCluster, seen resources, b Broker, facts gate.Facts, rollout gate.Decision) gate.ScaleIn {
	have := HaveNodes(c, seen)
	recorded := c.Status.Scaling
	if recorded != nil && recorded.From <= recorded.To { // of nodes that join
		recorded = nil
	}
	begun := recorded != nil && recorded.Verdict == v1alpha1.ScalingSafe
	var volumes []string
	if begun && c.Spec.ScaleIn.Volumes == v1alpha1.DeleteOnDelete {
		for _, claim := range LeftVolumes(c, seen, b, have, int(recorded.From)) {
			if claim.DeletionTimestamp.IsZero() && !desired.Protected(&claim) {
				volumes = append(volumes, claim.Name)
			}
		}
	}
	return gate.ScaleIn{
		Have: have, Want: int(c.Spec.Nodes()), Rollout: rollout, Pods: facts.Pods, Apart: facts.Apart,
		DryRun:       c.Spec.ScaleIn.Mode == v1alpha1.ScaleInDryRun,
		DropEmpty:    c.Spec.ScaleIn.EmptyClassicQueues == v1alpha1.EmptyQueuesDelete,
		Node:         func(i int) string { return desired.NodeName(c.Namespace, c.Name, desired.PodName(c.Name, i)) },
		BrokerSilent: facts.BrokerSilent, Nodes: b.Nodes,
		Begun:    begun,
		Recorded: begun && desired.ShrinksTo(c) == c.Spec.Nodes(),
		Volumes:  volumes,
	}
}

// LeftVolumes are the claims of nodes with an index from one number to below another, of which the cluster knows nothing any
// more. Such a node cannot come back with what its volume holds.
func LeftVolumes(c *v1alpha1.WorkloadCluster, seen resources, b Broker, from, to int) (out []corev1.PersistentVolumeClaim) {
	if !b.Asked || b.Err != nil {
		return nil
	}
	for i := from; i < to; i++ {
		node := desired.NodeName(c.Namespace, c.Name, desired.PodName(c.Name, i))
		member := slices.ContainsFunc(b.Nodes, func(n broker.Node) bool { return n.Name == node })
		for _, claim := range seen.Claims {
			if claim.Name == desired.ClaimName(c.Name, int32(i)) && !member {
				out = append(out, claim)
			}
		}
	}
	return out
}
