//go:build e2e

package e2e_test

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/cluster"
)

// keepCertificate writes a certificate of the authority for a cluster into a Secret, as whoever renews it does.
func keepCertificate(t *testing.T, ca *authority.Authority, namespace, cluster, name string) *x509.Certificate {
	t.Helper()
	crt, key := ca.Certificate(t, time.Now().Add(-time.Hour), time.Now().AddDate(1, 0, 0),
		fmt.Sprintf("%s.%s.svc", cluster, namespace), fmt.Sprintf("*.%s-nodes.%s.svc", cluster, namespace), fmt.Sprintf("*.%s-nodes.%s", cluster, namespace))
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: map[string]string{labelOurs: "true"}}, Type: corev1.SecretTypeTLS}
	secret.Data = map[string][]byte{corev1.TLSCertKey: crt, corev1.TLSPrivateKeyKey: key, "ca.crt": ca.PEM}
	err := k.Client.Create(t.Context(), secret)
	if apierrors.IsAlreadyExists(err) {
		err = k.Client.Update(t.Context(), secret)
	}
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode(crt)
	own, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return own
}

// serves says which port of a cluster does not show the certificate, to a client that checks it.
func serves(ctx context.Context, r *cluster.Rabbit, want *x509.Certificate) (missing string, err error) {
	pods, err := r.Pods(ctx)
	if err != nil {
		return "", err
	}
	for _, pod := range pods {
		for _, port := range []int{5671, 15671, 15691} {
			connection, err := r.DialTLS(ctx, pod.Name, port)
			if err != nil {
				return err.Error(), nil
			}
			is := connection.ConnectionState().PeerCertificates[0]
			if err := connection.Close(); err != nil {
				return err.Error(), nil
			}
			if !is.Equal(want) {
				return fmt.Sprintf("port %d of pod %s shows the certificate %s, want %s", port, pod.Name, is.SerialNumber, want.SerialNumber), nil
			}
		}
	}
	return "", nil
}

// TestTLSOnAClusterInUse: TLS comes to a cluster in one rolling update, during which clients without it go on. The steps after this one have
// Warren, its QueuePolicies and Benchmarks speak to these clusters over TLS.
func TestTLSOnAClusterInUse(t *testing.T) {
	eachLine(t, func(t *testing.T, l *line) {
		rabbit := l.rabbit()
		queue := l.prefix + "before-tls"
		if err := rabbit.Declare(t.Context(), l.queueType, queue); err != nil {
			t.Fatal(err)
		}
		traffic := startTraffic(t, rabbit, queue)
		own := keepCertificate(t, authority.New(t, "ca"), l.namespace, l.cluster, "own-tls")
		pods := watchPods(t, rabbit)
		patch(t, l.namespace, l.cluster, `{"tls":{"secretRef":{"name":"own-tls"}}}`)
		waitCluster(t, l.namespace, l.cluster)
		if _, replaced := pods.seen(); len(replaced) != 3 {
			t.Errorf("pods replaced: %v, want each once", replaced)
		}
		if missing, err := serves(t.Context(), rabbit, own); missing != "" || err != nil {
			t.Errorf("%s %v", missing, err)
		}
		t.Logf("longest pause of clients without TLS: %s", traffic.LongestPause().Round(time.Millisecond))
		traffic.finish(t)
		if err := rabbit.Call(t.Context(), http.MethodDelete, "queues/%2F/"+queue, nil, nil); err != nil {
			t.Error(err)
		}
	})
}

