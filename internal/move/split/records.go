package split

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// The records of a split are the ConfigMaps that describe its relays: the approved plan, and the copies. Like the relays, they outlive
// the ClusterSplit. So they have no owner, because a foreground deletion removes dependents before any finalizer has run.

// release makes a page independent of its ClusterSplit.
func release(page *corev1.ConfigMap) {
	page.OwnerReferences = slices.DeleteFunc(page.OwnerReferences, func(owner metav1.OwnerReference) bool {
		return owner.Kind == "ClusterSplit"
	})

	// Argo CD prunes an object without an owner if this label has the name of an Application.
	delete(page.Labels, "app.kubernetes.io/instance")
}

func ownedBy(s *v1alpha1.ClusterSplit) metav1.OwnerReference {
	return *metav1.NewControllerRef(s, v1alpha1.GroupVersion.WithKind("ClusterSplit"))
}

// KeepRecords returns the edits that remove the owner which earlier releases gave to the records.
func KeepRecords(live map[object.Key]object.Object) []object.Edit {
	return editPages(live, release)
}

// DiscardRecords returns the edits that have the records deleted with their ClusterSplit.
func DiscardRecords(s *v1alpha1.ClusterSplit, live map[object.Key]object.Object) []object.Edit {
	return editPages(live, func(page *corev1.ConfigMap) {
		if metav1.GetControllerOf(page) == nil {
			page.OwnerReferences = append(page.OwnerReferences, ownedBy(s))
		}
	})
}

func editPages(live map[object.Key]object.Object, change func(*corev1.ConfigMap)) (edits []object.Edit) {
	for _, before := range live {
		after := before.(*corev1.ConfigMap).DeepCopy()
		change(after)
		if !equality.Semantic.DeepEqual(before, after) {
			edits = append(edits, object.Edit{Before: before, After: after})
		}
	}
	return edits
}
