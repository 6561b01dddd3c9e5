//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/test/cluster"
)

// By itself, RabbitMQ starts an empty node as a separate cluster: any node on 3.13, and the first one from 4.1. The node joins the others
// although the operator does nothing for a paused cluster. Once all nodes have lost their data, they form a new cluster.
func TestAnEmptyNodeFormsNoSeparateCluster(t *testing.T) {
	if !*long {
		t.Skip("takes minutes: make faults-cluster")
	}
	if err := k.HaveRabbitMQ(t.Context(), "3.13"); err != nil {
		t.Fatal(err)
	}
	t.Parallel()

	for _, version := range []string{"3.13", "4.3"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			const messages = 50
			rabbit := k.Rabbit("e2e-empty-"+strings.ReplaceAll(version, ".", "-"), "empty")
			shareMachine(t, rabbit.Namespace)
			c := single(rabbit.Namespace, rabbit.Name, version)
			c.Spec.Replicas = new(int32(3))
			createAll(t, c)
			waitCluster(t, c.Namespace, c.Name)
			if err := rabbit.Declare(t.Context(), "quorum", "kept"); err != nil {
				t.Fatal(err)
			}
			publish(t, rabbit, "kept", messages)

			patch(t, c.Namespace, c.Name, `{"paused": true}`)
			loseDisk(t, c.Namespace, "empty-0")
			wantMembersWhenReady(t, c.Namespace, "empty-0")
			patch(t, c.Namespace, c.Name, `{"paused": false}`)
			waitCluster(t, c.Namespace, c.Name)
			wantNoSeparateCluster(t, rabbit)
			if got := consume(t, rabbit, "kept", messages); got != messages {
				t.Errorf("%d of %d messages are there", got, messages)
			}

			kubectlIn(t, c.Namespace, "delete", "pvc", "--all", "--wait=false")
			kubectlIn(t, c.Namespace, "delete", "pod", "empty-0", "empty-1", "empty-2", "--grace-period=1")
			waitCluster(t, c.Namespace, c.Name)
			if err := rabbit.Declare(t.Context(), "quorum", "new"); err != nil {
				t.Fatal(err)
			}
			eventually(t, patience, "there is one new cluster", func(ctx context.Context) (string, error) { return whole(ctx, rabbit, "new", 3) })
		})
	}
}

// wantMembersWhenReady asks a node for the size of its cluster as soon as clients can reach it.
func wantMembersWhenReady(t *testing.T, namespace, name string) {
	t.Helper()
	eventually(t, patience, "the new pod is ready", func(ctx context.Context) (string, error) {
		var pod corev1.Pod
		err := k.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &pod)
		if err != nil || !pod.DeletionTimestamp.IsZero() || !cluster.PodReady(&pod) {
			return fmt.Sprintf("it is %s", pod.Status.Phase), client.IgnoreNotFound(err)
		}
		return "", nil
	})

	out, err := k.Exec(t.Context(), namespace, name, "rabbitmq", "rabbitmqctl", "-q", "eval", "length(rabbit_nodes:list_members()).")
	if err != nil || strings.TrimSpace(out) != "3" {
		t.Fatalf("the node serves in a cluster of %s nodes: %v", out, err)
	}
}
