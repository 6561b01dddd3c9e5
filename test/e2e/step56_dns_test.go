//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/cluster"
)

// A stopped Mnesia cluster starts again while DNS still answers that its pods do not exist. The node that stopped last could
// start alone, and the others would wait for its tables until their start fails.
func TestAFullRestartWhileDNSIsOutdated(t *testing.T) {
	if k.Kind != "local" {
		t.Skip("it asks the DNS server of the local Kubernetes")
	}
	const namespace, messages = "e2e-cached-names", 50
	shareMachine(t, namespace)
	c := single(namespace, "cached", "3.10")
	c.Spec.Replicas = new(int32(3))
	began := time.Now()
	if err := k.Client.Create(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, namespace, c.Name)
	t.Logf("the cluster formed in %.0f s", time.Since(began).Seconds())

	rabbit := k.Rabbit(namespace, c.Name)
	if err := rabbit.Declare(t.Context(), "quorum", "kept"); err != nil {
		t.Fatal(err)
	}
	publish(t, rabbit, "kept", messages)
	names := slices.Collect(maps.Keys(uids(t, rabbit)))

	patch(t, namespace, c.Name, `{"replicas":0}`)
	noPods(t, patience, namespace)
	time.Sleep(30 * time.Second) // part of the fault: earlier answers expire, so that the next ones stay cached for as long as possible
	cacheAbsence(t, rabbit, names)
	began = time.Now()
	patch(t, namespace, c.Name, `{"replicas":3}`)

	checked := map[string]bool{}
	eventually(t, patience, "all pods are ready", func(ctx context.Context) (string, error) {
		pods, err := rabbit.Pods(ctx)
		for _, pod := range pods {
			if cluster.PodReady(&pod) && !checked[pod.Name] {
				checked[pod.Name] = true
				t.Logf("%s is ready after %.0f s", pod.Name, time.Since(began).Seconds())
				wantFitToServe(t, rabbit, pod)
			}
		}
		if len(checked) < len(names) {
			return fmt.Sprintf("%d of %d", len(checked), len(names)), err
		}
		return "", err
	})
	waitCluster(t, namespace, c.Name)
	t.Logf("the cluster is Ready after %.0f s", time.Since(began).Seconds())

	if got := consume(t, rabbit, "kept", messages); got != messages {
		t.Errorf("%d of %d messages are there", got, messages)
	}
}

// wantFitToServe checks a pod that has just become ready.
func wantFitToServe(t *testing.T, rabbit *cluster.Rabbit, pod corev1.Pod) {
	t.Helper()
	if peers := evaluateIn(t, pod.Namespace, pod.Name, "length(nodes())."); peers == "0" {
		t.Fatalf("%s serves clients in a minority", pod.Name)
	}
	if resolved := evaluateIn(t, pod.Namespace, pod.Name, addressesOf(rabbit, pod.Name)+"."); resolved != `["`+pod.Status.PodIP+`"]` {
		t.Errorf("%s has the address %s, but its name resolves to %s", pod.Name, pod.Status.PodIP, resolved)
	}

	restarts := pod.Status.ContainerStatuses[0].RestartCount
	if restarts == 0 {
		return
	}

	// RabbitMQ 3.10 can crash when it enables a plugin's feature flag on a peer that has not loaded its plugins yet. DNS has no part in that.
	log := kubectlIn(t, pod.Namespace, "logs", pod.Name, "--container", desired.ContainerName, "--previous", "--tail", "60")
	if restarts > 1 || !strings.Contains(log, "do_sync_feature_flags_with_node") {
		t.Errorf("the start of %s failed %d times:\n%s", pod.Name, restarts, log)
	}
}

// addressesOf is an Erlang expression for the addresses that DNS has for a pod.
func addressesOf(rabbit *cluster.Rabbit, pod string) string {
	return fmt.Sprintf("[inet:ntoa(Address) || {ok, All} <- [inet:getaddrs(%q, inet)], Address <- All]",
		desired.NodeHost(rabbit.Namespace, rabbit.Name, pod))
}

func evaluateIn(t *testing.T, namespace, pod, expression string) string {
	t.Helper()
	out, err := k.Exec(t.Context(), namespace, pod, desired.ContainerName, "rabbitmqctl", "-q", "eval", expression)
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return strings.TrimSpace(out)
}

// cacheAbsence asks the DNS of the local Kubernetes for the names of pods that are gone, until it has cached that none of them exists.
func cacheAbsence(t *testing.T, rabbit *cluster.Rabbit, pods []string) {
	t.Helper()
	apiServer, err := url.Parse(k.Config.Host)
	if err != nil {
		t.Fatal(err)
	}
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, net.JoinHostPort(apiServer.Hostname(), "53"))
	}}

	eventually(t, patience, "DNS knows none of the pods", func(ctx context.Context) (string, error) {
		for _, pod := range pods {
			_, err := resolver.LookupIP(ctx, "ip4", desired.NodeHost(rabbit.Namespace, rabbit.Name, pod)+".cluster.local.")
			if failure, failed := errors.AsType[*net.DNSError](err); !failed || !failure.IsNotFound {
				return "it knows " + pod, err
			}
		}
		return "", nil
	})
}
