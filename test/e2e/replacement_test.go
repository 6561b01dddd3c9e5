//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// replaceWarren installs the checkout, and waits until no pod of the released operator is left.
func replaceWarren(ctx context.Context) error {
	released, err := warrenPods(ctx)
	if err == nil {
		err = k.Install(ctx)
	}
	for _, pod := range released {
		if err == nil {
			_, err = k.Kubectl(ctx, "wait", "--for=delete", "pod/"+pod.Name, "--namespace", pod.Namespace, "--timeout=3m")
		}
	}
	return err
}

// approvePlan waits until the plan of a split is executable, and approves it.
func approvePlan(t *testing.T, split *v1alpha1.ClusterSplit) {
	t.Helper()
	eventually(t, patience, "the plan is executable", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(split), split)
		if !meta.IsStatusConditionTrue(split.Status.Conditions, v1alpha1.ConditionExecutable) {
			return fmt.Sprint(split.Status.Conditions), err
		}
		return "", err
	})
	before := split.DeepCopy()
	split.Spec.ApprovedPlan = split.Status.Plan.Hash
	if err := k.Client.Patch(t.Context(), split, client.MergeFrom(before)); err != nil {
		t.Fatal(err)
	}
}

func wantHash(t *testing.T, split *v1alpha1.ClusterSplit, approved string) {
	t.Helper()
	if got := split.Status.Plan.Hash; got != approved {
		t.Errorf("the approved plan %s has the hash %s after the upgrade", approved, got)
	}
}

// wantSamePods fails if a broker has restarted since brokerPods returned before.
func wantSamePods(t *testing.T, before map[string]string, clusters ...*cluster.Rabbit) {
	t.Helper()
	if after := brokerPods(t, clusters...); len(before) < len(clusters) || !maps.Equal(before, after) {
		t.Errorf("broker pods restarted without approval: %v, then %v", before, after)
	}
}

// brokerPods maps each pod to its UID and the restart count of its broker container.
func brokerPods(t *testing.T, clusters ...*cluster.Rabbit) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, r := range clusters {
		pods, err := r.Pods(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, pod := range pods {
			out[pod.Name] = fmt.Sprint(pod.UID, " ", pod.Status.ContainerStatuses[0].RestartCount)
		}
	}
	return out
}

// storedObjects are Warren's objects in a namespace, as the API server returns them.
func storedObjects(t *testing.T, namespace, kinds string, atLeast int) []unstructured.Unstructured {
	t.Helper()
	var list unstructured.UnstructuredList
	if err := list.UnmarshalJSON([]byte(kubectlIn(t, namespace, "get", kinds, "-o", "json"))); err != nil {
		t.Fatal(err)
	}
	if len(list.Items) < atLeast {
		t.Fatalf("%d objects, want at least %d", len(list.Items), atLeast)
	}
	return list.Items
}

// wantDecodes checks that the checkout's types know every field of an object that the released operator stored, and that the upgraded
// schema accepts the object.
func wantDecodes(t *testing.T, object unstructured.Unstructured) {
	t.Helper()
	typed, err := k.Client.Scheme().New(object.GroupVersionKind())
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, typed, true)
	}
	if err == nil {
		copied := object.DeepCopy()
		copied.SetName("copy")
		copied.SetResourceVersion("")
		copied.SetManagedFields(nil)
		err = k.Client.Create(t.Context(), copied, client.DryRunAll, client.FieldValidation(metav1.FieldValidationStrict))
	}
	if err != nil {
		t.Errorf("%s %s: %v", object.GetKind(), object.GetName(), err)
	}
}
