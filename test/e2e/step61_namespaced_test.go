//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestWarrenForOneNamespace installs Warren with watchNamespaces: it has the chart's Roles and no ClusterRole. What it looks after in that namespace
// becomes Ready and rolls, nothing is forbidden to it, and it leaves another namespace alone. When it is uninstalled, nothing waits for it.
func TestWarrenForOneNamespace(t *testing.T) {
	const ours, theirs = "e2e-ours", "e2e-theirs"
	ownNamespace(t, ours)
	ownNamespace(t, theirs)
	explainFailure(t, ours)
	t.Cleanup(func() {
		if err := k.Install(context.Background()); err != nil { // for the tests that follow
			t.Error(err)
		}
	})
	if err := k.Limit(t.Context(), ours); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	older, newer, other := single(ours, "older", "3.10"), single(ours, "newer", "4.3"), single(theirs, "other", "4.3")
	policy := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: ours, Name: "bounded"}}
	policy.Spec.ClusterRef = &v1alpha1.PolicyClusterReference{Name: newer.Name}
	policy.Spec.Pattern, policy.Spec.Priority = "^orders$", 1
	policy.Spec.Replication.Mode = v1alpha1.ReplicationNone
	policy.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(1000)), Overflow: v1alpha1.RejectPublish}
	if err := errors.Join(k.Client.Create(t.Context(), other), k.Client.Create(t.Context(), older), k.Client.Create(t.Context(), newer), k.Client.Create(t.Context(), policy)); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, ours, older.Name)
	waitCluster(t, ours, newer.Name)
	rabbit := k.Rabbit(ours, newer.Name)
	if err := rabbit.Declare(t.Context(), "quorum", "orders"); err != nil {
		t.Fatal(err)
	}
	waitPolicy(t, ours, policy.Name)
	t.Logf("all is Ready %.0f s after it was created", time.Since(began).Seconds())
	before := uids(t, rabbit)[newer.Name+"-0"]
	patch(t, ours, newer.Name, `{"resources":{"limits":{"cpu":"2"}}}`)
	eventually(t, patience, "the pod is replaced", func(context.Context) (string, error) {
		if now := uids(t, rabbit)[newer.Name+"-0"]; now == before || now == "" {
			return "it is not", nil
		}
		return "", nil
	})
	waitCluster(t, ours, newer.Name)

	if err := untouched(t.Context(), theirs, other.Name); err != nil {
		t.Error(err)
	}
	log, err := k.Kubectl(t.Context(), "logs", "-n", cluster.Namespace, "deployment/"+cluster.Release, "--tail", "-1")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(log, "Starting workers") {
		t.Errorf("this is not the log of Warren: %s", lastLines(log, 5))
	}
	for line := range strings.Lines(log) {
		if strings.Contains(strings.ToLower(line), "forbidden") {
			t.Errorf("Warren says: %s", line)
		}
	}

	if err := k.Uninstall(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{older.Name, newer.Name} {
		if object, err := k.Rabbit(ours, name).Object(t.Context()); err != nil || len(object.Finalizers) > 0 {
			t.Errorf("%s waits for a Warren that is gone: %v, %v", name, object.Finalizers, err)
		}
	}
}

// untouched: nobody looks after a cluster.
func untouched(ctx context.Context, namespace, name string) error {
	object, err := k.Rabbit(namespace, name).Object(ctx)
	if err != nil {
		return err
	}
	found, err := objects(ctx, namespace, "")
	if len(found) > 0 || len(object.Finalizers) > 0 || len(object.Status.Conditions) > 0 {
		return fmt.Errorf("somebody looks after %s/%s: it has %v, %v and %v", namespace, name, names(found), object.Finalizers, object.Status.Conditions)
	}
	return err
}
