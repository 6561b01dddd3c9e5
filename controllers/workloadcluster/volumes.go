package workloadcluster

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get;list;watch;patch

// volumes adopts the claims that were there before their pods, as those restored from snapshots, unless held. Those that may hold the data of another
// node are protected from deletion, held or not.
func (r *Reconciler) volumes(ctx context.Context, s *state) error {
	claims, err := UnseenClaims(ctx, r.Reader, s)
	if err != nil {
		return err
	}
	if err := r.Writer.Edits(ctx, desired.PlanClaims(s.Object, s.Pods, append(claims, s.Claims...), !s.holds.Objects)); err != nil {
		return err
	}
	for _, pod := range s.Pods {
		name, check := desired.ClaimOfPod(s.Object, pod.Name), desired.DataCheckOf(pod)
		unprotected := func(claim corev1.PersistentVolumeClaim) bool { return claim.Name == name && !desired.Protected(&claim) }
		if check.Foreign != "" && slices.ContainsFunc(s.Claims, unprotected) {
			r.Events.Eventf(s.Object, nil, corev1.EventTypeWarning, v1alpha1.ReasonForeignData, "Protect", "%s", reconciler.Note(
				"PersistentVolumeClaim "+name+" holds the data of another node in the directory "+check.Foreign+", and is never deleted"))
		}
	}
	return nil
}

// growVolumes takes the next step of a growth, after all else is as the spec says. The StatefulSet goes last, when every
// claim has been accepted by the API server: a refusal leaves the cluster as it was.
func (r *Reconciler) growVolumes(ctx context.Context, s *state, growth desired.Growth) (changed []string, problem *status.Problem, err error) {
	ctx = writelog.WithReason(ctx, "spec.storage changed")
	for _, edit := range growth.Claims {
		err := r.Writer.Edits(ctx, []object.Edit{edit})
		switch {
		case apierrors.IsConflict(err): // decided on what it is no more; the informer's event brings the next pass
			return changed, nil, nil
		case apierrors.IsForbidden(err) || apierrors.IsInvalid(err):
			return changed, &status.Problem{Reason: v1alpha1.ReasonGrowthRefused, Message: fmt.Sprintf(
				"the PersistentVolumeClaims cannot be expanded: %v. Revert storage.size, or correct the cause, "+
					"such as allowVolumeExpansion of the StorageClass or a quota", err)}, nil
		case err != nil:
			return changed, nil, err
		}
		changed = append(changed, "PersistentVolumeClaim "+edit.After.GetName())
	}
	if !growth.Replace {
		return changed, nil, nil
	}
	if err := r.Writer.AddFinalizer(ctx, s.Object, v1alpha1.FinalizerPods); err != nil {
		return changed, nil, err
	}
	if err := r.Writer.Orphan(ctx, s.StatefulSet); err != nil {
		return changed, nil, err
	}
	return append(changed, "StatefulSet "+s.StatefulSet.Name+" (being recreated; its pods keep running)"), nil, nil
}

// discardClaims deletes claims that never had a volume, so that the new StatefulSet creates them from the corrected spec.
func (r *Reconciler) discardClaims(ctx context.Context, s *state, claims []corev1.PersistentVolumeClaim) error {
	// The informer may lack a StatefulSet that was just created, and already have its claims.
	if !s.Absent[object.Key{Kind: "StatefulSet", Name: desired.StatefulSetName(s.Object)}] {
		return nil
	}

	ctx = writelog.WithReason(ctx, "it has no volume, and differs from spec.storage")
	for i := range claims {
		if err := r.Writer.DeleteUnchanged(ctx, &claims[i]); err != nil {
			return err
		}
	}
	return nil
}

// begun is the cluster without its pause while Warren owes it a StatefulSet: pods that stop would not come back.
func begun(s *state) *v1alpha1.WorkloadCluster {
	c := s.Object
	if !c.Spec.Paused || s.StatefulSet != nil || !slices.Contains(c.Finalizers, v1alpha1.FinalizerPods) && !desired.Adopting(c) {
		return c
	}
	out := c.DeepCopy()
	out.Spec.Paused = false
	return out
}

// UnseenClaims are those that pods have got a host with, and that the informers do not have: a StatefulSet takes a claim of the right name as it is, without labels.
// Of a cluster that is being deleted, pods without a host count too.
func UnseenClaims(ctx context.Context, r observe.Reader, s *state) (out []corev1.PersistentVolumeClaim, err error) {
	c := s.Object
	for _, pod := range s.Pods {
		name := desired.ClaimOfPod(s.Object, pod.Name)
		early := pod.Spec.NodeName == "" && c.DeletionTimestamp.IsZero() // the scheduler may be writing to the claim
		if c.Spec.Storage.Ephemeral || early || slices.ContainsFunc(s.Claims, func(claim corev1.PersistentVolumeClaim) bool { return claim.Name == name }) {
			continue
		}
		var claim corev1.PersistentVolumeClaim
		found, err := r.Get(ctx, c.Namespace, name, &claim)
		if err != nil {
			return nil, err
		}
		if found {
			out = append(out, claim)
		}
	}
	return out, nil
}
