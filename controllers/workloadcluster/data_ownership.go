package workloadcluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingadmissionpolicybindings,resourceNames=kept-data.rabbitmq.warren.dev,verbs=get

// dataOwnership keeps finalizers and owner references as storage.deletionPolicy requires.
func (r *Reconciler) dataOwnership(ctx context.Context, s *state) (err error) {
	if s.OwnsData, err = r.hold(ctx, s); err != nil {
		return reconciler.Stop(reconciler.AfterWrite(err))
	}
	return nil
}

// hold sees to it that a cluster can be deleted while Warren is away, and that its data then go or stay as its spec says. It waits for Warren only until the data
// that are to go with it belong to it, and while its StatefulSet is made anew. It answers what status.ownsData is to be: before the finalizer goes it is true, and
// while it is and the spec says that the data are to stay, the API server refuses the deletion (config/crd/data_guard.yaml).
func (r *Reconciler) hold(ctx context.Context, s *state) (ownsData bool, err error) {
	c := s.Object
	next := desired.NextHold(c, s.StatefulSet, s.Claims)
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
		ctrl.LoggerFrom(ctx).Error(err, "cannot set the owner references that storage.deletionPolicy requires on the volumes")
	case settled && (c.Status.OwnsData || !desired.TakesData(c)):
		return desired.TakesData(c), r.Writer.RemoveFinalizer(ctx, c, v1alpha1.FinalizerWorkloadCluster, v1alpha1.FinalizerPods)
	}
	return next.OwnsData, nil
}

// settle takes one step towards a cluster that needs no Warren to go, and says whether it is one.
func (r *Reconciler) settle(ctx context.Context, c *v1alpha1.WorkloadCluster) (bool, error) {
	if slices.Contains(c.Finalizers, v1alpha1.FinalizerPods) {
		if edits, waits, err := Ownerless(ctx, r.Reader, c); err != nil || waits != "" || len(edits) > 0 {
			return false, err
		}
	}
	edits, waits, err := Unsettled(ctx, r.Reader, c)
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
	guarded, err := Guarded(ctx, r.Reader)
	if err == nil && !guarded {
		err = errors.New("the ValidatingAdmissionPolicy that ships with the CustomResourceDefinitions is missing (config/crd/data_guard.yaml): until " +
			"it is installed, the cluster cannot be deleted without the operator")
	}
	return guarded, err
}

// finalize lets a cluster go once what becomes of its pods and data is as the spec says in the end; at once if they are to be left
// (kubectl delete --cascade=orphan).
func (r *Reconciler) finalize(ctx context.Context, c *v1alpha1.WorkloadCluster) (ctrl.Result, error) {
	if desired.Adopting(c) {
		return r.abandon(ctx, c)
	}
	ctx = writelog.WithReason(ctx, "the WorkloadCluster is being deleted")
	ours := func(finalizer string) bool {
		return finalizer == v1alpha1.FinalizerWorkloadCluster || finalizer == v1alpha1.FinalizerPods
	}
	if !slices.ContainsFunc(c.Finalizers, ours) {
		return ctrl.Result{}, nil
	}
	if !slices.Contains(c.Finalizers, metav1.FinalizerOrphanDependents) {
		s, err := observeResources(ctx, r.Reader, c)
		if err == nil { // before the StatefulSet is told to take its claims along
			s.holds.Objects = true
			err = r.volumes(ctx, s)
		}
		if err != nil {
			return reconciler.AfterWrite(err)
		}
		for _, check := range []dataCheck{Ownerless, Unsettled} {
			edits, waits, err := check(ctx, r.Reader, c)
			if err == nil {
				err = r.Writer.Edits(ctx, edits)
			}
			if err != nil {
				return reconciler.AfterWrite(err)
			}
			if len(edits) > 0 || waits != "" {
				ctrl.LoggerFrom(ctx).Info("deletion is waiting until the owner references of pods and volumes match storage.deletionPolicy", "because", waits)
				return ctrl.Result{RequeueAfter: time.Second}, nil
			}
		}
	}
	return reconciler.AfterWrite(r.Writer.RemoveFinalizer(ctx, c, v1alpha1.FinalizerWorkloadCluster, v1alpha1.FinalizerPods))
}

// dataCheck returns the edits that make pods and data follow the deletion policy, or what it waits for.
type dataCheck func(context.Context, observe.Reader, *v1alpha1.WorkloadCluster) ([]object.Edit, string, error)

