//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

func (s *serviceSplit) edit(change func([]v1alpha1.SplitClass) []v1alpha1.SplitClass) {
	s.t.Helper()
	eventually(s.t, time.Minute, "the classes are edited", func(ctx context.Context) (string, error) {
		var is v1alpha1.ClusterSplit
		if err := k.Client.Get(ctx, s.key, &is); err != nil {
			return "", err
		}
		is.Spec.Classes = change(is.Spec.Classes)
		return "", k.Client.Update(ctx, &is)
	})
}

// await waits for the status of the latest spec.
func (s *serviceSplit) await(what string, holds func(*v1alpha1.ClusterSplit) bool) {
	s.t.Helper()
	eventually(s.t, patience, what, func(ctx context.Context) (string, error) {
		var is v1alpha1.ClusterSplit
		if err := k.Client.Get(ctx, s.key, &is); err != nil || is.Status.ObservedGeneration != is.Generation || !holds(&is) {
			return fmt.Sprintf("%+v %+v %s", is.Status.Classes, is.Status.Clusters, readiness(&is, is.Status.Conditions)), err
		}
		return "", nil
	})
}

// serviceSplit is a ClusterSplit whose classes all have a Service.
type serviceSplit struct {
	t      *testing.T
	source *cluster.Rabbit
	key    client.ObjectKey

	mu sync.Mutex
	// phases that each class has been in, in their order.
	phases map[string][]v1alpha1.SplitClassStatus
}

func existing(target *cluster.Rabbit) v1alpha1.SplitTarget {
	return v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: target.Name}}
}

func (s *serviceSplit) patch(kind types.PatchType, text string) {
	s.t.Helper()
	split := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: s.key.Namespace, Name: s.key.Name}}
	if err := k.Client.Patch(s.t.Context(), split, client.RawPatch(kind, []byte(text))); err != nil {
		s.t.Fatal(err)
	}
}

// approve the first executable plan that moves all queues of the applications.
func (s *serviceSplit) approve(queues int32) *v1alpha1.SplitPlan {
	s.t.Helper()
	var split v1alpha1.ClusterSplit
	eventually(s.t, 3*time.Minute, "an executable plan", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, s.key, &split)
		if is := condition(&split, split.Status.Conditions, v1alpha1.ConditionExecutable); !strings.HasPrefix(is, "True") || split.Status.Plan.Move != queues {
			return fmt.Sprintf("%s; %+v", is, split.Status.Plan), err
		}
		return "", err
	})
	for _, f := range split.Status.Plan.Findings {
		s.t.Logf("finding %s: %v", f.Reason, f.Examples)
	}
	s.patch(types.MergePatchType, fmt.Sprintf(`{"spec": {"approvedPlan": %q}}`, split.Status.Plan.Hash))
	return split.Status.Plan
}

func podAddresses(t *testing.T, r *cluster.Rabbit) (addresses []string) {
	t.Helper()
	pods, err := r.Pods(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, pod := range pods {
		addresses = append(addresses, pod.Status.PodIP)
	}
	return addresses
}
