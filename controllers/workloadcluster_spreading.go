package controllers

import (
	"context"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
)

// spread takes the next step towards quorum queues that make use of all nodes, once no node is to leave. What it waits for while it is
// held is told, too.
func (r *WorkloadClusterReconciler) spread(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, rollout gate.Decision, scale gate.ScaleDecision, held bool) (gate.ScaleDecision, error) {
	if scale.Verb != gate.ScaleRest || observe.HaveNodes(c, seen) != int(c.Spec.Nodes()) {
		return gate.ScaleDecision{}, nil
	}
	if c.Spec.ScaleOut.QuorumQueues == v1alpha1.QuorumQueuesKeep {
		return gate.ScaleDecision{Verb: gate.ScaleRest}, nil
	}
	facts, err := r.Reader.Spreading(ctx, c, answered, rollout, r.Now())
	if err != nil {
		return gate.ScaleDecision{}, err
	}
	next := gate.NextSpreading(facts)
	if next.Verb == gate.ScaleAsk {
		if !facts.Recorded && !r.Reader.LookForMissing(c) {
			return gate.ScaleDecision{Verb: gate.ScaleRest}, nil
		}
		queues, err := r.Reader.Queues(ctx, c, seen, answered, false)
		if err != nil {
			facts.QueuesSilent = err.Error()
		}
		facts.Queues, facts.QueuesRead = queues, err == nil
		next = gate.NextSpreading(facts)
	}
	if held && (next.Verb == gate.ScaleMove || next.Verb == gate.ScaleLead) {
		next.Verb, next.Why = gate.ScaleWait, "nothing is changed now"
	}
	return r.spreadNow(ctx, c, seen, answered, next, facts.Recorded)
}

// spreadNow takes one step of spreading; recorded tells whether the status says that queues are on their way.
func (r *WorkloadClusterReconciler) spreadNow(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, next gate.ScaleDecision, recorded bool) (_ gate.ScaleDecision, err error) {
	waits := ""
	switch next.Verb {
	case gate.ScaleMove:
		waits, err = r.move(ctx, c, seen, answered, next)
	case gate.ScaleLead:
		return r.lead(ctx, c, seen, next)
	case gate.ScaleRest:
		if recorded {
			r.Events.Eventf(c, nil, corev1.EventTypeNormal, "QueuesSpread", "ScaleOut", "%s", reconciler.Note("quorum queues have their members and leaders on all nodes"))
		}
	}
	if waits != "" {
		next.Why += "; " + waits
	}
	return next, err
}

// lead asks for other leaders of queues, unless that was in vain before.
func (r *WorkloadClusterReconciler) lead(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, next gate.ScaleDecision) (gate.ScaleDecision, error) {
	var leaders []desired.Leader
	for _, m := range next.Moves {
		leaders = append(leaders, desired.Leader{VHost: m.VHost, Queue: m.Queue, Node: m.Node})
	}
	action := desired.Lead(next.Through, leaders)
	if r.inVain(c, seen, action) {
		next.Verb = gate.ScaleRest
		r.Events.Eventf(c, nil, corev1.EventTypeWarning, "LeadersStay", "ScaleOut", "%s", reconciler.Note("queues keep their leaders although others were asked for: "+next.Why))
		return next, nil
	}
	waits, err := r.act(ctx, c, seen, action)
	if waits != "" {
		next.Why += "; " + waits
	}
	return next, err
}

// inVain tells whether the Job of an action has ended a while ago, and the action is still to be done.
func (r *WorkloadClusterReconciler) inVain(c *v1alpha1.WorkloadCluster, seen observe.Cluster, action desired.Action) bool {
	return slices.ContainsFunc(seen.Jobs, func(job batchv1.Job) bool {
		ended, _ := desired.JobEnd(&job)
		return job.Name == desired.ActionName(c.Name, action) && !ended.IsZero() && r.Now().Sub(ended) > actionPause/2
	})
}
