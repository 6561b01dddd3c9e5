//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/cluster"
)

// TestAClassServiceCarriesTLS: source and target require TLS, and their certificates name the Service of the class. An application
// that verifies them follows the cutover and the rollback, and loses nothing.
func TestAClassServiceCarriesTLS(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	const namespace = "e2e-stock-tls"
	a, ca := nodeNotify, authority.New(t, "ca")
	shareMachine(t, namespace)
	secure := func(name, version string, plugins ...string) *cluster.Rabbit {
		crt, key := ca.Certificate(t, time.Now().Add(-time.Hour), time.Now().AddDate(1, 0, 0), serviceHost(namespace, a.class),
			fmt.Sprintf("%s.%s.svc", name, namespace), fmt.Sprintf("*.%s-nodes.%s.svc", name, namespace), fmt.Sprintf("*.%s-nodes.%s", name, namespace))
		c := single(namespace, name, version)
		c.Spec.Plugins, c.Spec.TLS = plugins, &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: name + "-tls"}, Required: true}
		c.Spec.Config = []v1alpha1.ConfigLine{{Key: "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration", Value: "true"}}
		createAll(t, c, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name + "-tls"}, Type: corev1.SecretTypeTLS,
			Data: map[string][]byte{corev1.TLSCertKey: crt, corev1.TLSPrivateKeyKey: key, "ca.crt": ca.PEM}})
		r := k.Rabbit(namespace, name)
		r.Secure = true
		return r
	}
	source, target := secure("legacy", "4.3"), secure(a.class, "4.3", "rabbitmq_shovel", "rabbitmq_shovel_management")
	installStock(t)
	s := newServiceSplit(t, source, a.class)
	waitCluster(t, namespace, target.Name)
	host := fmt.Sprintf("legacy.%s.svc", namespace)
	s.create(map[string]string{"managementUri": "https://" + host + ":15671", "hosts": host + ":5671", "ca.crt": string(ca.PEM)},
		classWithService(a.class, existing(target)))
	trusted := filepath.Join(t.TempDir(), "ca.crt")
	if err := os.WriteFile(trusted, ca.PEM, 0o600); err != nil {
		t.Fatal(err)
	}
	run := startStock(t, func(class string) []string {
		return []string{s.address("amqps", class, 5671), "NODE_EXTRA_CA_CERTS=" + trusted}
	}, a)
	run.openLedger()

	s.approve(1)
	s.isTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	s.consumesOnly(a, target, source)
	s.patch(types.JSONPatchType, `[{"op": "add", "path": "/spec/classes/0/rollBack", "value": true}]`)
	s.cutover(a, v1alpha1.HomeSource)
	s.isTrue(v1alpha1.ConditionRelaysHealthy)
	s.consumesOnly(a, source, target)
	run.closeLedger()
}
