package queuepolicy

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

const eventDeadLettersKept = "DeadLettersKept"

// topologyAndCounts are what decides whether something that was made for dead messages may go.
var topologyAndCounts = observe.Parts{Operators: true, Needs: topology.Needs{Counts: true, Topology: true}}

// tidy takes away what was made for dead messages of a spec of before, once the queues have the policy of now. What cannot go
// stays in the record, with the reason.
func (v *visit) tidy(ctx context.Context) error {
	former := policy.FormerDeadLetters(v.owned.DeadLetters, v.want.DeadLetter)
	if len(former) == 0 || v.object.Spec.Paused || v.out.Wrote || v.out.Effect == nil || v.out.Effect.Pending() {
		return nil
	}
	lately := v.r.Now().Add(-min(decisionAge, v.r.PollInterval))
	if written := v.r.notOlderThan(v.object, v.api.UID); lately.Before(written) {
		lately = written
	}
	seen, err := v.api.Vhost(ctx, v.owned.VHost, topologyAndCounts, lately)
	if err != nil {
		return err
	}
	var records []v1alpha1.OwnedDeadLetter
	rollBack := policy.RollsBackTo(v.out.Rollout)
	for i, o := range v.owned.DeadLetters {
		if slices.Contains(former, o) {
			if reserved(v.target.Cluster, o, v.owned.VHost) {
				continue
			}
			left, actions := policy.TidyDeadLetters(o, *seen, policy.SharesExchange(v.owned.DeadLetters, i, v.want.DeadLetter), rollBack, v.r.Now())
			if left == nil {
				continue
			}
			if err := v.takeAway(ctx, left, actions); err != nil {
				return err
			}
			v.toldToStay(o, *left)
			o = *left
		}
		records = append(records, o)
	}
	v.owned.DeadLetters = records
	return nil
}

// takeAway carries out what was decided about a record of before.
func (v *visit) takeAway(ctx context.Context, left *v1alpha1.OwnedDeadLetter, actions []broker.Action) error {
	for _, action := range actions {
		err := broker.Send(writelog.WithReason(ctx, action.Why), v.api, action)
		v.r.wrote(v.object, v.api.UID)
		v.out.LookAgain = settleInterval
		if broker.IsInvalid(err) { // it got a message or a user since it was looked at
			left.Stays, v.out.LookAgain = "cannot delete "+broker.Subject(action)+": "+err.Error(), 0
			return nil
		}
		if err != nil {
			return err
		}
		v.r.tell(v.object, action)
	}
	return nil
}

// toldToStay says in a warning, and once in an event, what is still there and why.
func (v *visit) toldToStay(before, left v1alpha1.OwnedDeadLetter) {
	if left.Stays == "" {
		return
	}
	v.out.Warnings = append(v.out.Warnings, "left from the previous deadLetter: "+left.Stays)
	if before.Stays != left.Stays {
		v.r.Events.Eventf(v.object, nil, corev1.EventTypeNormal, eventDeadLettersKept, "TidyDeadLetters", "%s", reconciler.Note(left.Stays))
	}
}

// reserved tells whether the WorkloadCluster itself wants what a QueuePolicy made.
func reserved(c *v1alpha1.WorkloadCluster, o v1alpha1.OwnedDeadLetter, vhost string) bool {
	return c != nil && policy.DefaultDeadLettersOf(c, vhost).Names(o)
}

// removeDeadLetters takes away what the object made for dead messages when it leaves a broker; keep: the policy stays, and what
// it points at.
func (r *Reconciler) removeDeadLetters(ctx context.Context, p *v1alpha1.QueuePolicy, leave policy.Leave, api observe.Broker, keep bool) error {
	dead, err := policy.DeadLetterOf(p)
	if err != nil {
		dead = nil // it was refused, and nothing made
	}
	records := policy.RecordDeadLetters(leave.Owned.DeadLetters, dead, nil)
	if keep {
		records = policy.FormerDeadLetters(records, dead)
	}
	var kept []string
	for _, o := range records {
		if reserved(leave.Target.Cluster, o, leave.Owned.VHost) {
			kept = append(kept, fmt.Sprintf("the dead-letter exchange and queue are kept, because spec.defaults.deadLetter of WorkloadCluster %s uses them", leave.Target.Cluster.Name))
			continue
		}
		seen, err := api.Vhost(ctx, leave.Owned.VHost, topologyAndCounts, r.Now())
		if err != nil {
			return broker.UnlessGone(err)
		}
		departure := policy.DepartDeadLetters(o, *seen, false, false)
		for _, action := range departure.Actions {
			if err := r.act(ctx, api, p, action); err != nil {
				return err
			}
		}
		kept = append(kept, departure.Kept...)
	}
	if len(kept) > 0 {
		r.Events.Eventf(p, nil, corev1.EventTypeNormal, eventDeadLettersKept, "DeletePolicy", "%s", reconciler.Note(strings.Join(kept, "; ")))
	}
	return nil
}
