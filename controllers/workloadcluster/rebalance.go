package workloadcluster

import (
	"context"
	"errors"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// rebalance takes the next step towards quorum queues that make use of all nodes, once no node is to leave. What it waits for while it is
// held is told, too.
func (r *Reconciler) rebalance(ctx context.Context, s *state) error {
	c := s.Object
	if s.Scale.Verb != gate.ScaleRest || HaveNodes(s) != int(c.Spec.Nodes()) {
		return nil
	}
	if c.Spec.ScaleOut.QuorumQueues == v1alpha1.QuorumQueuesKeep {
		s.Spreading.Verb = gate.ScaleRest
		return nil
	}
	facts, err := Spreading(ctx, r.Reader, s, r.Now())
	if err != nil {
		return err
	}
	next := gate.NextSpreading(facts)
	if next.Verb == gate.ScaleAsk {
		if !facts.Recorded && !r.LookForMissing(c) {
			s.Spreading.Verb = gate.ScaleRest
			return nil
		}
		queues, err := Queues(ctx, r.Reader, s, false)
		if err != nil {
			facts.QueuesSilent = err.Error()
		}
		if err != nil && !facts.Recorded { // there is no status.scaling to report it
			r.Events.Eventf(c, nil, corev1.EventTypeWarning, "QueuesNotChecked", "ScaleOut", "%s", reconciler.Note(
				"quorum queues may have too few members, because the broker does not list them; the check is repeated: "+err.Error()))
		}
		facts.Queues, facts.QueuesRead = queues, err == nil
		next = gate.NextSpreading(facts)
	}
	s.Spreading, err = r.spreadNow(ctx, s, next, facts.Recorded)
	return err
}

// spreadNow takes one step of spreading; recorded tells whether the status says that queues are on their way.
func (r *Reconciler) spreadNow(ctx context.Context, s *state, next gate.ScaleDecision, recorded bool) (_ gate.ScaleDecision, err error) {
	ctx = writelog.WithReason(ctx, next.Why)
	waits := ""
	switch next.Verb {
	case gate.ScaleMove:
		waits, err = r.move(ctx, s, next)
	case gate.ScaleLead:
		return r.lead(ctx, s, next)
	case gate.ScaleRest:
		if recorded {
			r.Events.Eventf(s.Object, nil, corev1.EventTypeNormal, "QueuesSpread", "ScaleOut", "%s", reconciler.Note("quorum queue members and leaders "+
				"are rebalanced across all nodes"))
		}
	}
	if waits != "" {
		next.Why += "; " + waits
	}
	return next, err
}

// lead asks for other leaders of queues, unless that was in vain before.
func (r *Reconciler) lead(ctx context.Context, s *state, next gate.ScaleDecision) (gate.ScaleDecision, error) {
	var leaders []desired.Leader
	for _, m := range next.Moves {
		leaders = append(leaders, desired.Leader{VHost: m.VHost, Queue: m.Queue, Node: m.Node})
	}
	action := desired.Lead(next.Through, leaders)
	if r.inVain(s, action) {
		next.Verb = gate.ScaleRest
		r.Events.Eventf(s.Object, nil, corev1.EventTypeWarning, "LeadersStay", "ScaleOut", "%s", reconciler.Note("queue leaders did not move as requested: "+next.Why))
		return next, nil
	}
	waits, err := r.act(ctx, s, action)
	if waits != "" {
		next.Why += "; " + waits
	}
	return next, err
}

// inVain tells whether the Job of an action has ended a while ago, and the action is still to be done.
func (r *Reconciler) inVain(s *state, action desired.Action) bool {
	return slices.ContainsFunc(s.Jobs, func(job batchv1.Job) bool {
		ended, _ := desired.JobEnd(&job)
		return job.Name == desired.ActionName(s.Object.Name, action) && !ended.IsZero() && r.Now().Sub(ended) > actionPause/2
	})
}

const (
	// spreadPause is between two steps of moving members or leaders.
	spreadPause = 10 * time.Second
	// lookEvery so many polls queues are looked at for missing members.
	lookEvery = 10
)

// Spreading is what package gate decides on the places of quorum queues by, but for the queues.
func Spreading(ctx context.Context, r observe.Reader, s *state, now time.Time) (gate.Spreading, error) {
	c := s.Object
	policies, err := r.PoliciesOf(ctx, c)
	if err != nil && !errors.Is(err, observe.ErrNotServed) { // without them a queue may have a member more or less for a while
		return gate.Spreading{}, err
	}
	recorded := c.Status.Scaling
	out := gate.Spreading{
		Wanted: int(c.Spec.Nodes()), Held: s.holds.Nodes, HeldBy: s.holds.Cause, Rollout: s.Rollout, Nodes: s.Broker.Nodes, BrokerSilent: silent(s.Broker),
		Recorded: recorded != nil && recorded.From <= recorded.To,
		Rested:   recorded == nil || recorded.SteppedAt == nil || now.Sub(recorded.SteppedAt.Time) >= spreadPause,
		// Members do not move around in a cluster to which nobody has added a node.
		GrowOnly: c.Spec.ScaleOut.QuorumQueues == v1alpha1.QuorumQueuesGrow || recorded != nil && recorded.From == recorded.To,
		Joined:   recorded != nil && recorded.From < recorded.To,
		Node:     func(i int) string { return desired.NodeName(c.Namespace, c.Name, desired.PodAt(c, i)) },
		Asked:    policy.MembersAsked(policies),

		InitialSize: s.Configuration.InitialQuorumSize(c.Spec),
	}
	if version, err := broker.ParseVersion(s.Broker.Overview.RabbitMQVersion); err == nil {
		if capabilities, err := broker.CapabilitiesOf(version); err == nil {
			out.Others = capabilities.GrowsOnRequest
			out.StreamMembers = capabilities.ReportsStreamMembers
		}
	}
	return out, nil
}

// LookForMissing tells whether it is time to look at the queues of a cluster for members that are missing, and remembers that it
// was done: a listing of many thousands is not free.
func (r *Reconciler) LookForMissing(c *v1alpha1.WorkloadCluster) bool { return r.due(string(c.UID)) }

// due tells whether something was not done in the last polls, and remembers that it is done now.
func (r *Reconciler) due(key string) bool {
	s := r.Reader.Snapshots
	now := r.memory.lock(s)
	defer r.memory.mu.Unlock()
	if last, looked := r.memory.looked[key]; looked && now.Sub(last) < lookEvery*s.Poll() {
		return false
	}
	r.memory.looked[key] = now
	return true
}

// LookSoon has the next pass look for missing members, as after a node has lost its own.
func (r *Reconciler) LookSoon(c *v1alpha1.WorkloadCluster) {
	r.memory.mu.Lock()
	defer r.memory.mu.Unlock()
	delete(r.memory.looked, string(c.UID))
}