// TestTLSAloneAndRenewed: a cluster that has no port without TLS becomes ready, and serves a certificate of another authority without a restart,
// while a client that checks certificates publishes.
func TestTLSAloneAndRenewed(t *testing.T) {
	const namespace = "e2e-tls"
	makeNamespace(t, namespace)
	explainFailure(t, namespace)
	for _, version := range []string{"3.10", "4.3"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			t.Parallel()
			name := "secure-" + strings.ReplaceAll(version, ".", "-")
			keepCertificate(t, authority.New(t, "ca"), namespace, name, name)
			c := single(namespace, name, version)
			c.Spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: name}, Required: true}
			c.Spec.Plugins = []string{"rabbitmq_mqtt", "rabbitmq_stomp", "rabbitmq_stream", "rabbitmq_web_mqtt", "rabbitmq_web_stomp"}
			if err := k.Client.Create(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			waitCluster(t, namespace, name)
			rabbit := k.Rabbit(namespace, name)
			rabbit.Secure = true
			listensOnlyWithTLS(t, rabbit)
			if err := rabbit.Declare(t.Context(), "classic", "renewed"); err != nil {
				t.Fatal(err)
			}
			traffic, before := startTraffic(t, rabbit, "renewed"), uids(t, rabbit)
			began := time.Now()
			next := keepCertificate(t, authority.New(t, "next"), namespace, name, name)
			eventually(t, patience, "the new certificate is served", func(ctx context.Context) (string, error) { return serves(ctx, rabbit, next) })
			t.Logf("from the new Secret to all ports: %.0f s", time.Since(began).Seconds())
			waitCluster(t, namespace, name)
			traffic.finish(t)
			if !maps.Equal(uids(t, rabbit), before) {
				t.Error("a pod was replaced")
			}
			if err := k.Client.Delete(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// TestNodesSpeakTLSToOneAnother: they form a cluster, show one another a renewed certificate without a restart, notice silence, are replaced one at a time, and leave it, which
// takes RabbitMQ's commands in their pods and in Jobs. Who has no certificate is not heard, with the right cookie or without.
func TestNodesSpeakTLSToOneAnother(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	const namespace = "e2e-internode"
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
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

// becomesOne has two of three nodes leave, under traffic through quorum queues of one member: as many as nodes, so that each has one to hand over or to keep.
func becomesOne(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	var flows []*traffic
	for i := range 3 {
		name := fmt.Sprint("one.", i)
		queue := map[string]any{"durable": true, "arguments": map[string]any{"x-queue-type": "quorum", "x-quorum-initial-group-size": 1}}
		if err := r.Call(t.Context(), "PUT", "queues/%2F/"+name, queue, nil); err != nil {
			t.Fatal(err)
		}
		flows = append(flows, startTraffic(t, r, name))
	}
	patch(t, r.Namespace, r.Name, `{"replicas":1}`)
	waitCluster(t, r.Namespace, r.Name)
	for _, flow := range flows {
		flow.finish(t)
	}
}

// noticesSilence freezes two of three nodes: the first one gives up serving, then and not before, and serves again with them.
func noticesSilence(t *testing.T, namespace, name string) {
	t.Helper()
	gaveUp := func(ctx context.Context) (string, error) {
		log, err := k.Kubectl(ctx, "logs", "-n", namespace, name+"-0", "-c", "rabbitmq")
		if !strings.Contains(log, "the node is in a minority, and serves nobody") {
			return "it has not logged so", err
		}
		return "", err
	}
	if not, err := gaveUp(t.Context()); not == "" || err != nil {
		t.Fatalf("a node has given up while the others ran, or has no log: %v", err)
	}
	others := func(script string) {
		shell(t, namespace, name+"-1", script)
		shell(t, namespace, name+"-2", script)
	}
	others(freeze)
	eventually(t, patience, "the node gives up serving", gaveUp)
	if out, err := k.Kubectl(t.Context(), "wait", "-n", namespace, "pod/"+name+"-0", "workloadcluster/"+name, "--for", "condition=Ready=False", "--timeout", "2m"); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	others(thaw)
	waitCluster(t, namespace, name)
}

// listensOnlyWithTLS asks the node for all its listeners: those between nodes and of the command line are other things.
func listensOnlyWithTLS(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	said, err := k.Exec(t.Context(), r.Namespace, r.Name+"-0", "rabbitmq", "rabbitmqctl", "-q", "eval",
		`[io:format("~s:~b ", [element(3, L), element(6, L)]) || L <- rabbit_networking:active_listeners()], io:format("~n").`)
	if err != nil {
		t.Fatal(err)
	}
	listeners := strings.Fields(strings.Split(said, "\n")[0])
	slices.Sort(listeners)
	t.Log(listeners)
	for _, want := range []string{"5671", "15671", "15691", "8883", "61614", "5551", "15676", "15673"} {
		if !slices.ContainsFunc(listeners, func(l string) bool { return strings.HasSuffix(l, ":"+want) }) {
			t.Errorf("no port %s: %v", want, listeners)
		}
	}
	if len(listeners) != 9 || !slices.Contains(listeners, "clustering:25672") {
		t.Errorf("listeners: %v", listeners)
	}
}
