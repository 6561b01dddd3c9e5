//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestAClaimWithAnotherNodesDataIsKept: a node does not start on a PersistentVolumeClaim that another installation left, and the
// StatefulSet controller and the garbage collector do not delete that claim with the cluster. A user still can.
func TestAClaimWithAnotherNodesDataIsKept(t *testing.T) {
	const namespace = "e2e-foreign"
	shareMachine(t, namespace)
	manifests, err := os.ReadFile("testdata/foreign-data.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "foreign-data.yaml")
	if err := os.WriteFile(file, bytes.ReplaceAll(manifests, []byte("IMAGE"), []byte(rabbitMQImage(t, "4.3"))), 0o600); err != nil {
		t.Fatal(err)
	}
	kubectlIn(t, namespace, "apply", "-f", file)
	kubectlIn(t, namespace, "wait", "pod/writer", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=3m")
	kubectlIn(t, namespace, "delete", "pod/writer")

	c := single(namespace, "orders", "4.3")
	createAll(t, c)
	waitSays(t, k.Rabbit(namespace, c.Name), v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonForeignData, "rabbit@chart-0")
	deleteCluster(t, c)
	noPods(t, 3*time.Minute, namespace)
	leaves(t, namespace, "", "PersistentVolumeClaim data-orders-0")

	var claim corev1.PersistentVolumeClaim
	if err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "data-orders-0"}, &claim); err != nil {
		t.Fatal(err)
	}
	if !claim.DeletionTimestamp.IsZero() || len(claim.OwnerReferences) != 1 || claim.OwnerReferences[0].UID != claim.UID {
		t.Errorf("the claim is deleted at %v and owned by %v, want it kept and its own only owner", claim.DeletionTimestamp, claim.OwnerReferences)
	}
	kubectlIn(t, namespace, "delete", "pvc", claim.Name, "--timeout=2m")
}
