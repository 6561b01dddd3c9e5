package desired

import (
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/kube/object"
)

// refillSeconds is how long one try of a refill waits. The tries of a Job have to fit into actionSeconds.
const refillSeconds = 45

// Refill has the members of quorum queues and streams on a node catch up, and succeeds when they have. The script ignores loss,
// which gives each loss of data a Job of its own.
func Refill(node, loss string) Action {
	command := []string{"/bin/sh", "-ec", nodeops.RunRefill, node, nodeops.Refill(refillSeconds), loss}
	return Action{Name: "refill", Commands: [][]string{command}}
}

func maxUnavailable(refilling bool) *intstr.IntOrString {
	if refilling {
		return new(intstr.FromInt32(0))
	}
	return new(intstr.FromInt32(1))
}

// BudgetEdit adapts the PodDisruptionBudget to a refill while the spec cannot be applied.
func BudgetEdit(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object, refilling bool) []object.Edit {
	budget, ok := live[object.Key{Kind: "PodDisruptionBudget", Name: c.Name}].(*policyv1.PodDisruptionBudget)
	want := maxUnavailable(refilling)
	if !ok || !metav1.IsControlledBy(budget, c) || budget.Spec.MaxUnavailable == nil || *budget.Spec.MaxUnavailable == *want {
		return nil
	}
	after := budget.DeepCopy()
	after.Spec.MaxUnavailable = want
	return []object.Edit{{Before: budget, After: after}}
}
