package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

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
func nodesNow(c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, stop gate.StopDecision) (*int32, *status.Problem) {
	if stop.Verb != gate.StopNone {
		n := int32(stop.Set)
		return &n, nil
	}
	have, want := observe.HaveNodes(c, seen), int(c.Spec.Nodes())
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
func volumesInTheWay(c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, have int) *status.Problem {
	said := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReconciled)
	if (!answered.Asked || answered.Err != nil) && said != nil && said.Reason == v1alpha1.ReasonVolumeInTheWay && said.ObservedGeneration == c.Generation {
		return &status.Problem{Reason: said.Reason, Message: said.Message}
	}
	left := observe.LeftVolumes(c, seen, answered, have, int(c.Spec.Nodes()))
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
func (r *WorkloadClusterReconciler) scale(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, rollout gate.Decision, held bool) (gate.ScaleDecision, error) {
	facts := observe.ScaleIn(c, seen, answered, observe.Rollout(c, seen, answered, false, r.Now()), rollout)
	next := gate.NextScaleIn(facts)
	if next.Verb == gate.ScaleAsk {
		queues, err := r.Reader.Queues(ctx, c, seen, answered, true)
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

func (r *WorkloadClusterReconciler) takeStep(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, next gate.ScaleDecision) (gate.ScaleDecision, error) {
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
func (r *WorkloadClusterReconciler) bringBack(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, next gate.ScaleDecision) (gate.ScaleDecision, error) {
	acts, err := r.Reader.Acts(ctx, c)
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
func (r *WorkloadClusterReconciler) move(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, next gate.ScaleDecision) (waits string, err error) {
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
func (r *WorkloadClusterReconciler) drop(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, queues []broker.Queue) (waits string, err error) {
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

func (r *WorkloadClusterReconciler) connect(c *v1alpha1.WorkloadCluster, seen observe.Cluster) (broker.Client, error) {
	target, err := observe.Target(c, seen.Identity.Admin)
	if err != nil {
		return nil, err
	}
	return r.Connector.Connect(target)
}

// actionPause is how long an action that ended without effect stays before it is tried again.
const actionPause = time.Minute

// act has an action done by a Job. What an action that has ended did is seen in the broker: one that still has to be done
// a minute later is done again.
func (r *WorkloadClusterReconciler) act(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, action desired.Action) (waits string, err error) {
	name := desired.ActionName(c.Name, action)
	for i := range seen.Jobs {
		job := &seen.Jobs[i]
		ended, failed := desired.JobEnd(job)
		switch {
		case ended.IsZero():
			return "Job " + job.Name + " is at it", nil
		case job.Name != name:
			continue
		case r.Now().Sub(ended) > actionPause:
			job.SetGroupVersionKind(batchv1.SchemeGroupVersion.WithKind("Job"))
			return "Job " + name + " is made again", r.Writer.Delete(ctx, job)
		case failed:
			said, err := r.Reader.JobSays(ctx, job)
			return fmt.Sprintf("Job %s failed and is made again: %s", name, said), err
		}
		return "Job " + name + " has ended", nil
	}
	return "Job " + name + " is made", r.Writer.Make(ctx, desired.ActionJob(c, seen.StatefulSet, action))
}

// removeVolumes deletes the claims of nodes that have left.
func (r *WorkloadClusterReconciler) removeVolumes(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, names []string) error {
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
func (r *WorkloadClusterReconciler) resize(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, rollout gate.Decision, stop gate.StopDecision, held bool) (scale, spreading gate.ScaleDecision, err error) {
	if stop.Verb != gate.StopNone {
		return scale, spreading, nil
	}
	scale, err = r.scale(ctx, c, seen, answered, rollout, held)
	spreading, spreadErr := r.spread(ctx, c, seen, answered, rollout, scale, held)
	return scale, spreading, cmp.Or(err, spreadErr)
}
