package workloaduser

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/internal/users"
)

// finalize deletes the user from every broker and releases the object. Kubernetes collects the Secrets that are not retained.
func (p *pass) finalize(ctx context.Context, clusters []*v1alpha1.WorkloadCluster) (ctrl.Result, error) {
	live, err := p.liveSecrets(ctx, nil)
	if err == nil {
		err = p.Writer.Edits(writelog.WithReason(ctx, "deletionPolicy is Retain"), users.Retained(p.object, live))
	}
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	if p.leaveAll(ctx, clusters); len(p.clusters) > 0 {
		p.next = min(max(time.Second, p.Now().Sub(p.object.DeletionTimestamp.Time)/2), p.PollInterval)
		return p.report(ctx)
	}
	return reconciler.AfterWrite(p.Writer.RemoveFinalizer(ctx, p.object, v1alpha1.FinalizerWorkloadUser))
}

// leaveAll leaves the clusters that are no longer selected, and keeps an entry for each that still has the user.
func (p *pass) leaveAll(ctx context.Context, clusters []*v1alpha1.WorkloadCluster) {
	u := p.object
	for _, c := range users.Leaving(u, clusters) {
		target := target.Target{Key: target.ClusterKey(c.Namespace, c.Name), Cluster: c}
		departure, spared := users.Spared(u, c)
		if !spared {
			var err error
			if departure, err = p.remove(ctx, target); err != nil {
				departure = users.AfterFailure(u, c, err)
			}
		}
		kind := corev1.EventTypeNormal
		switch departure.Event {
		case "":
			p.clusters = append(p.clusters, entryOf(target.Key, string(c.UID), status.Problem{Reason: v1alpha1.ReasonLeaving, Message: departure.Why}))
			p.again(reconciler.UnreadyInterval)
			continue
		case users.EventKept:
			if !u.Status.Owns(c) { // also a cluster that an earlier reconcile has left
				continue
			}
		case policy.EventOrphaned:
			kind = corev1.EventTypeWarning
		}
		p.Events.Eventf(u, nil, kind, departure.Event, "DeleteUser", "%s", reconciler.Note(fmt.Sprintf("user %q on %s: %s", u.Username(), target.Key, departure.Why)))
	}
}

// remove deletes the user from one broker, if this object owns it.
func (p *pass) remove(ctx context.Context, target target.Target) (departure users.Departure, err error) {
	if target.Cluster.Spec.Stopped() {
		return departure, fmt.Errorf("WorkloadCluster %s is stopped (replicas is 0)", target.Cluster.Name)
	}
	v, err := p.begin(ctx, target)
	if err != nil {
		return departure, err
	}
	err = v.connected(ctx, func(api observe.Broker) error {
		if _, err := v.observe(ctx, api, decisionAge); err != nil {
			return err
		}
		if departure = users.Depart(v.in, p.Now()); departure.Event != users.EventRemoved || v.in.Have == nil {
			return nil
		}
		defer api.WroteUser(p.object.Username())
		ctx := writelog.WithReason(ctx, "the WorkloadUser is deleted, or no longer applies to the cluster")
		if err := broker.Unprotect(ctx, api, p.object.Username(), v.in.Have); err != nil {
			return err
		}
		return broker.UnlessGone(api.DeleteUser(ctx, p.object.Username()))
	})
	return departure, err
}
