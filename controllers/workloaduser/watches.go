package workloaduser

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/users"
)

// The informer indexes: WorkloadUsers by username and by cluster, and Secrets by WorkloadUser.
const (
	indexUsername = "username"
	indexCluster  = "userCluster"
	indexOwner    = "workloadUser"
	// anyCluster is the value of indexCluster for a clusterSelector.
	anyCluster = "*"
)

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(manager ctrl.Manager) error {
	ctx, indexer := context.Background(), manager.GetFieldIndexer()
	err := errors.Join(
		indexer.IndexField(ctx, &v1alpha1.WorkloadUser{}, indexUsername, usernameOf),
		indexer.IndexField(ctx, &v1alpha1.WorkloadUser{}, indexCluster, clusterOf),
		indexer.IndexField(ctx, &corev1.Secret{}, indexOwner, ownerOf),
	)
	if err != nil {
		return err
	}
	return ctrl.NewControllerManagedBy(manager).
		For(&v1alpha1.WorkloadUser{}, builder.WithPredicates(predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))).
		Watches(&v1alpha1.WorkloadUser{}, r.enqueue(indexUsername, usernameOf), builder.WithPredicates(ownershipMoved)).
		Watches(&v1alpha1.WorkloadCluster{}, r.enqueue(indexCluster, func(c client.Object) []string {
			return []string{target.ClusterKey(c.GetNamespace(), c.GetName()), anyCluster}
		}), builder.WithPredicates(predicate.Or(reconciler.ReadinessMoved, reconciler.GrantsMoved))).
		Watches(&corev1.Secret{}, reconciler.Together{EventHandler: handler.EnqueueRequestsFromMapFunc(requestOwner)}).
		WithOptions(r.ControllerOptions()).
		Complete(r.Wrapped(r.ReportingFailures(r, &v1alpha1.WorkloadUser{}), &v1alpha1.WorkloadUser{}))
}

func usernameOf(o client.Object) []string { return []string{o.(*v1alpha1.WorkloadUser).Username()} }

func clusterOf(o client.Object) []string {
	u := o.(*v1alpha1.WorkloadUser)
	out := []string{cmp.Or(users.UserRefKey(u), anyCluster)}
	for _, c := range u.Status.Clusters {
		if c.Copied {
			out = append(out, c.Cluster)
		}
	}
	return out
}

func ownerOf(secret client.Object) []string {
	if name := secret.GetLabels()[v1alpha1.LabelUser]; name != "" {
		return []string{name}
	}
	return nil
}

func requestOwner(_ context.Context, secret client.Object) (out []reconcile.Request) {
	for _, name := range ownerOf(secret) {
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: secret.GetNamespace(), Name: name}})
	}
	return out
}

// ownershipMoved passes the events after which another WorkloadUser may own the username.
var ownershipMoved = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(e event.UpdateEvent) bool {
		was, is := e.ObjectOld.(*v1alpha1.WorkloadUser), e.ObjectNew.(*v1alpha1.WorkloadUser)
		return was.DeletionTimestamp.IsZero() != is.DeletionTimestamp.IsZero() ||
			!slices.EqualFunc(was.Status.Clusters, is.Status.Clusters, func(a, b v1alpha1.ClusterUserStatus) bool { return a.OwnedIn == b.OwnedIn })
	},
}

// enqueue requests the WorkloadUsers that an index has under the values of an object.
func (r *Reconciler) enqueue(index string, values client.IndexerFunc) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, o client.Object) (out []reconcile.Request) {
		for _, value := range values(o) {
			found, err := r.indexed(ctx, index, value)
			if err != nil {
				ctrl.LoggerFrom(ctx).Error(err, "WorkloadUsers will see a change only at their next poll")
			}
			for _, u := range found {
				out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(u)})
			}
		}
		return out
	})
}

// indexed returns the informer's own objects, which must not be changed.
func (r *Reconciler) indexed(ctx context.Context, index, value string) (out []*v1alpha1.WorkloadUser, err error) {
	var list v1alpha1.WorkloadUserList
	if err := r.Reader.Cached.List(ctx, &list, client.MatchingFields{index: value}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list WorkloadUsers by %s: %w", index, err)
	}
	for i := range list.Items {
		out = append(out, &list.Items[i])
	}
	return out, nil
}

// rivals are the other WorkloadUsers with the same username.
func (r *Reconciler) rivals(ctx context.Context, u *v1alpha1.WorkloadUser) ([]*v1alpha1.WorkloadUser, error) {
	all, err := r.indexed(ctx, indexUsername, u.Username())
	return slices.DeleteFunc(all, func(other *v1alpha1.WorkloadUser) bool { return other.Namespace == u.Namespace && other.Name == u.Name }), err
}
