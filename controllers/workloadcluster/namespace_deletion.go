package workloadcluster

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get;list;watch

// namespaceDeletion ends the reconcile if the namespace is being deleted.
func (r *Reconciler) namespaceDeletion(ctx context.Context, s *state) error {
	goes, err := NamespaceGoes(ctx, r.Reader, s.Object.Namespace, s.Pods)
	if goes {
		err = r.goWithNamespace(ctx, s.Pods)
	}
	if goes || err != nil {
		return reconciler.Stop(ctrl.Result{}, err)
	}
	return nil
}

// goWithNamespace stops the nodes of a cluster whose namespace is being deleted. Kubernetes deletes the pods before all else, but only some seconds
// after the namespace, and looks again minutes later if they are still there then. Nothing new can be made in such a namespace.
func (r *Reconciler) goWithNamespace(ctx context.Context, pods []corev1.Pod) error {
	for i := range pods {
		if pod := &pods[i]; pod.DeletionTimestamp.IsZero() {
			pod.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Pod"))
			if err := r.Writer.Delete(ctx, pod); err != nil {
				return err
			}
		}
	}
	return nil
}

// goes lets through namespaces that are being deleted.
var goes = predicate.Funcs{
	CreateFunc: func(e event.CreateEvent) bool { return !e.Object.GetDeletionTimestamp().IsZero() },
	UpdateFunc: func(e event.UpdateEvent) bool {
		return e.ObjectOld.GetDeletionTimestamp().IsZero() && !e.ObjectNew.GetDeletionTimestamp().IsZero()
	},
	DeleteFunc: func(event.DeleteEvent) bool { return false },
}

// clustersIn asks for all clusters of a namespace.
func (r *Reconciler) clustersIn(ctx context.Context, namespace client.Object) (out []reconcile.Request) {
	var list v1alpha1.WorkloadClusterList
	if err := r.Reader.Cached.List(ctx, &list, client.InNamespace(namespace.GetName())); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list the WorkloadClusters of a terminating namespace; Kubernetes deletes their pods")
		return nil
	}
	for i := range list.Items {
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&list.Items[i])})
	}
	return out
}

// NamespaceGoes tells whether a namespace is being deleted with all in it. Without an informer the API server is asked, but only when
// a pod stops: that is the first that shows.
func NamespaceGoes(ctx context.Context, r observe.Reader, namespace string, pods []corev1.Pod) (bool, error) {
	podStops := slices.ContainsFunc(pods, func(p corev1.Pod) bool { return !p.DeletionTimestamp.IsZero() })
	if r.Namespaced && !podStops {
		return false, nil
	}
	return r.Terminating(ctx, namespace)
}
