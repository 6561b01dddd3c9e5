//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/test/cluster"
)

const plannedSplit = "invoices"

// deletePlannedRoutes deletes the routes that Warren leaves of that split, because applications may have mounted them. The operator has to
// be stopped: a reconcile that began before the deletion of the split would create them again.
func deletePlannedRoutes(t *testing.T, namespace string) {
	t.Helper()
	name := execution.RoutesName(&v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Name: plannedSplit}})
	routes := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	if err := k.Client.Delete(t.Context(), routes); client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}
}

// TestSplitIsPlannedFromARunningCluster: the mirrored cluster of 3.10 is planned onto the one of 4.3. The plan has what the broker has, with
// its counts, and finds what is in the way.
func TestSplitIsPlannedFromARunningCluster(t *testing.T) {
	runtime, legacy := lines[0], lines[1]
	runtime.ready(t)
	legacy.ready(t)
	// No QueuePolicy is for them, whose status would follow them into the tests after this one.
	const work, priorities = "invoices.split", "invoices.urgent"
	if err := legacy.rabbit().Declare(t.Context(), "classic", work); err != nil {
		t.Fatal(err)
	}
	urgent := map[string]any{"durable": true, "arguments": map[string]any{"x-max-priority": 5}}
	if err := legacy.rabbit().Call(t.Context(), "PUT", "queues/%2F/"+priorities, urgent, nil); err != nil {
		t.Fatal(err)
	}
	publish(t, legacy.rabbit(), work, 50)
	patch(t, runtime.namespace, runtime.cluster, `{"access":{"policyNamespaces":[%[1]q],"migrationNamespaces":[%[1]q]}}`, legacy.namespace)

	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: legacy.namespace, Name: plannedSplit}, Spec: v1alpha1.ClusterSplitSpec{
		MaxMessageSize: new(resource.MustParse("16Mi")),

		Source: v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: legacy.cluster}},
		Classes: []v1alpha1.SplitClass{{Name: "invoices", Queues: []string{`^invoices\.`}, ClientsDeclareQuorum: true,
			Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: runtime.cluster, Namespace: runtime.namespace}}}},
		UnassignedQueues: v1alpha1.UnassignedLeave,
		Relays:           v1alpha1.RelaysNever,
		Migration:        v1alpha1.SplitMigration{Strategy: v1alpha1.StrategyShovel},
	}}
	if err := k.Client.Create(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx := context.Background()
		_ = k.Client.Delete(ctx, s)
		err := cluster.Wait(ctx, 3*time.Minute, func(ctx context.Context) (string, error) {
			err := k.Client.Get(ctx, client.ObjectKeyFromObject(s), &v1alpha1.ClusterSplit{})
			if apierrors.IsNotFound(err) {
				return "", nil
			}
			return "the ClusterSplit is still there", err
		})
		if err != nil {
			t.Error(err)
		}
		for _, name := range []string{work, priorities} {
			_ = legacy.rabbit().Call(context.Background(), "DELETE", "queues/%2F/"+name, nil, nil)
		}
	})
	eventually(t, 4*time.Minute, "the plan has the queue with its messages", func(ctx context.Context) (string, error) {
		if err := k.Client.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil || s.Status.Plan == nil {
			return condition(s, s.Status.Conditions, v1alpha1.ConditionReady), err
		}
		return "", nil
	})
	if !slices.ContainsFunc(s.Status.Plan.Findings, func(f v1alpha1.SplitFinding) bool {
		return f.Reason == "ShovelPluginMissing" && f.InTheWay && f.Count == 1 && strings.HasPrefix(f.Examples[0], runtime.cluster)
	}) || !strings.HasPrefix(condition(s, s.Status.Conditions, v1alpha1.ConditionExecutable), "False "+v1alpha1.ReasonInTheWay) {
		t.Errorf("the missing plugin of %s does not block the plan: %+v", runtime.cluster, s.Status)
	}
	plan := wholePlan(t, s)
	queues, err := legacy.rabbit().Queues(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if len(plan.Queues) != len(queues) {
		t.Errorf("the plan has %d queues, the broker %d", len(plan.Queues), len(queues))
	}
	for _, q := range plan.Queues {
		if q.Name == priorities && (q.Fate != split.Moves || q.TargetType != "classic") {
			t.Errorf("the plan of %s is %+v", priorities, q)
		}
		if q.Name == work && (q.Fate != split.Moves || q.TargetType != "quorum" || q.Messages == nil || *q.Messages != 50) {
			t.Errorf("the plan of %s is %+v", work, q)
		}
	}
	if target := plan.Targets[0]; !strings.HasPrefix(target.Version, runtime.version+".") {
		t.Errorf("the target is %+v", target)
	}
}

// wholePlan from the ConfigMaps of a ClusterSplit.
func wholePlan(t *testing.T, s *v1alpha1.ClusterSplit) *split.Plan {
	t.Helper()
	var packed []byte
	for _, name := range s.Status.Plan.ConfigMaps {
		var page corev1.ConfigMap
		if err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: s.Namespace, Name: name}, &page); err != nil {
			t.Fatal(err)
		}
		packed = append(packed, page.BinaryData[split.KeyPlan]...)
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(fmt.Errorf("the plan in %v: %w", s.Status.Plan.ConfigMaps, err))
	}
	var plan split.Plan
	if err := json.NewDecoder(r).Decode(&plan); err != nil {
		t.Fatal(err)
	}
	return &plan
}
