//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"fmt"
	"net"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// drain evicts the pod that has the only copy of a relay with counted traffic. The other pods stay, because no other Kubernetes node
// could take them.
func (d *dayTwo) drain(t *testing.T) {
	var pod corev1.Pod
	succeed(t, k.Client.Get(t.Context(), dayTwoKey(d.classicRelayPods(t)["mail.work"]), &pod))

	kubectlIn(t, dayTwoNamespace, "cordon", pod.Spec.NodeName)
	defer func() {
		kubectlIn(t, dayTwoNamespace, "uncordon", pod.Spec.NodeName)
		awaitNodes(t, d.orders)
	}()

	eventually(t, spreadsWithin, pod.Name+" is evicted", func(ctx context.Context) (string, error) {
		return "", evictPod(ctx, pod.Name, metav1.DeleteOptions{})
	})
	waitSays(t, d.orders, v1alpha1.ConditionSchedulable, "False")
	d.wantNotReady(t)

	others := uids(t, d.orders)
	delete(others, pod.Name)
	for other := range others {
		err := evictPod(t.Context(), other, metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}})
		if !apierrors.IsTooManyRequests(err) {
			t.Errorf("the PodDisruptionBudget does not protect %s (error: %v)", other, err)
		}
	}
}

func evictPod(ctx context.Context, name string, options metav1.DeleteOptions) error {
	id := metav1.ObjectMeta{Namespace: dayTwoNamespace, Name: name}
	return k.Client.SubResource("eviction").Create(ctx, &corev1.Pod{ObjectMeta: id}, &policyv1.Eviction{ObjectMeta: id, DeleteOptions: &options})
}

// restrictNetwork admits only the other brokers and this test to a target. The later operations run behind that NetworkPolicy.
func (d *dayTwo) restrictNetwork(t *testing.T) {
	connection, err := loginOf("app").dial(t.Context(), d.orders.Name)
	succeed(t, err)
	ownAddress, _, err := net.SplitHostPort(connection.LocalAddr().String())
	succeed(t, err)
	succeed(t, connection.Close())

	before := brokerPods(t, d.orders)
	d.apply(t, "WorkloadCluster/orders", fmt.Sprintf(`network: {policy: {management: {allow: Listed}, monitoring: {allow: Listed},
  clients: {allow: Listed, from: [{ipBlock: {cidr: %s/32}}, {podSelector: {matchExpressions: [{key: %s, operator: Exists}]}}]}}}`,
		ownAddress, v1alpha1.LabelCluster))
	awaitNodes(t, d.orders)
	wantSamePods(t, before, d.orders)

	if policy := kubectlIn(t, dayTwoNamespace, "get", "networkpolicies", "-o", "jsonpath={..cidr}"); !mentions(policy, ownAddress) {
		t.Errorf("the NetworkPolicies list the addresses %q, want %s", policy, ownAddress)
	}
	d.reconnectTo(t, d.orders)
}

// reconnectTo closes the connections of links and applications, because an established one outlives a change that would refuse it.
func (d *dayTwo) reconnectTo(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	onFirstNode(t, r, "rabbitmqctl", "close_all_connections", "reconnect")
	d.wantTraffic(t)
}

// restartOperator stops Warren. Messages have to cross without it, and a queue from that time has to get its relays afterwards.
func (d *dayTwo) restartOperator(t *testing.T) {
	before := brokerPods(t, d.orders, d.mail)

	withoutWarren(t, func() {
		d.addQueue(t, &watchedQueue{name: "mail.unattended", class: "mail"})
		d.wantTraffic(t)
	})

	d.awaitSpread(t)
	wantSamePods(t, before, d.orders, d.mail)
}

// pauseAndResume requires the same of a paused split with a paused target.
func (d *dayTwo) pauseAndResume(t *testing.T) {
	setPaused := func(paused bool) {
		d.layout.Paused = paused
		d.applyLayout(t)
		d.apply(t, "WorkloadCluster/orders", fmt.Sprint("paused: ", paused))
	}

	setPaused(true)
	defer func() {
		setPaused(false)
		d.awaitSpread(t)
	}()

	waitSays(t, d.orders, v1alpha1.ConditionReconciled, "True "+v1alpha1.ReasonPaused)
	d.awaitObserved(t)

	d.addQueue(t, &watchedQueue{name: "mail.paused", class: "mail"})
	d.wantTraffic(t)
}

// recreateSplit requires the same of a split that is pruned. It is then let go, and applied again with its earlier approval.
func (d *dayTwo) recreateSplit(t *testing.T) {
	const shop = "ClusterSplit/shop"
	kubectlIn(t, dayTwoNamespace, "delete", shop, "--cascade=foreground", "--wait=false")
	kubectlIn(t, dayTwoNamespace, "wait", shop, "--for=condition="+v1alpha1.ConditionDeletionBlocked, "--timeout="+rollsWithin.String())
	defer func() {
		kubectlIn(t, dayTwoNamespace, "annotate", shop, v1alpha1.AnnotationOrphan+"=true")
		kubectlIn(t, dayTwoNamespace, "wait", shop, "--for=delete", "--timeout="+rollsWithin.String())
		d.applyLayout(t)
		d.awaitSpread(t)
	}()

	d.addQueue(t, &watchedQueue{name: "mail.unmanaged", class: "mail"})
	d.wantTraffic(t)
}
