package desired

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// This file decides which part of spec.storage has taken effect. The rest can be corrected.

// annotationStorage holds ClaimTemplate.CreatedFor on the StatefulSet.
const annotationStorage = "rabbitmq.warren.dev/storage"

func storageOf(c *v1alpha1.WorkloadCluster) string {
	return c.Spec.Storage.Size.String() + "/" + c.Spec.Storage.ClassName
}

// hasVolume is also true while a claim is being bound, and after its volume was lost.
func hasVolume(claim corev1.PersistentVolumeClaim) bool {
	return claim.Spec.VolumeName != "" || claim.Status.Phase != corev1.ClaimPending || len(claim.Status.Capacity) > 0
}

// BoundClaims returns the claims that have a volume.
func BoundClaims(claims []corev1.PersistentVolumeClaim) []corev1.PersistentVolumeClaim {
	return slices.DeleteFunc(slices.Clone(claims), func(claim corev1.PersistentVolumeClaim) bool { return !hasVolume(claim) })
}

// blank reports whether a claim neither has data nor refers to any, so that deleting it loses nothing.
func blank(claim corev1.PersistentVolumeClaim) bool {
	refersToData := claim.Spec.DataSource != nil || claim.Spec.DataSourceRef != nil || claim.Spec.Selector != nil
	return !hasVolume(claim) && !refersToData && !Protected(&claim)
}

func allBlank(claims []corev1.PersistentVolumeClaim) bool {
	withData := slices.DeleteFunc(slices.Clone(claims), blank)
	return len(claims) > 0 && len(withData) == 0
}

// mistakenClaims returns the blank claims that differ from the spec. If the spec names no class, any class differs: a claim does not
// show whether it got its class by default.
func mistakenClaims(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) []corev1.PersistentVolumeClaim {
	var mistaken []corev1.PersistentVolumeClaim
	for _, claim := range claims {
		matches := className(&claim) == c.Spec.Storage.ClassName && c.Spec.Storage.Size.Equal(requested(&claim))
		if blank(claim) && !matches && claim.DeletionTimestamp.IsZero() {
			mistaken = append(mistaken, claim)
		}
	}
	return mistaken
}

// outdated reports whether the StatefulSet has to be recreated with another claim template.
func (t ClaimTemplate) outdated(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) bool {
	// Any difference then comes from admission, which would change the next StatefulSet too.
	if t.CreatedFor == storageOf(c) {
		return false
	}
	if !t.Size.Equal(c.Spec.Storage.Size) {
		return true
	}

	awaitsVolume := len(claims) == 0 || slices.ContainsFunc(claims, blank)
	return awaitsVolume && t.ClassName != c.Spec.Storage.ClassName
}

// gettingOwners reports whether the owner references of the claims are about to change.
func gettingOwners(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, claims []corev1.PersistentVolumeClaim) bool {
	// They get an owner only when all are bound, which may need the corrected claim template.
	if TakesData(c) && Unbound(c, set, claims) {
		return false
	}
	return !settled(c, set, claims)
}

// expansionFails reports whether the storage has rejected the size that a claim requests.
func expansionFails(claim *corev1.PersistentVolumeClaim) bool {
	return infeasible(claim) || slices.ContainsFunc(claim.Status.Conditions, func(c corev1.PersistentVolumeClaimCondition) bool {
		return c.Type == corev1.PersistentVolumeClaimControllerResizeError && c.Status == corev1.ConditionTrue
	})
}

// asksTooMuch reports whether a failed expansion is to be retried with a smaller size. Kubernetes accepts a lower request only if it is
// still above the capacity.
func asksTooMuch(claim *corev1.PersistentVolumeClaim, size resource.Quantity) bool {
	return expansionFails(claim) && size.Cmp(requested(claim)) < 0 && size.Cmp(*claim.Status.Capacity.Storage()) > 0
}

// SizeInEffect returns the last storage.size that all bound volumes have reached; nil if none is bound.
func SizeInEffect(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) *resource.Quantity {
	if !c.Spec.Stopped() {
		claims = ClaimsOfNodes(c, claims) // the volumes of removed nodes do not grow
	}

	var sizes []resource.Quantity
	for i := range claims {
		// The request counts too: the storage may have provided more than that, and still reject a larger one.
		if capacity, known := claims[i].Status.Capacity[corev1.ResourceStorage]; known {
			sizes = append(sizes, capacity, requested(&claims[i]))
		}
	}
	if len(sizes) == 0 {
		return nil
	}

	smallest := slices.MinFunc(sizes, func(a, b resource.Quantity) int { return a.Cmp(b) })
	if smallest.Cmp(c.Spec.Storage.Size) >= 0 {
		return new(c.Spec.Storage.Size)
	}

	// An expansion is incomplete. The spec that a revert restores may be below the size of every volume.
	if previous := c.Status.Storage; previous != nil && previous.Size != nil && previous.Size.Cmp(smallest) < 0 {
		return previous.Size
	}
	return &smallest
}
