//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// reportedQueue is what the management API says of a queue.
type reportedQueue struct {
	Type, Node string
	Online     []string
}

func awaitReported(t *testing.T, r *cluster.Rabbit, path, what string, holds func(reportedQueue) bool) (q reportedQueue) {
	t.Helper()
	eventually(t, patience, what, func(ctx context.Context) (string, error) {
		q = reportedQueue{}
		if err := r.Call(ctx, http.MethodGet, "queues/"+path, nil, &q); err != nil || !holds(q) {
			return fmt.Sprintf("%+v, %v", q, err), nil
		}
		return "", nil
	})
	return q
}

func declareWith(t *testing.T, r *cluster.Rabbit, name string, arguments amqp.Table) {
	t.Helper()
	connection, err := r.AMQP(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()

	channel, err := connection.Channel()
	if err == nil {
		_, err = channel.QueueDeclare(name, true, false, false, false, arguments)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// The status names a queue with one copy, and reports it as lost with its volume. Later messages reach it again.
func TestALostQueueIsReportedAndDeclaredAgain(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	const namespace, messages = "e2e-untyped", 100
	shareMachine(t, namespace)
	c := single(namespace, "untyped", "4.3")
	c.Spec.Replicas = new(int32(3))
	createAll(t, c)
	waitCluster(t, namespace, c.Name)

	r := k.Rabbit(namespace, c.Name)
	declareWith(t, r, "plain", nil)
	declareWith(t, r, "quorum", amqp.Table{amqp.QueueTypeArg: "quorum"})
	publish(t, r, "quorum", messages)
	awaitReported(t, r, "%2F/quorum", "the quorum queue has three members", func(q reportedQueue) bool { return len(q.Online) == 3 })

	plain := awaitReported(t, r, "%2F/plain", "the classic queue has a node", func(q reportedQueue) bool { return q.Node != "" })
	pod, _, _ := strings.Cut(strings.TrimPrefix(plain.Node, "rabbit@"), ".")
	loseDisk(t, namespace, pod)
	eventually(t, patience, "the status reports the classic queue as lost", func(ctx context.Context) (string, error) {
		object, err := r.Object(ctx)
		if err != nil || slices.ContainsFunc(object.Status.NodeVolumes, func(v v1alpha1.NodeVolume) bool { return v.LostQueues == "plain" }) {
			return "", err
		}
		return fmt.Sprintf("%+v", object.Status.NodeVolumes), nil
	})
	waitCluster(t, namespace, c.Name)

	publish(t, r, "plain", messages)
	for _, queue := range []string{"plain", "quorum"} {
		if got := consume(t, r, queue, messages); got != messages {
			t.Errorf("queue %s has %d of %d messages", queue, got, messages)
		}
	}
}

// A new default type waits for the queue whose declaration RabbitMQ would then reject. An import keeps a vhost's protection.
func TestADefaultTypeAndAnImportHarmNothing(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make faults-cluster")
	}
	const namespace = "e2e-default-type"
	shareMachine(t, namespace)
	export := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "export"}, StringData: map[string]string{
		"definitions.json": `{"vhosts": [{"name": "kept", "metadata": {"protected_from_deletion": true}}]}`}}
	c := single(namespace, "typed", "4.3")
	createAll(t, export, c)
	waitCluster(t, namespace, c.Name)
	r := k.Rabbit(namespace, c.Name)
	declareWith(t, r, "plain", nil)

	patch(t, namespace, c.Name, `{"defaults": {"queueType": "Quorum"}, "definitionsFrom": {"secretRef": {"name": "export"}}}`)
	awaitCondition := func(name, text string) {
		eventually(t, patience, name+" has "+text, func(ctx context.Context) (string, error) {
			object, err := r.Object(ctx)
			if is := condition(object, object.Status.Conditions, name); !strings.Contains(is, text) {
				return "it is " + is, err
			}
			return "", err
		})
	}
	awaitCondition(v1alpha1.ConditionDefaultsInForce, v1alpha1.ReasonNeedsMigration)
	declareWith(t, r, "plain", nil)

	if err := r.Call(t.Context(), http.MethodDelete, "queues/%2F/plain", nil, nil); err != nil {
		t.Fatal(err)
	}
	awaitCondition(v1alpha1.ConditionDefaultsInForce, "True")
	declareWith(t, r, "plain", nil)
	awaitReported(t, r, "%2F/plain", "the new queue is a quorum queue", func(q reportedQueue) bool { return q.Type == "quorum" })

	awaitCondition(v1alpha1.ConditionDefinitionsInForce, "True")
	if err := r.Call(t.Context(), http.MethodDelete, "vhosts/kept", nil, nil); err == nil || !strings.Contains(err.Error(), "412") {
		t.Errorf("the deletion of the protected vhost gives %v", err)
	}
}

// A stream of a single node gets a member on each new node, unless it was declared with one.
func TestAScaleOutGrowsStreams(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	const namespace, messages = "e2e-streams", 100
	if err := k.HaveRabbitMQ(t.Context(), "4.1"); err != nil {
		t.Fatal(err)
	}
	shareMachine(t, namespace)
	c := single(namespace, "streams", "4.1")
	createAll(t, c)
	waitCluster(t, namespace, c.Name)

	r := k.Rabbit(namespace, c.Name)
	declareWith(t, r, "log", amqp.Table{amqp.QueueTypeArg: "stream"})
	declareWith(t, r, "small", amqp.Table{amqp.QueueTypeArg: "stream", "x-initial-cluster-size": 1})
	publish(t, r, "log", messages)

	kubectlIn(t, namespace, "scale", "workloadcluster/"+c.Name, "--replicas=3")
	awaitReported(t, r, "%2F/log", "the stream has three members", func(q reportedQueue) bool { return len(q.Online) == 3 })
	waitCluster(t, namespace, c.Name)
	awaitReported(t, r, "%2F/small", "the small stream has one member", func(q reportedQueue) bool { return len(q.Online) == 1 })
	awaitStream(t, r, "log", messages)
}
