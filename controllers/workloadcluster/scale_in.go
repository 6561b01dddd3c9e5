package workloadcluster

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// scaleIn takes the next step towards fewer nodes, unless the nodes stop or start together.
func (r *Reconciler) scaleIn(ctx context.Context, s *state) error {
	if s.Stop.Verb != gate.StopNone {
		return nil
	}
	facts := ScaleIn(s, Rollout(s, false, r.Now()))
	next := gate.NextScaleIn(facts)
	if next.Verb == gate.ScaleAsk {
		queues, err := Queues(ctx, r.Reader, s, true)
		if err != nil {
			facts.QueuesSilent = err.Error()
		}
		facts.Queues, facts.QueuesRead = queues, err == nil
		next = gate.NextScaleIn(facts)
	}
	var err error
	if s.Scale = next; !s.holds.Nodes {
		s.Scale, err = r.takeStep(ctx, s, next)
	}
	return err
}

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=delete
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=get;list;watch;create;patch;delete

func (r *Reconciler) takeStep(ctx context.Context, s *state, next gate.ScaleDecision) (gate.ScaleDecision, error) {
	ctx = writelog.WithReason(ctx, next.Why)
	c := s.Object
	var err error
	waits := ""
	if next.Verb == gate.ScaleJudged && c.Spec.ScaleIn.Mode != v1alpha1.ScaleInDryRun { // once, before the first queue or node goes
		if err := r.saveBefore(ctx, c); err != nil {
			next.Verb, next.Why = gate.ScaleWait, err.Error()
			return next, nil
		}
	}
	cleanErr := r.removeVolumes(ctx, s, next.Volumes)
	switch next.Verb {
	case gate.ScaleClean:
		if cleanErr == nil {
			next.Verb = gate.ScaleRest // nothing more is to be done for nodes that have left
		}
	case gate.ScaleMove:
		waits, err = r.move(ctx, s, next)
	case gate.ScaleHandOver:
		waits, err = r.act(ctx, s, desired.HandOver(next.Node, replicasOf(next.Moves)))
	case gate.ScaleForget:
		waits, err = r.act(ctx, s, desired.Forget(next.Through, next.Node))
	case gate.ScaleLeave:
		waits, err = r.act(ctx, s, desired.Leave(next.Through, next.Node))
	case gate.ScaleDrop:
		waits, err = r.drop(ctx, s, next.Drops)
	case gate.ScaleReturn:
		next, err = r.bringBack(ctx, s, next)
	case gate.ScaleStop:
		err = r.Writer.Edits(ctx, desired.SetNodes(c, s.StatefulSet, next.Index))
		if err == nil {
			r.Events.Eventf(c, nil, corev1.EventTypeNormal, "NodeLeaves", "ScaleIn", "%s", reconciler.Note("stopping node "+next.Node+" permanently: "+next.Why))
		}
	}
	if waits != "" {
		next.Why += "; " + waits
	}
	return next, errors.Join(cleanErr, err)
}

// bringBack starts a node again that has stopped. Until that is done, what was said of it stays in the status.
func (r *Reconciler) bringBack(ctx context.Context, s *state, next gate.ScaleDecision) (gate.ScaleDecision, error) {
	c := s.Object
	acts, err := Acts(ctx, r.Reader, c)
	if err != nil || acts {
		return next.Waits("a Job may be removing it from the cluster (forget_cluster_node)"), err
	}
	if err := r.Writer.Edits(ctx, desired.SetNodes(c, s.StatefulSet, next.Index+1)); err != nil {
		return next.Waits("the StatefulSet cannot be updated now"), err
	}
	r.Events.Eventf(c, nil, corev1.EventTypeWarning, "NodeReturns", "ScaleIn", "%s", reconciler.Note("restarting node "+next.Node+": "+next.Why))
	return next, nil
}

// move adds members through the management API if the broker supports that. A Job does everything else, because the API would remove
// a member before the others have copied its messages.
func (r *Reconciler) move(ctx context.Context, s *state, next gate.ScaleDecision) (waits string, err error) {
	replicas := replicasOf(next.Moves)
	if next.Streams {
		return r.act(ctx, s, desired.MoveReplicas(next.Through, replicas))
	}
	version, err := broker.ParseVersion(s.Broker.Overview.RabbitMQVersion)
	if err != nil {
		return "", err
	}
	capabilities, err := broker.CapabilitiesOf(version)
	if err != nil {
		return "", err
	}
	if !capabilities.GrowsOnRequest || slices.ContainsFunc(next.Moves, func(m gate.Move) bool { return !m.Add }) {
		return r.act(ctx, s, desired.MoveMembers(next.Through, replicas))
	}
	api, err := r.connect(s)
	if err != nil {
		return "", err
	}
	for _, m := range next.Moves {
		if err := api.GrowQueue(ctx, m.VHost, m.Queue, m.Node); err != nil {
			return err.Error(), nil // the next pass sees what came of it, and goes on from there
		}
	}
	return "", nil
}

