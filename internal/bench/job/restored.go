package job

import (
	"regexp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

var runIDPattern = regexp.MustCompile(`^[0-9a-f]{32}$`)

// Interrupted returns the ID of a run whose Job was created for an earlier Benchmark of this name; "" for none.
func Interrupted(b *v1alpha1.Benchmark, live map[object.Key]object.Object) (first string) {
	for key, object := range live {
		id := object.GetLabels()[v1alpha1.LabelRun]
		isRun := key.Kind == "Job" && runIDPattern.MatchString(id) && key.Name == RunName(b.Name, id)
		if isRun && ofPredecessor(b, object) && (first == "" || id < first) {
			first = id
		}
	}
	return first
}

// Inherited returns the objects of such a run, except its results.
func Inherited(b *v1alpha1.Benchmark, live map[object.Key]object.Object, runID string) (out []object.Object) {
	for _, object := range live {
		labels := object.GetLabels()
		_, isResult := labels[v1alpha1.LabelResult]
		_, isReport := labels[v1alpha1.LabelReport]
		if labels[v1alpha1.LabelRun] == runID && !isResult && !isReport && ofPredecessor(b, object) {
			out = append(out, object)
		}
	}
	return out
}

// ofPredecessor reports whether a restore has left an object without a controller, or with the Benchmark's former UID.
func ofPredecessor(b *v1alpha1.Benchmark, object object.Object) bool {
	owner := metav1.GetControllerOf(object)
	inherited := owner == nil || (owner.Kind == "Benchmark" && owner.Name == b.Name && owner.UID != b.UID)
	return inherited && object.GetDeletionTimestamp().IsZero()
}