// Unsettled is what becomes of a cluster's data against its spec if the cluster goes now: the changes that make it right, or else what
// Kubernetes has yet to carry out. The API server is asked, since informers may lag behind, and what is deleted does not come back.
func Unsettled(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (edits []object.Edit, waits string, err error) {
	set := &appsv1.StatefulSet{}
	found, err := r.Get(ctx, c.Namespace, desired.StatefulSetName(c), set)
	if err != nil {
		return nil, "", err
	}
	ours, goes := found && metav1.IsControlledBy(set, c), !c.DeletionTimestamp.IsZero()
	switch {
	case found && goes && len(set.OwnerReferences) == 0 && set.Labels[v1alpha1.LabelCluster] == c.Name:
		return nil, "", nil // the garbage collector has taken the owner off all that is to be left
	case ours && !set.DeletionTimestamp.IsZero():
		return nil, "the StatefulSet is being recreated", nil
	case !ours && !goes && (desired.TakesData(c) || slices.Contains(c.Finalizers, v1alpha1.FinalizerPods)):
		return nil, "the StatefulSet does not exist yet", nil
	case !ours:
		set = nil
	}
	return unsettled(ctx, r, c, set)
}

func unsettled(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet) (edits []object.Edit, waits string, err error) {
	secrets, err := secretsOfData(ctx, r, c)
	if err != nil {
		return nil, "", err
	}
	if edits = desired.SettleData(c, set, secrets...); len(edits) > 0 || set == nil {
		return edits, "", nil
	}
	if set.Status.ObservedGeneration < set.Generation {
		return nil, "the StatefulSet controller has not observed its last change", nil
	}
	var claims corev1.PersistentVolumeClaimList
	if err := r.Direct.List(ctx, &claims, client.InNamespace(c.Namespace), client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return nil, "", fmt.Errorf("list PersistentVolumeClaims: %w", err)
	}
	return desired.SettleClaims(c, set, claims.Items), "", nil
}

// guard is the binding of the policy in config/crd/data_guard.yaml.
const guard = "kept-data.rabbitmq.warren.dev"

// Guarded tells whether the API server refuses to delete clusters whose data would go against their spec. Who works in some namespaces only may not ask,
// and takes it for granted.
func Guarded(ctx context.Context, r observe.Reader) (bool, error) {
	binding := &metav1.PartialObjectMetadata{}
	binding.SetGroupVersionKind(admissionv1.SchemeGroupVersion.WithKind("ValidatingAdmissionPolicyBinding"))
	found, err := r.Get(ctx, "", guard, binding)
	if apierrors.IsForbidden(err) {
		return true, nil
	}
	return found, err
}

// secretsOfData are those without which a cluster's volumes are of no use, nil for one that is not there, and the backups of its definitions.
func secretsOfData(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) ([]*corev1.Secret, error) {
	secrets := []*corev1.Secret{{}, {}}
	for i, name := range []string{desired.CookieSecretName(c.Name), desired.AdminSecretName(c.Name)} {
		found, err := r.Get(ctx, c.Namespace, name, secrets[i])
		if err != nil {
			return nil, err
		}
		if !found {
			secrets[i] = nil
		}
	}
	backups, err := Backups(ctx, r, c)
	return append(secrets, backups...), err
}

// Ownerless are the changes after which pods and volumes that belong to nobody, while their StatefulSet is made anew, go with the cluster as its spec says;
// or else what Kubernetes has yet to carry out.
func Ownerless(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (edits []object.Edit, waits string, err error) {
	set := &appsv1.StatefulSet{}
	found, err := r.Get(ctx, c.Namespace, desired.StatefulSetName(c), set)
	if err != nil {
		return nil, "", err
	}
	if found && slices.Contains(set.Finalizers, metav1.FinalizerOrphanDependents) {
		return nil, "the StatefulSet has not orphaned its pods yet", nil
	}
	of := []client.ListOption{client.InNamespace(c.Namespace), client.MatchingLabels(desired.SelectorLabels(c.Name))}
	var pods corev1.PodList
	if err := r.Direct.List(ctx, &pods, of...); err != nil {
		return nil, "", fmt.Errorf("list pods: %w", err)
	}
	var claims corev1.PersistentVolumeClaimList
	if !found { // a StatefulSet says what becomes of them
		if err := r.Direct.List(ctx, &claims, of...); err != nil {
			return nil, "", fmt.Errorf("list PersistentVolumeClaims: %w", err)
		}
	}
	return desired.TakeAlong(c, pods.Items, claims.Items), "", nil
}
