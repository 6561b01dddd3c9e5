package controllers

import (
	"context"
	"errors"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/object"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
)

// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingadmissionpolicybindings,resourceNames=kept-data.rabbitmq.warren.dev,verbs=get

// hold sees to it that a cluster can be deleted while Warren is away, and that its data then go or stay as its spec says. It waits for Warren only until the data
// that are to go with it belong to it, and while its StatefulSet is made anew. It answers what status.ownsData is to be: before the finalizer goes it is true, and
// while it is and the spec says that the data are to stay, the API server refuses the deletion (config/crd/data_guard.yaml).
func (r *WorkloadClusterReconciler) hold(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster) (ownsData bool, err error) {
	next := desired.NextHold(c, seen.StatefulSet, seen.Claims)
	switch next.Verb {
	case desired.HoldRest:
		return next.OwnsData, nil
	case desired.HoldBegin:
		return next.OwnsData, r.Writer.AddFinalizer(ctx, c, v1alpha1.FinalizerWorkloadCluster)
	}
	settled, err := r.settle(ctx, c)
	switch {
	case apierrors.IsConflict(err):
		return false, err
	case err != nil: // it goes on nevertheless
		ctrl.LoggerFrom(ctx).Error(err, "the volumes do not have the owners that storage.deletionPolicy wants")
	case settled && (c.Status.OwnsData || !desired.TakesData(c)):
		return desired.TakesData(c), r.Writer.RemoveFinalizer(ctx, c, v1alpha1.FinalizerWorkloadCluster, v1alpha1.FinalizerPods)
	}
	return next.OwnsData, nil
}

// settle takes one step towards a cluster that needs no Warren to go, and says whether it is one.
func (r *WorkloadClusterReconciler) settle(ctx context.Context, c *v1alpha1.WorkloadCluster) (bool, error) {
	if slices.Contains(c.Finalizers, v1alpha1.FinalizerPods) {
		if edits, waits, err := r.Reader.Ownerless(ctx, c); err != nil || waits != "" || len(edits) > 0 {
			return false, err
		}
	}
	edits, waits, err := r.Reader.Unsettled(ctx, c)
	if err != nil || waits != "" {
		return false, err
	}
	goes := desired.TakesData(c)
	if len(edits) > 0 {
		if _, set := edits[0].After.(*appsv1.StatefulSet); goes && (set || c.Spec.Paused) {
			return false, nil // the pass does it. A pause keeps nothing from being kept.
		}
		return false, r.Writer.Edits(ctx, edits)
	}
	if !goes {
		return true, nil
	}
	guarded, err := r.Reader.Guarded(ctx)
	if err == nil && !guarded {
		err = errors.New("the ValidatingAdmissionPolicy that comes with the CustomResourceDefinitions is missing (config/crd/data_guard.yaml): until it is there, the cluster cannot be deleted without Warren")
	}
	return guarded, err
}

// finalize lets a cluster go once what becomes of its pods and data is as the spec says in the end; at once if they are to be left
// (kubectl delete --cascade=orphan).
func (r *WorkloadClusterReconciler) finalize(ctx context.Context, c *v1alpha1.WorkloadCluster) (ctrl.Result, error) {
	ours := func(finalizer string) bool {
		return finalizer == v1alpha1.FinalizerWorkloadCluster || finalizer == v1alpha1.FinalizerPods
	}
	if !slices.ContainsFunc(c.Finalizers, ours) {
		return ctrl.Result{}, nil
	}
	if !slices.Contains(c.Finalizers, metav1.FinalizerOrphanDependents) {
		seen, err := r.Reader.Cluster(ctx, c)
		if err == nil { // before the StatefulSet is told to take its claims along
			err = r.adoptVolumes(ctx, c, seen, true)
		}
		if err != nil {
			return reconciler.AfterWrite(err)
		}
		for _, unsettled := range []func(context.Context, *v1alpha1.WorkloadCluster) ([]object.Edit, string, error){r.Reader.Ownerless, r.Reader.Unsettled} {
			edits, waits, err := unsettled(ctx, c)
			if err == nil {
				err = r.Writer.Edits(ctx, edits)
			}
			if err != nil {
				return reconciler.AfterWrite(err)
			}
			if len(edits) > 0 || waits != "" {
				ctrl.LoggerFrom(ctx).Info("deletion waits until what becomes of pods and data is as the spec says", "because", waits)
				return ctrl.Result{RequeueAfter: time.Second}, nil
			}
		}
	}
	return reconciler.AfterWrite(r.Writer.RemoveFinalizer(ctx, c, v1alpha1.FinalizerWorkloadCluster, v1alpha1.FinalizerPods))
}
