//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// Ports of a node, as callers name those that they reach.
const (
	noPort       = ""
	amqpAlone    = "5672"
	openToAll    = "5672 15672"
	withMetrics  = "5672 15672 15692"
	everyPort    = "4369 5672 15672 15692 25672"
	portOfCaller = "4369" // callers listen on epmd's
)

// caller is a container that tries to reach ports.
type caller struct{ namespace, pod, container string }

// reaches answers which ports of an address take a connection.
func (c caller) reaches(ctx context.Context, address string) (string, error) {
	const script = `for port in "$@"; do if timeout 2 bash -c ": > /dev/tcp/$0/$port" 2> /dev/null; then echo "$port"; fi; done`
	out, err := k.Exec(ctx, c.namespace, c.pod, c.container, append([]string{"bash", "-c", script, address}, strings.Fields(everyPort)...)...)
	return strings.Join(strings.Fields(out), " "), err
}

// reach waits until each caller reaches those ports of a pod that it should, and no others.
func reach(t *testing.T, what string, pod *corev1.Pod, want map[caller]string) {
	t.Helper()
	eventually(t, time.Minute, what, func(ctx context.Context) (string, error) {
		for from, ports := range want {
			if got, err := from.reaches(ctx, pod.Status.PodIP); err != nil || got != ports {
				return fmt.Sprintf("%s reaches ports [%s] of %s, wanted [%s]", from.pod, got, pod.Name, ports), err
			}
		}
		return "", nil
	})
}

// TestNetworkPoliciesAreEnforced: on a network that holds policies, the ports between the nodes are for the nodes alone, and who is not listed
// is kept out, while the cluster works with Warren, its Jobs and its Benchmarks. Who is listed changes without a restart.
func TestNetworkPoliciesAreEnforced(t *testing.T) {
	ownNamespace(t, cluster.PrometheusNamespace)
	eachLine(t, func(t *testing.T, l *line) {
		before, err := l.rabbit().Pods(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		first, ids, elsewhere := &before[0], uids(t, l.rabbit()), "e2e-callers-"+l.cluster
		ownNamespace(t, elsewhere)
		start := func(namespace, name string) (*corev1.Pod, caller) {
			pod := restricted(namespace, name, first.Spec.Containers[0].Image, "epmd")
			pod.Labels = map[string]string{"app": name}
			runPod(t, pod)
			return pod, caller{namespace, name, name}
		}
		_, orders := start(elsewhere, "orders")
		listening, reports := start(elsewhere, "reports")
		denyAll(t, listening, orders)
		neighbour, beside := start(l.namespace, "beside")
		t.Cleanup(func() {
			if err := k.Client.Delete(context.Background(), neighbour, client.GracePeriodSeconds(0)); err != nil {
				t.Error(err)
			}
		})
		_, scraper := start(cluster.PrometheusNamespace, "prometheus-"+l.cluster)
		node := caller{l.namespace, before[1].Name, "rabbitmq"}
		open := map[caller]string{node: everyPort, orders: openToAll, reports: openToAll, beside: withMetrics, scraper: withMetrics}
		reach(t, "by default only nodes reach the ports between them, and only the namespace and Prometheus the metrics", first, open)

		defer patch(t, l.namespace, l.cluster, `{"network":null}`) // also when the test ends before it comes to that
		patch(t, l.namespace, l.cluster, `{"network":{"policy":{"management":{"allow":"Listed"},"monitoring":{"allow":"Listed"},"clients":{"allow":"Listed","from":[{
			"namespaceSelector":{"matchLabels":{%q:%q}},"podSelector":{"matchLabels":{"app":"orders"}}}]}}}}`, corev1.LabelMetadataName, elsewhere)
		reach(t, "who is listed reaches AMQP, and nobody else", first, map[caller]string{node: everyPort, orders: amqpAlone, reports: noPort, beside: noPort,
			scraper: noPort})
		l.worksBehindPolicy(t)

		patch(t, l.namespace, l.cluster, `{"network":null}`)
		reach(t, "the default is back", first, open)
		if after := uids(t, l.rabbit()); !maps.Equal(ids, after) {
			t.Errorf("pods were %v and are %v", ids, after)
		}
	})
}

// denyAll proves that this network holds policies at all: otherwise nothing here could fail.
func denyAll(t *testing.T, to *corev1.Pod, from caller) {
	t.Helper()
	reach(t, "without a policy callers reach one another", to, map[caller]string{from: portOfCaller})
	policy := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: to.Namespace, Name: "nobody"}}
	policy.Spec.PolicyTypes = []networkingv1.PolicyType{networkingv1.PolicyTypeIngress}
	if err := k.Client.Create(t.Context(), policy); err != nil {
		t.Fatal(err)
	}
	reach(t, "this network holds NetworkPolicies", to, map[caller]string{from: noPort})
	if err := k.Client.Delete(t.Context(), policy); err != nil {
		t.Fatal(err)
	}
	reach(t, "the policy is gone", to, map[caller]string{from: portOfCaller})
}

// worksBehindPolicy: a Benchmark loads a cluster that lists others, a Job sets a lost password, and Warren sees management and monitoring.
func (l *line) worksBehindPolicy(t *testing.T) {
	t.Helper()
	b := newBenchmark(l, "admitted", l.scenario("Admitted", "5s"))
	if err := k.Client.Create(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	if run := waitRun(t, b, 1); run.Verdict != v1alpha1.VerdictBaseline {
		t.Errorf("the run is %s: %s", run.Verdict, run.Message)
	}
	if err := k.Client.Delete(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	l.waitGone(t, b)
	admin := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: l.namespace, Name: l.cluster + "-admin"}}
	if err := k.Client.Get(t.Context(), client.ObjectKeyFromObject(admin), admin); err != nil {
		t.Fatal(err)
	}
	lost := string(admin.Data["password"])
	if err := k.Client.Delete(t.Context(), admin); err != nil {
		t.Fatal(err)
	}
	eventually(t, patience, "a Job sets the new password, and Warren sees every node", func(ctx context.Context) (string, error) {
		_, password, err := l.rabbit().Admin(ctx)
		if err != nil || password == lost {
			return "no new password yet", err
		}
		if err := l.rabbit().Call(ctx, "GET", "whoami", nil, nil); err != nil { // the broker knows it once the Job has run
			return "", err
		}
		object, err := l.rabbit().Object(ctx)
		if err != nil {
			return "", err
		}
		for _, node := range object.Status.Nodes {
			if node.SchedulersOnline == nil { // the monitoring port alone tells it
				return node.Name + " does not say its schedulers", nil
			}
		}
		return readiness(object, object.Status.Conditions), nil
	})
}
