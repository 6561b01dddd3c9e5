package queuepolicy

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/policy/rollout"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// finalize removes what this object owns from every broker, and lets the object go. It never waits for a cluster that is
// gone, and not for ever for one that does not answer.
func (r *Reconciler) finalize(ctx context.Context, p *v1alpha1.QueuePolicy, clusters []*v1alpha1.WorkloadCluster) (ctrl.Result, error) {
	left, err := r.leaveAll(ctx, p, clusters)
	if err != nil {
		return ctrl.Result{}, err
	}
	if len(left) > 0 {
		return r.blocked(ctx, p, left)
	}
	if err := r.Writer.RemoveFinalizer(ctx, p, v1alpha1.FinalizerQueuePolicy); err != nil {
		return reconciler.AfterWrite(err)
	}
	r.memory.left(p, "")
	r.Metrics.forget(p.Namespace, p.Name)
	return ctrl.Result{}, nil
}

// leaveAll leaves every cluster that p is not for any more, and answers by key those in which something of it still is.
func (r *Reconciler) leaveAll(ctx context.Context, p *v1alpha1.QueuePolicy, clusters []*v1alpha1.WorkloadCluster) (map[string]PolicyOn, error) {
	left := map[string]PolicyOn{}
	for _, leave := range policy.Leaving(p, clusters) {
		why, err := r.leave(ctx, p, leave)
		if err != nil {
			return nil, err
		}
		if why != "" {
			left[leave.Key] = PolicyOn{
				Cluster: leave.Key, Owned: &leave.Owned, Leaving: true, Why: why, Rollout: policy.RolloutOf(p, leave.Key),
			}
		}
	}
	return left, nil
}

// leave removes from one cluster what p owns there; why says what is in the way, "" when it is done.
func (r *Reconciler) leave(ctx context.Context, p *v1alpha1.QueuePolicy, leave policy.Leave) (why string, err error) {
	uid := leave.Owned.ClusterUID
	rivals, err := r.Reader.Rivals(ctx, p, leave.Target, uid)
	if err != nil {
		return "", err
	}
	deleting := !p.DeletionTimestamp.IsZero()
	decision := policy.Depart(p, uid, rivals, r.memory.leavingSince(p, uid, r.Now()), r.Now())
	if decision.Verb == policy.RemovePolicy {
		if p.Spec.Paused && !deleting {
			return "on hold: spec.paused is true", nil
		}
		decision = policy.AfterRemoval(decision, r.remove(ctx, p, leave, decision.Keep))
	}
	if decision.Verb == policy.Wait {
		return decision.Why, nil
	}
	r.memory.left(p, uid)
	kind := corev1.EventTypeNormal
	if decision.Event == policy.EventOrphaned {
		kind = corev1.EventTypeWarning
	}
	r.Events.Eventf(p, nil, kind, decision.Event, "DeletePolicy", "%s", reconciler.Note(fmt.Sprintf("policy %q in vhost %q of %s: %s", leave.Owned.Name, leave.Owned.VHost, leave.Key, decision.Why)))
	return "", nil
}

// remove takes out of the broker what p owns there: its temporary policies and, unless it is to stay, the policy, the operator
// policy and what Warren made for dead letters. What is gone already is success.
func (r *Reconciler) remove(ctx context.Context, p *v1alpha1.QueuePolicy, leave policy.Leave, keep bool) error {
	if leave.Cluster != nil && leave.Cluster.Spec.Stopped() {
		return fmt.Errorf("WorkloadCluster %s is stopped (replicas is 0)", leave.Cluster.Name)
	}
	api, err := r.Reader.OpenToLeave(ctx, p.Namespace, leave.Target)
	if err != nil {
		return err
	}
	if api.UID != leave.Owned.ClusterUID {
		return fmt.Errorf("Secret %s now points to a different broker", leave.Secret)
	}
	parts := observe.Parts{Operators: true}
	seen, err := api.Vhost(ctx, leave.Owned.VHost, parts, r.Now())
	if err == nil && policy.OthersLimit(p, seen) {
		parts.Counts, parts.Bytes = true, true
		seen, err = api.Vhost(ctx, leave.Owned.VHost, parts, r.Now())
	}
	if err != nil {
		return broker.UnlessGone(err)
	}
	departure := rollout.Leave(rollout.Input{
		Object: p, Vhost: seen, State: policy.RolloutOf(p, leave.Key), OwnsOperator: leave.Owned.Operator, Now: r.Now(),
	}, keep)
	defer r.wrote(p, api.UID)
	for _, action := range departure.Actions {
		if err := broker.Send(writelog.WithReason(ctx, action.Why), api, action); err != nil {
			return err
		}
	}
	if departure.Waits != "" {
		return errors.New(departure.Waits)
	}
	return r.removeDeadLetters(ctx, p, leave, api, keep)
}

// blocked reports why the object stays, and tries again later, less and less often.
func (r *Reconciler) blocked(ctx context.Context, p *v1alpha1.QueuePolicy, left map[string]PolicyOn) (ctrl.Result, error) {
	outcome := Policy{Object: p, Clusters: byKey(left)}
	why := outcome.Clusters[0].Why
	if len(left) > 1 {
		why = fmt.Sprintf("%s: %s (%d more clusters block the deletion)", outcome.Clusters[0].Cluster, why, len(left)-1)
	}
	outcome.DeletionBlocked = fmt.Sprintf("%s. To leave the policy in the broker, set the annotation %s=true; Warren does so automatically %s after the deletion",
		why, v1alpha1.AnnotationOrphan, target.OrphanAfter)
	if _, err := r.Writer.PolicyStatus(ctx, p, ForPolicy(outcome, r.Now())); err != nil {
		return reconciler.AfterWrite(err)
	}
	waited := r.Now().Sub(p.DeletionTimestamp.Time)
	return ctrl.Result{RequeueAfter: reconciler.Jitter(min(max(time.Second, waited/2), r.PollInterval))}, nil
}
