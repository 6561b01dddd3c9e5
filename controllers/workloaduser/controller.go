// Package workloaduser reconciles WorkloadUsers.
package workloaduser

import (
	"context"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/users"
)

// Reconciler keeps the brokers' users, and their Secrets, as the WorkloadUsers specify.
type Reconciler struct{ reconciler.Options }

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadusers,verbs=list;watch;patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadusers/status,verbs=patch

// Reconcile leaves the clusters that are no longer selected, publishes the Secrets, visits the selected clusters, and writes the status.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	ctx = writelog.WithReason(ctx, "the WorkloadUser requires it")
	u := &v1alpha1.WorkloadUser{}
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, u); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return ctrl.Result{}, err
	}
	rivals, err := r.rivals(ctx, u)
	if err != nil {
		return ctrl.Result{}, err
	}
	p := &pass{Reconciler: r, outcome: outcome{object: u, binding: u.Status.Binding}, rivals: rivals, next: r.PollInterval}
	p.revocations = map[string][]string{}
	for _, recorded := range u.Status.Revocations {
		p.revocations[recorded.Cluster] = recorded.VHosts
	}
	if found, err := p.findCopies(ctx, clusters); err != nil {
		return ctrl.Result{}, err
	} else if len(found) > 0 {
		return p.recordCopies(ctx, found)
	}
	if found := p.findRestored(ctx, clusters); len(found) > 0 {
		return p.recordCopies(ctx, found)
	}
	if !u.DeletionTimestamp.IsZero() {
		return p.finalize(ctx, clusters)
	}
	if err := r.Writer.AddFinalizer(ctx, u, v1alpha1.FinalizerWorkloadUser); err != nil {
		return reconciler.AfterWrite(err)
	}
	p.leaveAll(ctx, clusters)
	if err := p.visitAll(ctx, clusters); err != nil {
		return reconciler.AfterWrite(err)
	}
	p.clusters = append(p.clusters, p.ungranted...)
	return p.report(ctx)
}

// pass is one reconcile.
type pass struct {
	*Reconciler
	outcome
	rivals []*v1alpha1.WorkloadUser
	// ungranted are the clusters that have a copy of the user, and do not grant the namespace.
	ungranted []v1alpha1.ClusterUserStatus
	// password that all clusters get, or its hash. secretsChanged: it may be new, so a broker that differs has not drifted.
	password, hash string
	secretsChanged bool
	// stored: the password is in its Secret, so the brokers get it even if another Secret cannot be written.
	stored bool
	// next is the time until the next reconcile.
	next time.Duration
}

func (p *pass) visitAll(ctx context.Context, clusters []*v1alpha1.WorkloadCluster) error {
	var targets []target.Target
	if targets, p.problem = users.UserTargets(p.object, clusters); p.problem != nil {
		for _, c := range clusters { // the selector matches too many: the ownership that is recorded stays
			if p.object.Status.Owns(c) && users.UserIsFor(p.object, c) {
				p.clusters = append(p.clusters, entryOf(target.ClusterKey(c.Namespace, c.Name), string(c.UID), *p.problem))
			}
		}
		return nil
	}
	var visits []*visit
	for _, target := range targets {
		// A cluster that revoked its grant is still named by clusterRef, and keeps the entry of its departure.
		if slices.ContainsFunc(p.clusters, func(c v1alpha1.ClusterUserStatus) bool { return c.Cluster == target.Key }) {
			continue
		}
		v, err := p.begin(ctx, target)
		if err != nil {
			return err
		}
		visits = append(visits, v)
	}
	if slices.ContainsFunc(visits, func(v *visit) bool { return v.blocker == nil }) {
		var err error
		if p.problem, err = p.publish(ctx, visits); apierrors.IsConflict(err) {
			return err
		} else if err != nil {
			p.problem = &status.Problem{Reason: v1alpha1.ReasonApplyFailed, Message: err.Error()}
		}
	}
	for _, v := range visits {
		p.clusters = append(p.clusters, v.run(ctx))
	}
	return nil
}

// again requests the next reconcile within this time.
func (p *pass) again(after time.Duration) { p.next = min(p.next, after) }

func (p *pass) report(ctx context.Context) (ctrl.Result, error) {
	before := p.object.Status.Conditions
	next := p.status(p.Now())
	written, err := p.Writer.UserStatus(ctx, p.object, next)
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	if written {
		reconciler.Announce(p.Events, p.object, before, next.Conditions)
	}
	return ctrl.Result{RequeueAfter: reconciler.Later(p.next)}, nil
}
