//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/cluster"
)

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
	shareMachine(t, namespace)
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
