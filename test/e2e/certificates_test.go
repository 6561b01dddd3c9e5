//go:build e2e

package e2e_test

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/cluster"
)

// keepCertificate writes a certificate of the authority for a cluster into a Secret, as whoever renews it does.
func keepCertificate(t *testing.T, ca *authority.Authority, namespace, cluster, name string, aliases ...string) *x509.Certificate {
	t.Helper()
	hosts := []string{
		fmt.Sprintf("%s.%s.svc", cluster, namespace), fmt.Sprintf("*.%s-nodes.%s.svc", cluster, namespace), fmt.Sprintf("*.%s-nodes.%s", cluster, namespace),
	}
	crt, key := ca.Certificate(t, time.Now().Add(-time.Hour), time.Now().AddDate(1, 0, 0), append(hosts, aliases...)...)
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
