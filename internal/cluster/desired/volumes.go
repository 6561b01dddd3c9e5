package desired

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
)

// ClaimTemplate is what a StatefulSet's claim template says of the nodes' volumes. Nobody can change it in a StatefulSet
// that exists.
type ClaimTemplate struct {
	Size      resource.Quantity
	ClassName string
	// CreatedFor is the size and class of the spec when the StatefulSet was created; "" if unknown. Admission may have changed both.
	CreatedFor string
}

func templateOfSpec(c *v1alpha1.WorkloadCluster) ClaimTemplate {
	return ClaimTemplate{Size: c.Spec.Storage.Size, ClassName: c.Spec.Storage.ClassName}
}

// templateOfSet is the claim template of a StatefulSet; ok is false when it has none of ours.
func templateOfSet(set *appsv1.StatefulSet) (template ClaimTemplate, ok bool) {
	for i := range set.Spec.VolumeClaimTemplates {
		claim := &set.Spec.VolumeClaimTemplates[i]
		if claim.Name == volumeData || claim.Name == adoptedVolume {
			return ClaimTemplate{Size: requested(claim), ClassName: className(claim), CreatedFor: set.Annotations[annotationStorage]}, true
		}
	}
	return ClaimTemplate{}, false
}

func requested(claim *corev1.PersistentVolumeClaim) resource.Quantity {
	return claim.Spec.Resources.Requests[corev1.ResourceStorage]
}

func className(claim *corev1.PersistentVolumeClaim) string {
	if claim.Spec.StorageClassName == nil {
		return ""
	}
	return *claim.Spec.StorageClassName
}

// Volumes is what the volumes of a cluster mean for everything else.
type Volumes struct {
	// Spec from which values for the nodes are chosen: with the size that the volumes had before they grew. A growth alone
	// restarts no node. The ConfigMap carries that size, since the StatefulSet is replaced on the way.
	Spec   v1alpha1.WorkloadClusterSpec
	Growth Growth
	// Faults of the spec that only a look at the volumes shows; with any, nothing is built.
	Faults []string
}

// PlanVolumes decides what to do about the volumes.
func PlanVolumes(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, claims []corev1.PersistentVolumeClaim, live map[object.Key]object.Object) Volumes {
	if c.Spec.Storage.Ephemeral {
		return Volumes{Spec: c.Spec, Growth: Growth{Template: templateOfSpec(c)}, Faults: unused(claims)}
	}
	size, recorded := recordedSize(c, live)
	if !recorded {
		size = c.Spec.Storage.Size
		if set != nil && taken(c, set) == "" {
			if template, ok := templateOfSet(set); ok && template.Size.Sign() > 0 {
				size = template.Size
			}
		}
	}
	// A disk limit that follows from a size which the volumes never had could exceed them.
	if size.Cmp(c.Spec.Storage.Size) > 0 || allBlank(claims) {
		size = c.Spec.Storage.Size
	}
	nothingToRecord := set != nil && size.Equal(c.Spec.Storage.Size)
	out := Volumes{Spec: c.Spec, Growth: PlanGrowth(c, set, claims, recorded || nothingToRecord)}
	out.Spec.Storage.Size = size
	if out.Growth.Fault != "" {
		out.Faults = []string{out.Growth.Fault}
	}
	out.Faults = append(out.Faults, adoptedClaims(c, claims)...)
	return out
}

// unused says that volumes are there which an earlier cluster of the name left. A cluster without volumes would neither use them, nor leave them the
// Secrets without which they are of no use.
func unused(claims []corev1.PersistentVolumeClaim) []string {
	if len(claims) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("storage.ephemeral would ignore the volumes retained from a previous WorkloadCluster with this name, such as "+
		"PersistentVolumeClaim %s: rename this WorkloadCluster, or delete the claims if they are not needed",
		claims[0].Name)}
}

// recordedSize is what the ConfigMap says of the size that the volumes had.
func recordedSize(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) (resource.Quantity, bool) {
	obj, ok := live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(c.Name)}]
	if !ok || taken(c, obj) != "" {
		return resource.Quantity{}, false
	}
	size, err := resource.ParseQuantity(obj.GetAnnotations()[v1alpha1.AnnotationVolumeSize])
	return size, err == nil && size.Sign() > 0
}

// Growth is the next step towards volumes of the size that the spec says. Each step is safe to repeat, and what comes next
// follows from what is there: nothing is remembered between passes, so that Warren may be killed at any point.
type Growth struct {
	// Template that the StatefulSet is to have for now. The other fields may change meanwhile.
	Template ClaimTemplate
	// Claims that are to ask for more.
	Claims []object.Edit
	// Replace says that all claims ask for enough, so that the StatefulSet is to be deleted without its pods and made anew.
	Replace bool
	// Discard are claims without a volume, which are to be deleted before the StatefulSet is created.
	Discard []corev1.PersistentVolumeClaim
	// Waiting says what the next step waits for; "" if for nothing.
	Waiting string
	// Fault says what is wrong with the spec; nothing may be applied.
	Fault string
}

