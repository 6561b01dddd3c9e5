//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestPoolsOfHosts: a host with the label and the taint of a pool takes the nodes that prefer it and those that require it. While it takes no
// more pods, those that prefer it run elsewhere, and those that require it wait, with the label in the status (A6). Those that are there serve all the while.
func TestPoolsOfHosts(t *testing.T) {
	if !*long {
		t.Skip("needs several hosts: make faults-cluster")
	}
	const namespace, label = "e2e-pools", "rabbitmq.warren.dev/pool"
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	host := victim(t).Name
	kubectl := func(args ...string) {
		t.Helper()
		if out, err := k.Kubectl(context.WithoutCancel(t.Context()), args...); err != nil {
			t.Errorf("%v: %s", err, out)
		}
	}
	kubectl("label", "node", host, label+"=e2e")
	kubectl("taint", "node", host, label+"=e2e:NoSchedule")
	t.Cleanup(func() {
		kubectl("uncordon", host)
		kubectl("taint", "node", host, label+"-")
		kubectl("label", "node", host, label+"-")
	})
	create := func(name string, mode v1alpha1.PlacementMode) *v1alpha1.WorkloadCluster {
		t.Helper()
		c := single(namespace, name, "4.3")
		c.Spec.Scheduling.DedicatedNodes = &v1alpha1.DedicatedNodes{Mode: mode, Label: v1alpha1.NodeLabel{Key: label, Value: "e2e"}}
		if err := k.Client.Create(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		return c
	}
	placed := func(c *v1alpha1.WorkloadCluster, there bool) {
		t.Helper()
		waitCluster(t, namespace, c.Name)
		pods, err := k.Rabbit(namespace, c.Name).Pods(t.Context())
		if err != nil || len(pods) != 1 || (pods[0].Spec.NodeName == host) != there {
			t.Errorf("%s: %v: not as wanted on %s", c.Name, err, host)
		}
	}
	first, second := create("prefers", v1alpha1.PlacementPreferred), create("requires", v1alpha1.PlacementRequired)
	placed(first, true)
	placed(second, true)
	var flows []*traffic
	for _, c := range []*v1alpha1.WorkloadCluster{first, second} {
		rabbit := k.Rabbit(namespace, c.Name)
		if err := rabbit.Declare(t.Context(), "quorum", c.Name); err != nil {
			t.Fatal(err)
		}
		flows = append(flows, startTraffic(t, rabbit, c.Name))
	}
	kubectl("cordon", host)
	first, second = create("prefers-more", v1alpha1.PlacementPreferred), create("requires-more", v1alpha1.PlacementRequired)
	placed(first, false)
	eventually(t, 2*time.Minute, "the status names the label", func(ctx context.Context) (string, error) {
		object, err := k.Rabbit(namespace, second.Name).Object(ctx)
		said := condition(object, object.Status.Conditions, v1alpha1.ConditionSchedulable)
		if !strings.HasPrefix(said, "False "+v1alpha1.ReasonUnschedulable) || !strings.Contains(said, fmt.Sprintf("%s=e2e", label)) {
			return said, err
		}
		return "", err
	})
	kubectl("uncordon", host)
	placed(second, true)
	for _, flow := range flows {
		flow.finish(t)
	}
}
