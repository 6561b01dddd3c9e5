package job

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// Missing is what of the wanted objects is not there yet. Those that are there are not touched: pods write into them. One
// that belongs to somebody else is in Taken, and then nothing is applied.
func Missing(b *v1alpha1.Benchmark, wanted []object.Object, live map[object.Key]object.Object) (object.Plan, error) {
	var out object.Plan
	for _, obj := range wanted {
		key := object.KeyOf(obj)
		there, found := live[key]
		if found && !metav1.IsControlledBy(there, b) {
			out.Taken = append(out.Taken, fmt.Sprintf("%s %s exists and does not belong to this Benchmark", key.Kind, key.Name))
		}
		if found {
			continue
		}
		intent, err := object.Intent(obj)
		if err != nil {
			return object.Plan{}, fmt.Errorf("%s %s: %w", key.Kind, key.Name, err)
		}
		out.Apply = append(out.Apply, intent)
	}
	if len(out.Taken) > 0 {
		return object.Plan{Taken: out.Taken}, nil
	}
	return out, nil
}

// Obsolete are the objects of runs that have ended, but for the results of the runs that are kept. activeID is "" when no
// run is under way. Objects of runs that the status does not know yet are not: what a pass read may be older than they are.
func Obsolete(b *v1alpha1.Benchmark, live map[object.Key]object.Object, activeID string, kept []v1alpha1.RunRecord) []object.Object {
	var out []object.Object
	for _, obj := range live {
		id := obj.GetLabels()[v1alpha1.LabelRun]
		_, isResult := obj.GetLabels()[v1alpha1.LabelResult]
		_, isReport := obj.GetLabels()[v1alpha1.LabelReport]
		keep := id == activeID
		if isResult || isReport {
			keep = keep || slices.ContainsFunc(kept, func(r v1alpha1.RunRecord) bool { return r.ID == id })
		}
		known := NumberOf(obj) <= b.Status.Started
		if id != "" && !keep && known && metav1.IsControlledBy(obj, b) && obj.GetDeletionTimestamp().IsZero() {
			out = append(out, obj)
		}
	}
	slices.SortFunc(out, func(a, b object.Object) int {
		x, y := object.KeyOf(a), object.KeyOf(b)
		return cmp.Or(strings.Compare(x.Kind, y.Kind), strings.Compare(x.Name, y.Name))
	})
	return out
}
