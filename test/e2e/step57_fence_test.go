//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/cluster"
)

// On 3.13, a node with a new volume always starts as a separate cluster. The Service leaves it out from before it is ready.
func TestAnEmptyNodeTakesNoClients(t *testing.T) {
	if !*long {
		t.Skip("takes minutes: make faults-cluster")
	}
	if err := k.HaveRabbitMQ(t.Context(), "3.13"); err != nil {
		t.Fatal(err)
	}
	t.Parallel()

	c := single("e2e-fence", "fence", "3.13")
	c.Spec.Replicas = new(int32(3))
	ownNamespace(t, c.Namespace)
	explainFailure(t, c.Namespace)
	createAll(t, c)
	waitCluster(t, c.Namespace, c.Name)
	rabbit := k.Rabbit(c.Namespace, c.Name)

	loseDisk(t, c.Namespace, "fence-2")
	eventually(t, patience, "the separate cluster is reported", func(ctx context.Context) (string, error) {
		var pod corev1.Pod
		if err := k.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: "fence-2"}, &pod); err != nil {
			return "its pod is missing", client.IgnoreNotFound(err)
		}
		object, err := rabbit.Object(ctx)
		if err != nil {
			return "", err
		}

		apart := desired.Apart(object, pod.Name)
		if apart || cluster.PodReady(&pod) {
			if wrong, err := endpointsAre(ctx, rabbit, "fence-0", "fence-1"); wrong != "" || err != nil {
				t.Fatalf("the node stands alone, and %s: %v", wrong, err)
			}
		}
		if !apart {
			return "the status does not report it", nil
		}
		return "", nil
	})

	waitCluster(t, c.Namespace, c.Name)
	eventually(t, patience, "the node takes clients again", func(ctx context.Context) (string, error) {
		return endpointsAre(ctx, rabbit, "fence-0", "fence-1", "fence-2")
	})
}

// endpointsAre returns "" if the client Service has exactly these pods, whether they are ready or not.
func endpointsAre(ctx context.Context, rabbit *cluster.Rabbit, want ...string) (string, error) {
	out, err := k.Kubectl(ctx, "get", "endpointslices", "-n", rabbit.Namespace, "-l", "kubernetes.io/service-name="+rabbit.Name,
		"-o", "jsonpath={.items[*].endpoints[*].targetRef.name}")
	pods := strings.Fields(out)
	slices.Sort(pods)
	if !slices.Equal(pods, want) {
		return fmt.Sprint("the Service has the endpoints ", pods), err
	}
	return "", err
}
