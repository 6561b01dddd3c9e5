//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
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

			// The quota delays the refill, during which the Service leaves the node out.
			kubectlIn(t, c.Namespace, "create", "quota", "no-jobs", "--hard=count/jobs.batch=0")
			patch(t, c.Namespace, c.Name, `{"paused": false}`)
			awaitEndpoints(t, rabbit, "empty-1", "empty-2")
			kubectlIn(t, c.Namespace, "delete", "quota", "no-jobs")
			waitCluster(t, c.Namespace, c.Name)
			awaitEndpoints(t, rabbit, "empty-0", "empty-1", "empty-2")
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

// A cluster that is applied again has no status, so only its claims show that there are members. From 4.1, the first node would start alone.
// That node also needs a refill, as after any loss of its volume.
func TestAClusterOnKeptVolumesTakesInAnEmptyFirstNode(t *testing.T) {
	if !*long {
		t.Skip("takes minutes: make faults-cluster")
	}

	const messages = 50
	rabbit := k.Rabbit("e2e-kept", "kept")
	shareMachine(t, rabbit.Namespace)
	manifest := single(rabbit.Namespace, rabbit.Name, "4.3")
	manifest.Spec.Replicas = new(int32(3))
	manifest.Spec.Storage.DeletionPolicy = v1alpha1.RetainOnDelete
	first := manifest.DeepCopy()
	createAll(t, first)
	waitCluster(t, rabbit.Namespace, rabbit.Name)
	if err := errors.Join(rabbit.Declare(t.Context(), "quorum", "kept"), rabbit.Declare(t.Context(), "stream", "log")); err != nil {
		t.Fatal(err)
	}
	publish(t, rabbit, "kept", messages)
	publish(t, rabbit, "log", messages)

	deleteCluster(t, first)
	noPods(t, patience, rabbit.Namespace)
	kubectlIn(t, rabbit.Namespace, "delete", "pvc", "data-kept-0")
	createAll(t, manifest)

	wantMembersWhenReady(t, rabbit.Namespace, "kept-0")
	waitCluster(t, rabbit.Namespace, rabbit.Name)
	wantNoSeparateCluster(t, rabbit)
	awaitCaughtUp(t, rabbit, "kept-0", "kept")
	wantBacklog(t, rabbit, messages, "kept")
	awaitStream(t, rabbit, "log", messages)
}

// awaitEndpoints waits until the client Service has exactly these pods, whether they are ready or not.
func awaitEndpoints(t *testing.T, rabbit *cluster.Rabbit, want ...string) {
	t.Helper()
	eventually(t, patience, fmt.Sprint("the Service has the endpoints ", want), func(ctx context.Context) (string, error) {
		out, err := k.Kubectl(ctx, "get", "endpointslices", "-n", rabbit.Namespace, "-l", "kubernetes.io/service-name="+rabbit.Name,
			"-o", "jsonpath={.items[*].endpoints[*].targetRef.name}")
		pods := slices.Sorted(strings.FieldsSeq(out))
		if !slices.Equal(pods, want) {
			return fmt.Sprint("it has ", pods), err
		}
		return "", err
	})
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
