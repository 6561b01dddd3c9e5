//go:build e2e && (!suite || suite_e2e_ipv6)

package e2e_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// TestNodesSpeakIPv6: where the names of the nodes lead to IPv6 addresses alone, they find one another and form one cluster, Warren and
// clients reach it, and the commands by which a node stops work as well (B13).
func TestNodesSpeakIPv6(t *testing.T) {
	if !k.IPv6 {
		t.Skip("needs a Kubernetes with IPv6: make e2e-ipv6")
	}
	const namespace = "e2e-ipv6"
	makeNamespace(t, namespace)
	explainFailure(t, namespace)
	c := single(namespace, "six", "4.3")
	c.Spec.Replicas, c.Spec.Network = new(int32(3)), v1alpha1.NetworkSpec{IPFamilies: []corev1.IPFamily{corev1.IPv6Protocol}}
	if err := k.Client.Create(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	waitCluster(t, namespace, c.Name)
	t.Logf("apply to Ready with IPv6 alone: %.0f s", time.Since(began).Seconds())
	var service corev1.Service
	if err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: desired.NodesServiceName(c.Name)}, &service); err != nil {
		t.Fatal(err)
	}
	if families := service.Spec.IPFamilies; len(families) != 1 || families[0] != corev1.IPv6Protocol {
		t.Errorf("the nodes' Service has %v", families)
	}
	rabbit := k.Rabbit(namespace, c.Name)
	if err := rabbit.Declare(t.Context(), "quorum", "six"); err != nil {
		t.Fatal(err)
	}
	publish(t, rabbit, "six", 10)
	const peers = `lists:usort([{parts, tuple_size(A)} || {_, P} <- erlang:system_info(dist_ctrl), is_port(P), {ok, {A, _}} <- [inet:peername(P)]]).`
	said, err := k.Exec(t.Context(), namespace, "six-0", "rabbitmq", "rabbitmqctl", "-q", "eval", peers)
	if err != nil || strings.TrimSpace(said) != "[{parts,8}]" { // as many as an IPv6 address has
		t.Errorf("the nodes speak to addresses of %s: %v", said, err)
	}
	began = time.Now()
	patch(t, namespace, c.Name, `{"replicas":0}`)
	noPods(t, 3*time.Minute, namespace)
	patch(t, namespace, c.Name, `{"replicas":3}`)
	waitCluster(t, namespace, c.Name)
	t.Logf("stopped and back in %.0f s", time.Since(began).Seconds())
	if got := consume(t, rabbit, "six", 10); got != 10 {
		t.Errorf("%d of 10 messages are there again", got)
	}
}
