package workloadcluster

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
)

// volumesReady compares the volumes with the spec. What the storage says of a growth is passed on: it is the only one who
// knows what it waits for.
func volumesReady(in state) status.Verdict {
	object := in.Object
	if object.Spec.Stopped() {
		object = desired.WithNodes(object, in.Stop.Members)
	}
	wanted, claims := object.Spec.Storage.Size, desired.ClaimsOfNodes(object, in.Claims) // those of nodes that have left do not grow
	var small, failed []string
	for _, claim := range claims {
		capacity := claim.Status.Capacity[corev1.ResourceStorage]
		if claim.Status.Phase != corev1.ClaimBound || capacity.Cmp(wanted) >= 0 {
			continue // one without a volume holds its pod, which says so
		}
		text := fmt.Sprintf("%s has %s of %s", claim.Name, &capacity, &wanted)
		if words := resizeWords(claim); words != "" {
			text += ": " + words
		}
		if strings.HasSuffix(string(claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage]), "Infeasible") {
			failed = append(failed, text)
			continue
		}
		small = append(small, text)
	}
	bound := desired.BoundClaims(claims)
	switch {
	case in.Object.Spec.Storage.Ephemeral:
		return status.Yes(v1alpha1.ReasonAsExpected, "storage.ephemeral is set: the nodes have no persistent volumes")
	case len(failed) > 0:
		return status.No(v1alpha1.ReasonGrowthRefused, "volume expansion failed: "+status.Clauses(failed)+". Lower or revert storage.size")
	case in.Growth != "":
		return status.No(v1alpha1.ReasonGrowing, in.Growth)
	case len(small) > 0:
		return status.No(v1alpha1.ReasonGrowing, status.Clauses(small))
	case len(bound) == 0:
		return status.Yes(v1alpha1.ReasonAsExpected, "no volume exists yet")
	}
	return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("%d volumes of at least %s", len(bound), &wanted)+otherClass(object, bound))
}

// otherClass continues a message with a claim that was bound before storage.className was corrected, or that was adopted.
func otherClass(c *v1alpha1.WorkloadCluster, bound []corev1.PersistentVolumeClaim) string {
	wanted := c.Spec.Storage.ClassName
	for _, claim := range bound {
		if class := claim.Spec.StorageClassName; wanted != "" && class != nil && *class != wanted {
			return fmt.Sprintf("; PersistentVolumeClaim %s keeps the StorageClass %q instead of storage.className", claim.Name, *class)
		}
	}
	return ""
}

// resizeWords is how far the storage is with a growth.
func resizeWords(claim corev1.PersistentVolumeClaim) string {
	var words []string
	if state := claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage]; state != "" {
		words = append(words, string(state))
	}
	for _, c := range claim.Status.Conditions {
		switch c.Type {
		case corev1.PersistentVolumeClaimResizing, corev1.PersistentVolumeClaimFileSystemResizePending,
			corev1.PersistentVolumeClaimControllerResizeError, corev1.PersistentVolumeClaimNodeResizeError:
			if c.Status == corev1.ConditionTrue {
				words = append(words, strings.TrimSuffix(string(c.Type)+": "+c.Message, ": "))
			}
		}
	}
	return status.Cut(strings.Join(words, ", "), 256)
}

func storage(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) *v1alpha1.StorageStatus {
	if len(claims) == 0 {
		return nil
	}
	out := &v1alpha1.StorageStatus{Size: desired.SizeInEffect(c, claims)}
	for _, claim := range desired.BoundClaims(claims) {
		if claim.Spec.StorageClassName != nil && out.ClassName == "" {
			out.ClassName = *claim.Spec.StorageClassName
		}
	}
	for _, claim := range claims {
		v := v1alpha1.VolumeStatus{Name: claim.Name, Requested: claim.Spec.Resources.Requests[corev1.ResourceStorage], Resize: resizeWords(claim)}
		if capacity, ok := claim.Status.Capacity[corev1.ResourceStorage]; ok {
			v.Capacity = &capacity
		}
		out.Volumes = append(out.Volumes, v)
	}
	slices.SortFunc(out.Volumes, func(a, b v1alpha1.VolumeStatus) int { return numbers.CompareNames(a.Name, b.Name) })
	return out
}
