package adoption

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
)

// Abandon decides the next step for a WorkloadCluster that is deleted during its adoption: the cluster returns to the RabbitmqCluster.
// That holds for an orphaning deletion too, whose finalizer may be gone before Warren sees it. Without a RabbitmqCluster the pods keep
// running, and a new WorkloadCluster resumes the adoption.
func Abandon(f Facts) Step {
	done := Step{Why: "the adoption is abandoned", RemoveFinalizer: true}
	switch {
	case !f.sourceStays():
		return done
	case f.Set != nil && !f.Set.DeletionTimestamp.IsZero():
		return Step{Why: "waiting until the StatefulSet has released its pods"}
	case f.Set != nil && !f.PreviousSet():
		return Step{Why: "replacing the StatefulSet; its pods keep running", Orphan: f.Set}
	}
	steps := []Step{{Why: "returning the Services and Secrets", Edits: f.giveBack()}}
	if r := f.record(); r != nil && f.Set == nil {
		steps = append(steps, Step{Why: "restoring the previous StatefulSet", Create: f.previous(r)})
	}
	if f.Policy != nil && f.labelled(f.Policy) { // before the pods lose the labels by which it admits them
		steps = append(steps, Step{Why: "removing the NetworkPolicy", Delete: f.Policy})
	}
	if f.Admin != nil && f.labelled(f.Admin) {
		steps = append(steps, Step{Why: "removing the copy of the administrator's login", Delete: f.Admin})
	}
	return first(append(steps,
		Step{Why: "returning the pods and volumes", Edits: f.unlabel()}, Step{Why: "resuming the RabbitmqCluster", Edits: f.resume()}, done)...)
}

// own makes the RabbitmqCluster the controller of an object that has none. Blocking its deletion would need a permission.
func (f Facts) own(o object.Object) {
	if metav1.GetControllerOf(o) == nil {
		owner := metav1.NewControllerRef(f.Source, SourceKind)
		owner.BlockOwnerDeletion = nil
		o.SetOwnerReferences(append(o.GetOwnerReferences(), *owner))
	}
}

func (f Facts) previous(r *record) *appsv1.StatefulSet {
	set := r.Set.DeepCopy()
	set.Namespace, set.Name = f.Cluster.Namespace, desired.StatefulSetName(f.Cluster)
	f.own(set)
	return set
}

func (f Facts) giveBack() (edits []object.Edit) {
	for _, name := range f.serviceNames() {
		if service := f.service(name); service != nil && f.labelled(service) {
			edits = edit(edits, service, func(after *corev1.Service) {
				after.Spec.Selector = map[string]string{labelName: f.Cluster.Name}
				unmark(after)
				f.own(after)
			})
		}
	}
	if f.Cookie != nil && f.labelled(f.Cookie) {
		edits = edit(edits, f.Cookie, func(after *corev1.Secret) { unmark(after); f.own(after) })
	}
	if f.DefaultUser != nil && f.record() != nil {
		edits = edit[object.Object](edits, f.DefaultUser, f.own)
	}
	return edits
}

// unlabel leaves the claims without an owner. A StatefulSet with the retention policy Delete takes them again.
func (f Facts) unlabel() (edits []object.Edit) {
	for i := range f.Pods {
		edits = edit(edits, &f.Pods[i], func(after *corev1.Pod) { unmark(after); restoreHook(after) })
	}
	for i := range f.Claims {
		edits = edit(edits, &f.Claims[i], func(after *corev1.PersistentVolumeClaim) {
			unmark(after)
			after.OwnerReferences = slices.DeleteFunc(after.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == after.UID })
		})
	}
	return edits
}

// unmark removes the labels and annotations by which Warren knows an object.
func unmark(o object.Object) {
	maps.DeleteFunc(o.GetLabels(), func(key, value string) bool {
		return key == v1alpha1.LabelCluster || key == v1alpha1.LabelWorkloadClass || key == object.LabelManagedBy && value == object.ManagedBy
	})
	for _, key := range []string{v1alpha1.AnnotationApplied, v1alpha1.AnnotationDataVersion, v1alpha1.AnnotationImagePin} {
		delete(o.GetAnnotations(), key)
	}
}

// resume ends the pause. The previous operator then adds its finalizer again, and creates the StatefulSet if the record is lost.
func (f Facts) resume() []object.Edit {
	r := f.record()
	if r == nil && f.Set != nil {
		return nil
	}
	return edit(nil, f.Source, func(after *metav1.PartialObjectMetadata) {
		delete(after.Annotations, v1alpha1.AnnotationAdoption)
		if r == nil || !r.Paused {
			delete(after.Labels, labelPause)
		}
	})
}
