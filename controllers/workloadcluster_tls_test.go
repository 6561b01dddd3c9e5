//go:build api

package controllers_test

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/authority"
)

func withTLS(c *v1alpha1.WorkloadCluster) {
	c.Spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: "own-tls"}, Required: true}
}

// certificateFor puts a certificate with these names into the Secret, and answers it as it goes over the wire.
func certificateFor(t *testing.T, ca *authority.Authority, secret *corev1.Secret, names ...string) *x509.Certificate {
	t.Helper()
	crt, key := ca.Certificate(t, time.Now().Add(-time.Hour), time.Now().AddDate(1, 0, 0), names...)
	secret.Data = map[string][]byte{corev1.TLSCertKey: crt, corev1.TLSPrivateKeyKey: key, "ca.crt": ca.PEM}
	block, _ := pem.Decode(crt)
	return &x509.Certificate{Raw: block.Bytes}
}

// trusts compares what clients are told to check certificates against.
func trusts(t *testing.T, c *v1alpha1.WorkloadCluster, want []byte) {
	t.Helper()
	eventually(t, "clients trust the right authorities", func() error {
		var admin corev1.Secret
		if err := get(t, c.Namespace, c.Name+"-admin", &admin); err != nil {
			return err
		}
		if !bytes.Equal(admin.Data["ca.crt"], want) {
			return fmt.Errorf("%s, want %s", admin.Data["ca.crt"], want)
		}
		return nil
	})
}

func tlsIs(t *testing.T, c *v1alpha1.WorkloadCluster, status metav1.ConditionStatus, reason string, check func(*v1alpha1.TLSStatus) bool) {
	t.Helper()
	eventually(t, "TLSReady is "+reason, func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if is := c.Status.TLS; is == nil || !check(is) {
			return fmt.Errorf("status.tls: %+v", is)
		}
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionTLSReady, status, reason)
	})
}

// Nothing is made until the certificate can be served; a new one comes without a restart, and a broken one never.
func TestTLSFromTheFirstDayToTheNextCertificate(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	c := newCluster(namespace, "runtime", "4.3", withTLS)
	old, next := authority.New(t, "old"), authority.New(t, "next")
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	brokers.set(c.Namespace, c.Name, server)
	reconciledSays(t, c, "False CertificateRefused", "own-tls", "does not exist")

	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "own-tls"}, Type: corev1.SecretTypeTLS}
	certificateFor(t, old, secret, "runtime.example.com")
	must(t, kube.Create(t.Context(), secret))
	names := []string{"runtime." + namespace + ".svc", "*.runtime-nodes." + namespace + ".svc"}
	reconciledSays(t, c, "False CertificateRefused", names[0], names[1], "it has runtime.example.com")
	if err := get(t, namespace, "runtime", &appsv1.StatefulSet{}); !apierrors.IsNotFound(err) {
		t.Fatalf("nodes were made that nobody can speak to: %v", err)
	}

	var served *x509.Certificate
	edit(t, secret, func() { served = certificateFor(t, old, secret, names...) })
	server.SetCertificate(served)
	playKubelet(t, c, server)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
	tlsIs(t, c, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, func(is *v1alpha1.TLSStatus) bool { return is.InForce })
	trusts(t, c, old.PEM)
	parsed, err := x509.ParseCertificate(served.Raw)
	must(t, err)
	if got := gaugesOf(t, "warren_workloadcluster_certificate_expiry_timestamp_seconds", c, "name"); int64(got[c.Name]) != parsed.NotAfter.Unix() {
		t.Errorf("the gauge is %v, and the certificate ends at %d", got, parsed.NotAfter.Unix())
	}
	var set appsv1.StatefulSet
	must(t, get(t, namespace, "runtime", &set))

	edit(t, secret, func() { served = certificateFor(t, next, secret, names...) })
	tlsIs(t, c, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, func(is *v1alpha1.TLSStatus) bool { return !is.InForce })
	trusts(t, c, slices.Concat(next.PEM, old.PEM))
	server.SetCertificate(served)
	tlsIs(t, c, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, func(is *v1alpha1.TLSStatus) bool { return is.InForce })
	trusts(t, c, next.PEM)

	// A pause holds the next one, and says so. A spec that is refused does not.
	edit(t, c, func() { c.Spec.Paused = true })
	reconciledSays(t, c, "True Paused")
	has := c.Status.TLS.Fingerprint
	edit(t, secret, func() { served = certificateFor(t, old, secret, names...) })
	tlsIs(t, c, metav1.ConditionFalse, v1alpha1.ReasonCertificateRefused, func(is *v1alpha1.TLSStatus) bool { return is.Fingerprint == has })
	edit(t, c, func() { c.Spec.Paused, c.Spec.Plugins = false, []string{"rabbitmq_shovl"} })
	reconciledSays(t, c, "False InvalidSpec")
	trusts(t, c, slices.Concat(old.PEM, next.PEM))
	server.SetCertificate(served)
	trusts(t, c, old.PEM)
	var given corev1.Secret
	must(t, get(t, namespace, "runtime-served-certificate", &given))
	if !bytes.Equal(given.Data[corev1.TLSPrivateKeyKey], secret.Data[corev1.TLSPrivateKeyKey]) {
		t.Error("the nodes did not get the certificate")
	}
	edit(t, c, func() { c.Spec.Plugins = nil })
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })

	edit(t, secret, func() { secret.Data[corev1.TLSPrivateKeyKey] = []byte("half a key") })
	tlsIs(t, c, metav1.ConditionFalse, v1alpha1.ReasonCertificateRefused, func(is *v1alpha1.TLSStatus) bool { return is.InForce })
	before := len(writes.of(namespace))
	throughout(t, "a broken certificate changes nothing", func() error {
		var now corev1.Secret
		must(t, get(t, namespace, "runtime-served-certificate", &now))
		if !bytes.Equal(now.Data[corev1.TLSPrivateKeyKey], given.Data[corev1.TLSPrivateKeyKey]) {
			return errors.New("it reached the nodes")
		}
		if all := writes.of(namespace); len(all) > before {
			return fmt.Errorf("writes: %v", all[before:])
		}
		return nil
	})
	generation := set.Generation
	must(t, get(t, namespace, "runtime", &set))
	if set.Generation != generation {
		t.Error("the nodes' template changed with the certificate")
	}
}

func TestTLSSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	for _, c := range []refusal[*v1alpha1.WorkloadCluster]{
		{"a Secret", withTLS, ""},
		{"no name", func(c *v1alpha1.WorkloadCluster) { c.Spec.TLS = &v1alpha1.TLSSpec{Required: true} }, "tls.secretRef.name"},
		{"an authority without a name", func(c *v1alpha1.WorkloadCluster) {
			withTLS(c)
			c.Spec.TLS.CASecretRef = &v1alpha1.LocalSecretReference{}
		}, "tls.caSecretRef.name"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.says, kube.Create(t.Context(), newCluster(namespace, "schema", "4.3", c.edit), client.DryRunAll))
		})
	}
	made := newCluster(namespace, "internode", "4.3", withTLS, func(c *v1alpha1.WorkloadCluster) { c.Spec.TLS.Internode, c.Spec.Paused = true, true })
	must(t, kube.Create(t.Context(), made))
	for _, c := range []refusal[*v1alpha1.WorkloadCluster]{
		{"another Secret", func(c *v1alpha1.WorkloadCluster) { c.Spec.TLS.SecretRef.Name = "other" }, ""},
		{"not between nodes", func(c *v1alpha1.WorkloadCluster) { c.Spec.TLS.Internode = false }, "tls.internode is immutable"},
		{"no TLS", func(c *v1alpha1.WorkloadCluster) { c.Spec.TLS = nil }, "tls.internode is immutable"},
	} {
		t.Run(c.name, func(t *testing.T) {
			must(t, get(t, namespace, made.Name, made))
			edited := made.DeepCopy()
			c.edit(edited)
			check(t, c.says, kube.Patch(t.Context(), edited, client.MergeFrom(made), client.DryRunAll))
		})
	}
}

func TestPodsWithBothPrometheusPortsAreLabelledOutsideTheTemplate(t *testing.T) {
	t.Parallel()
	const label = "rabbitmq.warren.dev/plaintext-metrics"
	c := newCluster(newNamespace(t), "runtime", "4.3", withTLS)
	c.Spec.TLS.Required = false
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "own-tls"}, Type: corev1.SecretTypeTLS}
	served := certificateFor(t, authority.New(t, "ca"), secret, "runtime."+c.Namespace+".svc", "*.runtime-nodes."+c.Namespace+".svc")
	must(t, kube.Create(t.Context(), secret))
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	server.SetCertificate(served)
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)

	eventually(t, "all pods have the label", func() error {
		var pods corev1.PodList
		must(t, kube.List(t.Context(), &pods, client.InNamespace(c.Namespace), client.MatchingLabels{label: "true"}))
		if len(pods.Items) != int(c.Spec.Nodes()) {
			return fmt.Errorf("%d have it", len(pods.Items))
		}
		return nil
	})
	var set appsv1.StatefulSet
	must(t, get(t, c.Namespace, c.Name, &set))
	if set.Spec.Template.Labels[label] != "" {
		t.Error("the pod template has the label")
	}
}