// PlanGrowth decides the next step from the StatefulSet (nil if there is none), the volume claims of the cluster, and
// whether the ConfigMap carries the size that the volumes had.
func PlanGrowth(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, claims []corev1.PersistentVolumeClaim, recorded bool) Growth {
	g := Growth{Template: templateOfSpec(c)}
	g.Template.CreatedFor = storageOf(c)
	ours := slices.DeleteFunc(ClaimsOfNodes(c, claims), blank)
	isNew := set == nil && !recorded && !slices.Contains(c.Finalizers, v1alpha1.FinalizerPods)
	if isNew || len(BoundClaims(claims)) == 0 { // of a cluster that has run nobody can change the class, whatever claims it has adopted
		if g.Fault = classFault(c, ours); g.Fault != "" {
			return g
		}
	}
	template, exists := ClaimTemplate{}, false
	if set != nil {
		template, exists = templateOfSet(set)
	}
	if !exists {
		g.Discard = mistakenClaims(c, claims)
		g.growClaims(c, ours)
		return g
	}
	g.Template = template
	if !set.DeletionTimestamp.IsZero() {
		g.Waiting = "the StatefulSet is being recreated: waiting for its pods to be orphaned"
		return g
	}
	g.growClaims(c, ours)
	switch {
	case len(g.Claims) > 0 || g.Waiting != "" || !template.outdated(c, claims):
	case gettingOwners(c, set, claims): // they would be gone with it
		g.Waiting = "waiting for the owner references of the volumes to match storage.deletionPolicy"
	case !recorded:
		g.Waiting = "waiting for the previous volume size to be recorded in the ConfigMap"
	default:
		g.Replace = true
	}
	return g
}

// growClaims asks for more where the claim is smaller than the spec says. A larger one stays as it is.
func (g *Growth) growClaims(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) {
	var waiting []string
	for i := range claims {
		claim := &claims[i]
		size := requested(claim)
		if size.Cmp(c.Spec.Storage.Size) >= 0 && !asksTooMuch(claim, c.Spec.Storage.Size) {
			continue
		}
		switch {
		case !claim.DeletionTimestamp.IsZero():
			waiting = append(waiting, claim.Name+" is being deleted")
		case claim.Status.Phase != corev1.ClaimBound: // the API server lets only those grow
			waiting = append(waiting, claim.Name+" is not bound yet")
		case growing(claim) && !expansionFails(claim):
			waiting = append(waiting, fmt.Sprintf("%s is still expanding to %s", claim.Name, &size))
		default:
			after := claim.DeepCopy()
			after.Spec.Resources.Requests[corev1.ResourceStorage] = c.Spec.Storage.Size
			g.Claims = append(g.Claims, object.Edit{Before: claim, After: after})
		}
	}
	g.Waiting = status.Clauses(waiting)
}

// ClaimsOfNodes are the claims of the nodes that are wanted, by the names that a StatefulSet gives them. Those of nodes
// that were there once stay as they are.
func ClaimsOfNodes(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) []corev1.PersistentVolumeClaim {
	wanted := map[string]bool{}
	for i := range c.Spec.Nodes() {
		wanted[ClaimName(c, i)] = true
	}
	return slices.DeleteFunc(slices.Clone(claims), func(claim corev1.PersistentVolumeClaim) bool { return !wanted[claim.Name] })
}

// ClaimName is the name of a node's volume claim.
func ClaimName(c *v1alpha1.WorkloadCluster, ordinal int32) string {
	return ClaimOfPod(c, PodAt(c, int(ordinal)))
}

// ClaimOfPod is the name of the volume claim of a pod.
func ClaimOfPod(c *v1alpha1.WorkloadCluster, pod string) string { return DataVolume(c) + "-" + pod }

func classFault(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) string {
	wanted := c.Spec.Storage.ClassName
	for i := range claims {
		have := className(&claims[i])
		if wanted == "" || have == wanted {
			continue
		}
		remedy := "set storage.className to that, or create a second WorkloadCluster and move the queues"
		if !hasVolume(claims[i]) {
			remedy = "it has no volume yet, so recreate it with the right class and the same source. For storage.restoreFrom, delete " +
				"the WorkloadCluster and its unbound claims, and apply it again; the backup stays"
		}
		return fmt.Sprintf("storage.className is %s, but PersistentVolumeClaim %s has the StorageClass %q, which is immutable: %s",
			wanted, claims[i].Name, have, remedy)
	}
	return ""
}

// growing tells whether a claim asks for more than its volume has.
func growing(claim *corev1.PersistentVolumeClaim) bool {
	size, capacity := requested(claim), claim.Status.Capacity[corev1.ResourceStorage]
	return size.Cmp(capacity) > 0
}

// infeasible tells whether the storage has said that it cannot do what was asked, so that nothing is to be waited for.
func infeasible(claim *corev1.PersistentVolumeClaim) bool {
	state := claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage]
	return state == corev1.PersistentVolumeClaimControllerResizeInfeasible || state == corev1.PersistentVolumeClaimNodeResizeInfeasible
}
