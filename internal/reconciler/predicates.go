package reconciler

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// ReadinessMoved lets through clusters that appear, vanish, or change their readiness.
var ReadinessMoved = predicate.Funcs{
	UpdateFunc: func(e event.UpdateEvent) bool {
		was, is := e.ObjectOld.(*v1alpha1.WorkloadCluster), e.ObjectNew.(*v1alpha1.WorkloadCluster)
		ready := func(c *v1alpha1.WorkloadCluster) bool {
			return meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)
		}
		return was.DeletionTimestamp.IsZero() != is.DeletionTimestamp.IsZero() || ready(was) != ready(is)
	},
}

// GrantsMoved lets through clusters that other QueuePolicies may be for now.
var GrantsMoved = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	DeleteFunc: func(event.DeleteEvent) bool { return false },
	UpdateFunc: func(e event.UpdateEvent) bool {
		was, is := e.ObjectOld.(*v1alpha1.WorkloadCluster), e.ObjectNew.(*v1alpha1.WorkloadCluster)
		return !maps.Equal(was.Labels, is.Labels) ||
			!slices.Equal(was.Spec.Access.PolicyNamespaces, is.Spec.Access.PolicyNamespaces) ||
			!slices.Equal(was.Spec.Access.UserNamespaces, is.Spec.Access.UserNamespaces) ||
			!slices.Equal(was.Spec.Access.MigrationNamespaces, is.Spec.Access.MigrationNamespaces)
	},
}

// ClusterOf asks for the cluster that an object belongs to.
func ClusterOf(_ context.Context, object client.Object) (out []reconcile.Request) {
	for _, name := range observe.ClusterOf(object) {
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: object.GetNamespace(), Name: name}})
	}
	return out
}
