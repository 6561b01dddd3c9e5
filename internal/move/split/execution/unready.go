package execution

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Unready returns what a split waits for while a target is not ready, with the cause that the target reports; "" if it is ready.
// c is nil if the target does not exist, is being deleted, or does not grant the namespace of the split.
func Unready(key string, c *v1alpha1.WorkloadCluster) string {
	waits := fmt.Sprintf("WorkloadCluster %s to be ready", key)
	if c == nil {
		return waits
	}
	if status.IsTrue(c.Status.Conditions, v1alpha1.ConditionReady, c.Generation) {
		return ""
	}

	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.ObservedGeneration != c.Generation {
		return waits
	}
	return fmt.Sprintf("%s (%s: %s)", waits, ready.Reason, status.Cut(ready.Message, status.ExampleMost))
}
