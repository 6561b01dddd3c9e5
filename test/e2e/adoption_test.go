//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestAdoption takes over a RabbitmqCluster under confirmed traffic, after abandoning that twice. If the Kubernetes has the RabbitMQ Cluster
// Operator, that creates the cluster; otherwise the test creates the objects.
func TestAdoption(t *testing.T) {
	const namespace, backlog = "e2e-adopt", 200
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	a := startPrevious(t, namespace, "orders")
	a.must(a.Declare(t.Context(), "quorum", "live", "waiting.quorum"))
	publish(t, a.Rabbit, "waiting.quorum", backlog)
	declareClassic(t, a.Rabbit, backlog, "waiting.classic")
	live, endpoints, identity, pods := startTraffic(t, a.Rabbit, "live"), a.watchEndpoints(), a.identity(), uids(t, a.Rabbit)

	t.Log("abandoning before the first restart")
	a.abandonAt("orders-server-2")
	if now := uids(t, a.Rabbit); !maps.Equal(now, pods) {
		t.Fatalf("pods restarted: %v, were %v", now, pods)
	}
	t.Log("abandoning after the first restart")
	a.abandonAt("orders-server-1")
	live.flows(t)

	t.Log("adopting, while the operator stops and the WorkloadCluster is restored without status")
	release := a.approveUntil("orders-server-1")
	withoutWarren(t, func() {
		kubectlIn(t, namespace, "patch", "wlc", a.Name, "--type=merge", "-p", `{"metadata": {"finalizers": null}}`)
		kubectlIn(t, namespace, "delete", "wlc", a.Name, "--cascade=orphan", "--timeout=3m")
		createAll(t, a.successor())
		release()
	})
	waitCluster(t, namespace, a.Name)
	waitSays(t, a.Rabbit, v1alpha1.ConditionAdopted, "True "+v1alpha1.ReasonSafeToDelete, "kubectl delete", "-n e2e-adopt", "orders")

	kubectlIn(t, namespace, "delete", "rabbitmqcluster", a.Name, "--timeout=1m")
	kubectlIn(t, namespace, "wait", "--for=delete", "configmap/orders-server-conf", "--timeout=2m")
	waitSays(t, a.Rabbit, v1alpha1.ConditionAdopted, "True "+v1alpha1.ReasonAsExpected, "")
	waitCluster(t, namespace, a.Name)
	live.finish(t)
	wantBacklog(t, a.Rabbit, backlog, "waiting.quorum", "waiting.classic")
	if now := a.identity(); now != identity {
		t.Errorf("volumes, Secrets, address and nodes are\n%s\nand were\n%s", now, identity)
	}
	fewest, generations := endpoints()
	want := map[string]int{"orders-server-0": 2, "orders-server-1": 2, "orders-server-2": 4} // the last went to Warren and back before
	if fewest < 2 || !maps.Equal(generations, want) {
		t.Errorf("the Service had at least %d ready endpoints, and these many pods of each name: %v; want 2 and %v", fewest, generations, want)
	}
}

func startPrevious(t *testing.T, namespace, name string) *takeover {
	a := &takeover{t: t, Rabbit: k.Rabbit(namespace, name), image: rabbitMQImage(t, "4.3"), replicas: 3}
	return a.start(`"terminationGracePeriodSeconds": 120`)
}

// identity is what an adoption keeps.
func (a *takeover) identity() string {
	nodes, err := a.nodes(a.t.Context())
	a.must(err)
	args := []string{"get", "service/" + a.Name, "secret/" + a.Name + "-erlang-cookie", "secret/" + a.LoginSecret}
	for i := range a.replicas {
		args = append(args, fmt.Sprintf("pvc/persistence-%s-server-%d", a.Name, i))
	}
	return nodes + "\n" + kubectlIn(a.t, a.Namespace, append(args, "-o",
		`jsonpath={range .items[*]}{.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp} {.spec.clusterIP} {.data}{"\n"}{end}`)...)
}

// approveUntil approves an adoption, and waits until the rolling update has reached a pod. A PodDisruptionBudget holds it there.
func (a *takeover) approveUntil(pod string) (release func()) {
	t := a.t
	hold := &policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Namespace: a.Namespace, Name: "hold"}, Spec: policyv1.PodDisruptionBudgetSpec{
		MinAvailable: new(intstr.FromInt32(1)), Selector: &metav1.LabelSelector{MatchLabels: map[string]string{appsv1.StatefulSetPodNameLabel: pod}},
	}}
	createAll(t, hold, a.successor())
	waitSays(t, a.Rabbit, v1alpha1.ConditionAdopted, "False "+v1alpha1.ReasonWaitingForApproval, "")
	var out strings.Builder
	a.must(errors.Join(kubectlWarren(t.Context(), &out, "status", a.Name, "-n", a.Namespace),
		kubectlWarren(t.Context(), &out, "approve", a.Name, "-n", a.Namespace)))
	if t.Log(out.String()); !strings.Contains(out.String(), "persistence-orders-server-0 (1Gi)") {
		t.Error("the report does not list the volumes")
	}
	waitSays(t, a.Rabbit, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonRollingUpdate, "pod "+pod, "eviction")
	return func() { a.must(k.Client.Delete(t.Context(), hold)) }
}

// abandonAt deletes the WorkloadCluster as Argo CD does, when the rolling update has reached a pod.
func (a *takeover) abandonAt(pod string) {
	release := a.approveUntil(pod)
	kubectlIn(a.t, a.Namespace, "delete", "wlc", a.Name, "--cascade=foreground", "--timeout=3m")
	release()
	a.waitPrevious()
	if err := k.Client.Get(a.t.Context(), client.ObjectKey{Namespace: a.Namespace, Name: a.Name + "-admin"}, &corev1.Secret{}); !apierrors.IsNotFound(err) {
		a.t.Errorf("the copy of the login is left: %v", err)
	}
}

// watchEndpoints follows the client Service. The function that it returns gives the fewest ready endpoints at any time, and how many pods
// of each name there were.
func (a *takeover) watchEndpoints() func() (fewest int, generations map[string]int) {
	changes, err := k.Client.Watch(a.t.Context(), &discoveryv1.EndpointSliceList{}, client.InNamespace(a.Namespace),
		client.MatchingLabels{discoveryv1.LabelServiceName: a.Name})
	a.must(err)
	fewest, generations, seen := 3, map[string]int{}, map[types.UID]bool{}
	var running sync.WaitGroup
	running.Go(func() {
		for change := range changes.ResultChan() {
			slice, ok := change.Object.(*discoveryv1.EndpointSlice)
			if !ok {
				continue
			}
			ready := 0
			for _, e := range slice.Endpoints {
				if *e.Conditions.Ready {
					ready++
				}
				if !seen[e.TargetRef.UID] {
					seen[e.TargetRef.UID] = true
					generations[e.TargetRef.Name]++
				}
			}
			fewest = min(fewest, ready)
		}
	})
	return func() (int, map[string]int) { changes.Stop(); running.Wait(); return fewest, generations }
}
