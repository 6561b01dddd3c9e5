//go:build e2e && (!suite || suite_neighbours_long)

package e2e_test

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestNeighbourCertManager creates a cluster before its certificate exists. cert-manager issues that, and renews it with a new key on its
// own schedule, while a client that verifies the server publishes and consumes.
func TestNeighbourCertManager(t *testing.T) {
	const namespace, secret = "e2e-cert-manager", "runtime-tls"
	program := withNeighbour(t, namespace, "certmanager")
	module := output(t.Context(), t, "go", "-C", "hack/tools/neighbours", "list", "-m", "-f", "{{.Dir}}",
		"github.com/cert-manager/cert-manager")
	definitions := filepath.Join(strings.TrimSpace(module), "deploy", "crds")
	kubectlIn(t, namespace, "apply", "--server-side", "-f", definitions)
	kubectlIn(t, namespace, "wait", "--for", "condition=Established", "-f", definitions)
	startNeighbour(t, program, "-kubeconfig", k.Kubeconfig, "-namespace", namespace)

	c := single(namespace, "runtime", "4.3")
	c.Spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: secret}, Required: true}
	createAll(t, c)
	kubectlIn(t, namespace, "apply", "-f", "test/e2e/testdata/cert-manager.yaml")
	waitCluster(t, namespace, c.Name)
	rabbit := k.Rabbit(namespace, c.Name)
	rabbit.Secure = true
	declareAll(t, rabbit, "quorum", "renewed")
	flow, pods, first := startTraffic(t, rabbit, "renewed"), uids(t, rabbit), certificateIn(t, namespace, secret)

	eventually(t, patience, "cert-manager renews the certificate", func(context.Context) (string, error) {
		if certificateIn(t, namespace, secret).Equal(first) {
			return "the Secret has the same one", nil
		}
		return "", nil
	})
	kubectlIn(t, namespace, "patch", "certificate", secret, "--type=merge", "-p", `{"spec":{"renewBefore":"5m"}}`)
	eventually(t, patience, "the nodes serve the renewed certificate", func(ctx context.Context) (string, error) {
		return serves(ctx, rabbit, certificateIn(t, namespace, secret))
	})
	waitCluster(t, namespace, c.Name)
	if flow.finish(t); !maps.Equal(uids(t, rabbit), pods) {
		t.Error("a pod was replaced")
	}
}

func certificateIn(t *testing.T, namespace, name string) *x509.Certificate {
	t.Helper()
	var secret corev1.Secret
	err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, &secret)
	block, _ := pem.Decode(secret.Data[corev1.TLSCertKey])
	if err != nil || block == nil {
		t.Fatalf("Secret %s has no certificate: %v", name, err)
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return certificate
}
