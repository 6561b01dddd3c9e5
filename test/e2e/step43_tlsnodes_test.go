//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/authority"
)

// TestNodesSpeakTLSToOneAnother: they form a cluster, show one another a renewed certificate without a restart, notice silence, are replaced one at a time, and leave it, which
// takes RabbitMQ's commands in their pods and in Jobs. Who has no certificate is not heard, with the right cookie or without.
func TestNodesSpeakTLSToOneAnother(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	const namespace = "e2e-internode"
	shareMachine(t, namespace)
	for _, version := range []string{"3.10", "4.3"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			t.Parallel()
			name := "private-" + strings.ReplaceAll(version, ".", "-")
			ca := authority.New(t, "ca")
			keepCertificate(t, ca, namespace, name, name)
			c := single(namespace, name, version)
			c.Spec.Replicas, c.Spec.TLS = new(int32(3)), &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: name}, Internode: true}
			if err := k.Client.Create(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			waitCluster(t, namespace, name)
			// A connection without TLS is a port of Erlang's, one with it a process.
			const links = `[is_pid(P) || {_, P} <- erlang:system_info(dist_ctrl)].`
			said, err := k.Exec(t.Context(), namespace, name+"-0", "rabbitmq", "rabbitmqctl", "-q", "eval", links)
			if err != nil || strings.Count(said, "true") != 3 || strings.Contains(said, "false") { // two nodes and this command
				t.Errorf("connections with TLS: %s %v", said, err)
			}
			if said, err = k.Exec(t.Context(), namespace, name+"-0", "rabbitmq", "env", "-u", "RABBITMQ_CTL_ERL_ARGS", "rabbitmqctl", "-q", "eval", "node()."); err == nil {
				t.Errorf("a command without a certificate is heard: %s", said)
			}
			// Warren changes nothing within ten minutes of the last change: this one is an hour old.
			served := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: desired.CertificateSecretName(name)}}
			long := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationPeersSince, time.Now().Add(-time.Hour).UTC().Format(time.RFC3339))
			if err := k.Client.Patch(t.Context(), served, client.RawPatch(types.MergePatchType, []byte(long))); err != nil {
				t.Fatal(err)
			}
			renewed, before := keepCertificate(t, ca, namespace, name, name), uids(t, k.Rabbit(namespace, name))
			const shown = `{ok, S} = ssl:connect(lists:last(string:tokens(atom_to_list(node()), "@")), 25672, [{verify, verify_none}, {certfile, "/etc/warren-tls/tls.crt"}, {keyfile, "/etc/warren-tls/tls.key"}]),
				{ok, C} = ssl:peercert(S), io:format("serial ~b~n", [element(3, element(2, public_key:pkix_decode_cert(C, plain)))]).`
			eventually(t, patience, "nodes show one another the renewed certificate", func(ctx context.Context) (string, error) {
				for pod := range before {
					said, err := k.Exec(ctx, namespace, pod, "rabbitmq", "rabbitmqctl", "-q", "eval", shown)
					if err != nil || !strings.Contains(said, "serial "+renewed.SerialNumber.String()+"\n") {
						return fmt.Sprintf("%s shows %s (%v)", pod, said, err), nil
					}
				}
				return "", nil
			})
			if !maps.Equal(uids(t, k.Rabbit(namespace, name)), before) {
				t.Error("a pod was replaced for it")
			}
			noticesSilence(t, namespace, name)
			pods := watchPods(t, k.Rabbit(namespace, name))
			patch(t, namespace, name, `{"config":[{"key":"log.console.level","value":"warning"}]}`)
			waitCluster(t, namespace, name)
			if _, replaced := pods.seen(); len(replaced) != 3 {
				t.Errorf("pods replaced: %v, want each once", replaced)
			}
			becomesOne(t, k.Rabbit(namespace, name))
			if err := k.Client.Delete(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		})
	}
}
