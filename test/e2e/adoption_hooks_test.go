//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/authority"
)

// The clusters of these tests have the previous operator's default grace period, and a preStop hook that would wait that long.
const aWeek = `"terminationGracePeriodSeconds": 604800`

func TestAdoptionOfTwoNodes(t *testing.T) {
	const namespace = "e2e-adopt-two"
	shareMachine(t, namespace)
	a := &takeover{t: t, Rabbit: k.Rabbit(namespace, "orders"), image: rabbitMQImage(t, "3.13"), replicas: 2}
	a.must(k.HaveRabbitMQ(t.Context(), "3.13.7"))
	// The operator's default startup probe calls a health check that 3.13 does not have.
	const probe = `"override": {"statefulSet": {"spec": {"template": {"spec": {"containers": [{"name": "rabbitmq",
		"startupProbe": {"tcpSocket": {"port": 5672}, "failureThreshold": 60}}]}}}}}`
	a.start(aWeek + ", " + probe).keepsEverything(func() { a.approveUntil("orders-server-1")() })
}

// TestAdoptionWithTLS has three nodes that serve TLS only, and each the only replica of a quorum queue. A user deletes one pod during
// the adoption, as a drain would.
func TestAdoptionWithTLS(t *testing.T) {
	a := startWithTLS(t, "e2e-adopt-tls", 3, true)
	for i := range a.replicas {
		pod := fmt.Sprint("orders-server-", i)
		a.must(a.Call(t.Context(), "PUT", "queues/%2F/only-on-"+pod, map[string]any{
			"durable": true, "node": "rabbit@" + pod + ".orders-nodes." + a.Namespace,
			"arguments": map[string]any{
				"x-queue-type": "quorum", "x-quorum-initial-group-size": 1, "x-queue-leader-locator": "client-local",
			},
		}, nil))
		publish(t, a.Rabbit, "only-on-"+pod, 10)
	}
	a.keepsEverything(func() {
		release := a.approveUntil("orders-server-2")
		kubectlIn(t, a.Namespace, "delete", "pod/orders-server-0", "--wait=false")
		command := "exec -n " + a.Namespace + " orders-server-0 -c rabbitmq -- " + "rabbitmqctl stop"
		waitSays(t, a.Rabbit, v1alpha1.ConditionNodesReady, "False", "kubectl "+command)
		t.Log(k.Kubectl(t.Context(), strings.Fields(command)...)) // the container may end before the command does
		release()
	})
	wantBacklog(t, a.Rabbit, 10, "only-on-orders-server-0", "only-on-orders-server-1", "only-on-orders-server-2")
}

func TestAdoptionWithTLSAndPlaintext(t *testing.T) {
	a := startWithTLS(t, "e2e-adopt-both", 1, false)
	a.keepsEverything(func() { a.approveUntil("orders-server-0")() })
	a.Secure = false
	a.must(a.Declare(t.Context(), "quorum", "without-tls"))
}

func startWithTLS(t *testing.T, namespace string, replicas int32, only bool) *takeover {
	shareMachine(t, namespace)
	a := &takeover{t: t, Rabbit: k.Rabbit(namespace, "orders"), image: rabbitMQImage(t, "4.3"), replicas: replicas}
	a.Secure, a.CASecret = true, "own-tls"
	a.tls = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: a.CASecret}, Required: only}
	keepCertificate(t, authority.New(t, "ca"), namespace, a.Name, a.CASecret)
	return a.start(fmt.Sprintf(`%s, "tls": {"secretName": %q, "disableNonTLSListeners": %t}`, aWeek, a.CASecret, only))
}

// keepsEverything checks the messages and the identity of a cluster across the adoption that approve begins, under confirmed traffic.
func (a *takeover) keepsEverything(approve func()) {
	t := a.t
	const backlog = 200
	a.must(a.Declare(t.Context(), "quorum", "live", "waiting.quorum"))
	publish(t, a.Rabbit, "waiting.quorum", backlog)
	declareClassic(t, a.Rabbit, backlog, "waiting.classic")
	live, identity := startTraffic(t, a.Rabbit, "live"), a.identity()
	approve()
	waitCluster(t, a.Namespace, a.Name)
	waitSays(t, a.Rabbit, v1alpha1.ConditionAdopted, "True "+v1alpha1.ReasonSafeToDelete, "")
	kubectlIn(t, a.Namespace, "delete", "rabbitmqcluster", a.Name, "--timeout=1m")
	waitSays(t, a.Rabbit, v1alpha1.ConditionAdopted, "True "+v1alpha1.ReasonAsExpected, "")
	live.flows(t)
	live.finish(t)
	wantBacklog(t, a.Rabbit, backlog, "waiting.quorum", "waiting.classic")
	if now := a.identity(); now != identity {
		t.Errorf("volumes, Secrets, address and nodes are\n%s\nand were\n%s", now, identity)
	}
}
