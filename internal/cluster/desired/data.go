package desired

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// keepsData tells whether volumes, and the Secrets without which they are of no use, outlive the cluster.
func keepsData(c *v1alpha1.WorkloadCluster) bool {
	return (c.Spec.Storage.DeletionPolicy != v1alpha1.DeleteOnDelete || Adopting(c)) && !c.Spec.Storage.Ephemeral
}

func whenDeleted(c *v1alpha1.WorkloadCluster) appsv1.PersistentVolumeClaimRetentionPolicyType {
	if keepsData(c) {
		return appsv1.RetainPersistentVolumeClaimRetentionPolicyType
	}
	return appsv1.DeletePersistentVolumeClaimRetentionPolicyType
}

// TakesData tells whether the data of a cluster, if it has any, are to go with it.
func TakesData(c *v1alpha1.WorkloadCluster) bool {
	return c.Spec.Storage.DeletionPolicy == v1alpha1.DeleteOnDelete && !c.Spec.Storage.Ephemeral && !Adopting(c)
}

// settled tells whether the data have the owners that the spec wants.
func settled(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, claims []corev1.PersistentVolumeClaim) bool {
	return c.Status.OwnsData == TakesData(c) && len(SettleClaims(c, set, claims)) == 0
}

// HoldVerb is what to do next for a cluster that is to be deleted without Warren some day.
type HoldVerb int

// The verbs.
const (
	// HoldRest: nothing is to be done, or not yet.
	HoldRest HoldVerb = iota
	// HoldBegin puts the finalizer on it, before its data get owners.
	HoldBegin
	// HoldSettle gives the data the owners that the spec wants, and takes the finalizers off when they have them.
	HoldSettle
)

// Hold is what to do next, and what status.ownsData is to be until it is done.
type Hold struct {
	Verb     HoldVerb
	OwnsData bool
}

// NextHold decides on a cluster that is not being deleted, from the StatefulSet and the claims that informers have.
func NextHold(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, claims []corev1.PersistentVolumeClaim) Hold {
	goes, noted, held := TakesData(c), c.Status.OwnsData, slices.Contains(c.Finalizers, v1alpha1.FinalizerWorkloadCluster)
	otherwise := set != nil && len(SettleClaims(c, set, claims)) > 0
	next := Hold{Verb: HoldSettle, OwnsData: noted || goes && held || !goes && otherwise}
	if !held && !slices.Contains(c.Finalizers, v1alpha1.FinalizerPods) {
		switch {
		case goes && c.Spec.Paused, goes == noted && !otherwise: // nothing gets another owner in a pause
			next.Verb = HoldRest
			return next
		case goes && !noted:
			return Hold{Verb: HoldBegin, OwnsData: true}
		}
	}
	if goes && Unbound(c, set, claims) {
		next.Verb = HoldRest
	}
	return next
}

// Unbound tells whether the volumes of a new cluster are still on their way. Who is to delete them with the StatefulSet is written on their claims by its
// controller, while the scheduler writes there where they are to be; one of them loses, and when it is the scheduler, the pod waits for seconds.
func Unbound(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, claims []corev1.PersistentVolumeClaim) bool {
	if !c.Spec.Stopped() {
		claims = ClaimsOfNodes(c, claims)
	}
	unbound := func(claim corev1.PersistentVolumeClaim) bool { return claim.Status.Phase != corev1.ClaimBound }
	deletes := set != nil && retention(set) == appsv1.DeletePersistentVolumeClaimRetentionPolicyType
	return !deletes && (len(claims) < int(c.Spec.Nodes()) || slices.ContainsFunc(claims, unbound))
}

// whenDeleted is what becomes of the volumes for now. A cluster that is deleted before they are all there has that settled first (SettleData).
func (in Input) whenDeleted() appsv1.PersistentVolumeClaimRetentionPolicyType {
	if in.Unbound {
		return appsv1.RetainPersistentVolumeClaimRetentionPolicyType
	}
	return whenDeleted(in.Cluster)
}

