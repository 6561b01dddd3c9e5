package execution

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestASplitNamesWhyItsTargetIsNotReady(t *testing.T) {
	reporting := func(generation int64, status metav1.ConditionStatus) *v1alpha1.WorkloadCluster {
		c := &v1alpha1.WorkloadCluster{Generation: 2}
		c.Status.Conditions = []metav1.Condition{{
			Type: v1alpha1.ConditionReady, Status: status, ObservedGeneration: generation, Reason: "Unschedulable", Message: "Insufficient cpu",
		}}
		return c
	}

	for name, c := range map[string]struct {
		target *v1alpha1.WorkloadCluster
		want   string
	}{
		"missing":       {nil, "WorkloadCluster shop/orders to be ready"},
		"new":           {&v1alpha1.WorkloadCluster{}, "WorkloadCluster shop/orders to be ready"},
		"unschedulable": {reporting(2, metav1.ConditionFalse), "WorkloadCluster shop/orders to be ready (Unschedulable: Insufficient cpu)"},
		"edited since":  {reporting(1, metav1.ConditionTrue), "WorkloadCluster shop/orders to be ready"},
		"ready":         {reporting(2, metav1.ConditionTrue), ""},
	} {
		if got := Unready("shop/orders", c.target); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