func replicasOf(moves []gate.Move) (replicas []desired.Replica) {
	for _, m := range moves {
		replicas = append(replicas, desired.Replica(m))
	}
	return replicas
}

// drop empty queues. The broker keeps one that holds a message or has a consumer by then.
func (r *Reconciler) drop(ctx context.Context, s *state, queues []broker.Queue) (waits string, err error) {
	api, err := r.connect(s)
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

func (r *Reconciler) connect(s *state) (broker.Client, error) {
	target, err := observe.Target(s.Object, s.Identity.Admin)
	if err != nil {
		return nil, err
	}
	return r.Connector.Connect(target)
}

// removeVolumes deletes the claims of nodes that have left.
func (r *Reconciler) removeVolumes(ctx context.Context, s *state, names []string) error {
	for i := range s.Claims {
		claim := &s.Claims[i]
		if !slices.Contains(names, claim.Name) {
			continue
		}
		claim.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"))
		if err := r.Writer.Delete(ctx, claim); err != nil {
			return err
		}
		r.Events.Eventf(s.Object, nil, corev1.EventTypeNormal, "VolumeDeleted", "ScaleIn", "%s", reconciler.Note("deleted PersistentVolumeClaim "+
			claim.Name+" of a removed node"))
	}
	return nil
}

// ScaleIn is what package gate decides on fewer nodes by, but for the queues.
func ScaleIn(s *state, facts gate.Facts) gate.ScaleIn {
	c := s.Object
	have := HaveNodes(s)
	recorded := c.Status.Scaling
	if recorded != nil && recorded.From <= recorded.To { // of nodes that join
		recorded = nil
	}
	begun := recorded != nil && recorded.Verdict == v1alpha1.ScalingSafe
	var volumes []string
	if begun && c.Spec.ScaleIn.Volumes == v1alpha1.DeleteOnDelete {
		for _, claim := range LeftVolumes(s, have, int(recorded.From)) {
			if claim.DeletionTimestamp.IsZero() && !desired.Protected(&claim) {
				volumes = append(volumes, claim.Name)
			}
		}
	}
	return gate.ScaleIn{
		Have: have, Want: int(c.Spec.Nodes()), Held: s.holds.Nodes, HeldBy: s.holds.Cause, Rollout: s.Rollout, Pods: facts.Pods, Apart: facts.Apart,
		DryRun:       c.Spec.ScaleIn.Mode == v1alpha1.ScaleInDryRun,
		DropEmpty:    c.Spec.ScaleIn.EmptyClassicQueues == v1alpha1.EmptyQueuesDelete,
		Node:         func(i int) string { return desired.NodeName(c.Namespace, c.Name, desired.PodAt(c, i)) },
		BrokerSilent: facts.BrokerSilent, Nodes: s.Broker.Nodes,
		Begun:    begun,
		Recorded: begun && desired.ShrinksTo(c) == c.Spec.Nodes(),
		Volumes:  volumes,
	}
}

// resizing is what package gate decides the StatefulSet's replicas by.
func resizing(s *state) gate.Resizing {
	out := gate.Resizing{Cluster: s.Object, Stop: s.Stop, Have: HaveNodes(s), JobRuns: s.Acts(), BrokerSilent: silent(s.Broker) != ""}
	for _, claim := range LeftVolumes(s, out.Have, int(s.Object.Spec.Nodes())) {
		out.LeftClaims = append(out.LeftClaims, claim.Name)
	}
	return out
}

// LeftVolumes are the claims of nodes with an index from one number to below another, of which the cluster knows nothing any
// more. Such a node cannot come back with what its volume holds.
func LeftVolumes(s *state, from, to int) (out []corev1.PersistentVolumeClaim) {
	c := s.Object
	if !s.Broker.Asked || s.Broker.Err != nil {
		return nil
	}
	for i := from; i < to; i++ {
		node := desired.NodeName(c.Namespace, c.Name, desired.PodAt(c, i))
		member := slices.ContainsFunc(s.Broker.Nodes, func(n broker.Node) bool { return n.Name == node })
		for _, claim := range s.Claims {
			if claim.Name == desired.ClaimName(c, int32(i)) && !member {
				out = append(out, claim)
			}
		}
	}
	return out
}
