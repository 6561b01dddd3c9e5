package workloaduser

import (
	"context"
	"fmt"
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/users"
)

// findCopies looks for the user on the targets of splits, where a copy has the marker of this object. It returns the entries that
// record the ownership of new copies, and notes those on clusters that do not grant the namespace.
func (p *pass) findCopies(ctx context.Context, clusters []*v1alpha1.WorkloadCluster) (found []v1alpha1.ClusterUserStatus, err error) {
	u, maxAge := p.object, p.PollInterval
	if !u.DeletionTimestamp.IsZero() {
		maxAge = decisionAge
		if u.Spec.DeletionPolicy == v1alpha1.RetainOnDelete || u.Annotations[v1alpha1.AnnotationOrphan] == "true" {
			return nil, nil
		}
	}
	if u.Spec.ClusterRef == nil {
		return nil, nil
	}
	splits, err := p.splits(ctx)
	if err != nil {
		return nil, err
	}
	for _, target := range users.Candidates(u, splits, clusters) {
		inherits := func(vhosts []string) bool { return users.Inherits(u, target, vhosts, splits, clusters) }
		switch c := target.Cluster; {
		case !p.hasCopy(ctx, target, maxAge) && !p.needsCopy(ctx, target, inherits):
		case c.GrantsUsers(u.Namespace):
			found = append(found, v1alpha1.ClusterUserStatus{Cluster: target.Key, OwnedIn: string(c.UID), Copied: true,
				Reason: v1alpha1.ReasonPending, Message: "a ClusterSplit has copied the user"})
		default:
			p.ungranted = append(p.ungranted, entryOf(target.Key, "", status.Problem{Reason: v1alpha1.ReasonClusterNotFound,
				Message: fmt.Sprintf("a ClusterSplit has copied the user to this cluster, where it is neither updated nor deleted: "+
					"list namespace %s in the cluster's spec.access.userNamespaces", u.Namespace)}))
		}
	}
	return found, nil
}

// findRestored returns the entries that record the ownership of the users that restores have brought back. That does not wait until the
// spec can be applied, because only an owner takes access away.
func (p *pass) findRestored(ctx context.Context, clusters []*v1alpha1.WorkloadCluster) (found []v1alpha1.ClusterUserStatus) {
	if !p.object.DeletionTimestamp.IsZero() { // it checks all clusters to which it applies
		return nil
	}
	for _, target := range users.Restored(p.object, clusters) {
		if p.hasCopy(ctx, target, p.PollInterval) {
			found = append(found, v1alpha1.ClusterUserStatus{Cluster: target.Key, OwnedIn: string(target.Cluster.UID),
				Reason: v1alpha1.ReasonPending, Message: "a restore has brought the user back"})
		}
	}
	return found
}

// hasCopy is false for a cluster that does not respond. The next reconcile asks again.
func (p *pass) hasCopy(ctx context.Context, target target.Target, maxAge time.Duration) bool {
	api, err := p.Reader.Open(ctx, p.object.Namespace, target, false)
	if err != nil {
		return false
	}
	logins, _, err := api.SharedLogins(ctx, p.object.Username(), maxAge)
	return err == nil && slices.Contains(logins.Users[p.object.Username()].Tags, users.Marker(p.object))
}

// needsCopy reports whether a cluster inherits the user, and has none of that name.
func (p *pass) needsCopy(ctx context.Context, target target.Target, inherits func(vhosts []string) bool) bool {
	api, err := p.Reader.Open(ctx, p.object.Namespace, target, false)
	if err != nil {
		return false
	}

	// The shared reading rules most clusters out. A new one keeps the object from claiming a user that was created a moment ago.
	for _, maxAge := range []time.Duration{p.PollInterval, 0} {
		logins, _, err := api.SharedLogins(ctx, p.object.Username(), maxAge)
		if _, exists := logins.Users[p.object.Username()]; err != nil || exists || !inherits(logins.VHosts) {
			return false
		}
	}
	return true
}

// splits returns the informer's own objects, which must not be changed.
func (p *pass) splits(ctx context.Context) ([]v1alpha1.ClusterSplit, error) {
	if !p.Reader.Kinds.Has("ClusterSplit") {
		return nil, nil
	}
	var list v1alpha1.ClusterSplitList
	if err := p.Reader.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list ClusterSplits: %w", err)
	}
	return list.Items, nil
}

// recordCopies writes the ownership of new copies before any write to their brokers.
func (p *pass) recordCopies(ctx context.Context, found []v1alpha1.ClusterUserStatus) (ctrl.Result, error) {
	next := *p.object.Status.DeepCopy()
	next.Clusters = append(slices.DeleteFunc(next.Clusters, func(old v1alpha1.ClusterUserStatus) bool {
		return slices.ContainsFunc(found, func(c v1alpha1.ClusterUserStatus) bool { return c.Cluster == old.Cluster })
	}), found...)
	if _, err := p.Writer.UserStatus(ctx, p.object, next); err != nil {
		return reconciler.AfterWrite(err)
	}
	return ctrl.Result{RequeueAfter: reconciler.CacheDelay}, nil
}
