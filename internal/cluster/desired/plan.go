package desired

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// PlanObjects compares what is wanted with what is there. An object is left alone when it has everything that is wanted
// and what is wanted has not changed since it was last applied; what others added to it is not looked at. Those of held that are
// there stay as they are.
func PlanObjects(c *v1alpha1.WorkloadCluster, wanted []object.Object, live map[object.Key]object.Object, held map[object.Key]bool) (object.Plan, error) {
	plan := object.Plan{Live: live}
	keep := map[object.Key]bool{}
	for _, obj := range wanted {
		key := object.KeyOf(obj)
		keep[key] = true
		intent, err := object.Intent(obj)
		if err != nil {
			return object.Plan{}, fmt.Errorf("%s %s: %w", key.Kind, key.Name, err)
		}
		there, exists := live[key]
		if exists {
			if fromEarlier(c, there) {
				plan.Leaving = append(plan.Leaving, key.Kind+" "+key.Name)
				continue
			}
			if why := taken(c, there); why != "" {
				plan.Taken = append(plan.Taken, fmt.Sprintf("%s %s %s", key.Kind, key.Name, why))
				continue
			}
			settled, err := object.Satisfied(intent, there)
			if err != nil {
				return object.Plan{}, fmt.Errorf("%s %s: %w", key.Kind, key.Name, err)
			}
			if settled || held[key] {
				continue
			}
			if key.Kind == "Secret" {
				// What it holds was carried over from this version of it: an outdated one must not bring back an old password.
				intent["metadata"].(map[string]any)["resourceVersion"] = there.GetResourceVersion()
			}
		}
		plan.Apply = append(plan.Apply, intent)
	}
	for key, obj := range live {
		if !keep[key] && metav1.IsControlledBy(obj, c) {
			plan.Delete = append(plan.Delete, obj)
		}
	}
	if len(plan.Taken)+len(plan.Leaving) > 0 {
		return object.Plan{Taken: plan.Taken, Leaving: plan.Leaving}, nil
	}
	slices.SortFunc(plan.Delete, func(a, b object.Object) int {
		x, y := object.KeyOf(a), object.KeyOf(b)
		return cmp.Or(strings.Compare(x.Name, y.Name), strings.Compare(x.Kind, y.Kind))
	})
	return plan, nil
}

// fromEarlier tells whether an object belongs to a cluster of this name that is no more: two do not exist at once.
func fromEarlier(c *v1alpha1.WorkloadCluster, o object.Object) bool {
	owner := metav1.GetControllerOf(o)
	return owner != nil && owner.UID != c.UID && owner.Name == c.Name && owner.Kind == "WorkloadCluster" &&
		strings.HasPrefix(owner.APIVersion, v1alpha1.GroupVersion.Group+"/")
}

// taken says why an object is not ours: somebody else controls it, or nobody does and it was not made for this cluster.
func taken(c *v1alpha1.WorkloadCluster, o object.Object) string {
	owner := metav1.GetControllerOf(o)
	switch {
	case owner != nil && owner.UID == c.UID:
		return ""
	case owner != nil:
		return fmt.Sprintf("belongs to %s %s (UID %s)", owner.Kind, owner.Name, owner.UID)
	case o.GetLabels()[v1alpha1.LabelCluster] == c.Name && o.GetLabels()[object.LabelManagedBy] == object.ManagedBy:
		return "" // kept from an earlier cluster of this name, with its volumes
	}
	return fmt.Sprintf("exists and was not created by Warren for this cluster: it lacks the labels %s=%s and %s=%s",
		v1alpha1.LabelCluster, c.Name, object.LabelManagedBy, object.ManagedBy)
}