// SettleData are the changes after which a cluster that is being deleted keeps or takes along its data as its spec
// says, and nothing else. Objects of others, and those that are absent (nil), are left out.
func SettleData(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, secrets ...*corev1.Secret) []object.Edit {
	var edits []object.Edit
	if set != nil && metav1.IsControlledBy(set, c) && retention(set) != whenDeleted(c) {
		after := set.DeepCopy()
		after.Spec.PersistentVolumeClaimRetentionPolicy = &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{
			WhenDeleted: whenDeleted(c), WhenScaled: appsv1.RetainPersistentVolumeClaimRetentionPolicyType,
		}
		edits = append(edits, object.Edit{Before: set, After: after})
	}
	for _, secret := range secrets {
		if secret == nil || taken(c, secret) != "" || metav1.IsControlledBy(secret, c) != keepsData(c) {
			continue
		}
		after := secret.DeepCopy()
		after.OwnerReferences = nil
		if !keepsData(c) {
			after.OwnerReferences = []metav1.OwnerReference{ownerReference(c)}
		}
		edits = append(edits, object.Edit{Before: secret, After: after})
	}
	return edits
}

// SettleClaims are the changes after which the volume claims of a cluster that is being deleted stay or go with its StatefulSet, as the spec says. Its controller
// does so for claims whose pods are there, and for no others.
func SettleClaims(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, claims []corev1.PersistentVolumeClaim) []object.Edit {
	var edits []object.Edit
	if c.Spec.Storage.Ephemeral { // they are an earlier cluster's, and kept
		return nil
	}
	for i := range claims {
		claim := &claims[i]
		owned := func(o metav1.OwnerReference) bool { return o.UID == set.UID }
		foreign := metav1.GetControllerOf(claim) != nil && !metav1.IsControlledBy(claim, set)
		if slices.ContainsFunc(claim.OwnerReferences, owned) != keepsData(c) || foreign && !keepsData(c) {
			continue
		}
		after := claim.DeepCopy()
		if after.OwnerReferences = slices.DeleteFunc(after.OwnerReferences, owned); !keepsData(c) {
			owner := metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))
			owner.BlockOwnerDeletion = nil // or Warren would need a right on StatefulSets for it
			after.OwnerReferences = append(after.OwnerReferences, *owner)
		}
		edits = append(edits, object.Edit{Before: claim, After: after})
	}
	return edits
}

// TakeAlong are the changes after which pods that belong to nobody go with the cluster, and volume claims if its spec says so.
func TakeAlong(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, claims []corev1.PersistentVolumeClaim) []object.Edit {
	var edits []object.Edit
	own := func(obj, after object.Object) {
		if len(obj.GetOwnerReferences()) == 0 && obj.GetDeletionTimestamp().IsZero() {
			after.SetOwnerReferences([]metav1.OwnerReference{ownerReference(c)})
			edits = append(edits, object.Edit{Before: obj, After: after})
		}
	}
	for i := range pods {
		own(&pods[i], pods[i].DeepCopy())
	}
	for i := range claims {
		after := claims[i].DeepCopy()
		switch {
		case !keepsData(c):
			own(&claims[i], after)
		case metav1.IsControlledBy(after, c): // the spec said otherwise a moment ago
			after.OwnerReferences = nil
			edits = append(edits, object.Edit{Before: &claims[i], After: after})
		}
	}
	return edits
}

// TakeOver are the changes of a StatefulSet that Kubernetes itself rolls, after which it can be applied: what Kubernetes filled
// in for its own way of rolling is refused together with another one, and an apply does not take it away.
func TakeOver(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet) []object.Edit {
	if set == nil || !metav1.IsControlledBy(set, c) || set.Spec.UpdateStrategy.RollingUpdate == nil {
		return nil
	}
	after := set.DeepCopy()
	after.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}
	return []object.Edit{{Before: set, After: after}}
}

func retention(set *appsv1.StatefulSet) appsv1.PersistentVolumeClaimRetentionPolicyType {
	if set.Spec.PersistentVolumeClaimRetentionPolicy == nil {
		return appsv1.RetainPersistentVolumeClaimRetentionPolicyType
	}
	return set.Spec.PersistentVolumeClaimRetentionPolicy.WhenDeleted
}
