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

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// reportedQueue is what the management API says of a queue.
type reportedQueue struct {
	Type, Node string
	Online     []string
	Definition map[string]any `json:"effective_policy_definition"`
}

func awaitReported(t *testing.T, r *cluster.Rabbit, path, what string, holds func(reportedQueue) bool) (q reportedQueue) {
	t.Helper()
	eventually(t, patience, what, func(ctx context.Context) (string, error) {
		q = reportedQueue{}
		if err := r.Call(ctx, http.MethodGet, "/api/queues/"+path, nil, &q); err != nil || !holds(q) {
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

// A queue without a type survives the loss of a volume of a new cluster, and the status names the classic queue that does not.
func TestThreeNodesProtectAQueueWithoutAType(t *testing.T) {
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
	declareWith(t, r, "classic", amqp.Table{amqp.QueueTypeArg: "classic"})
	publish(t, r, "plain", messages)
	if err := r.Call(t.Context(), http.MethodPut, "/api/vhosts/later", map[string]any{}, nil); err != nil {
		t.Fatal(err)
	}
	if err := r.Call(t.Context(), http.MethodPut, "/api/queues/later/plain", map[string]any{"durable": true}, nil); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"%2F/plain", "later/plain"} {
		awaitReported(t, r, path, "the queue is a quorum queue without a delivery limit", func(q reportedQueue) bool {
			return q.Type == "quorum" && len(q.Online) == 3 && q.Definition["delivery-limit"] == -1.0
		})
	}

	classic := awaitReported(t, r, "%2F/classic", "the classic queue has a node", func(q reportedQueue) bool { return q.Node != "" })
	pod, _, _ := strings.Cut(strings.TrimPrefix(classic.Node, "rabbit@"), ".")
	loseDisk(t, namespace, pod)
	eventually(t, patience, "the status reports the classic queue as lost", func(ctx context.Context) (string, error) {
		object, err := r.Object(ctx)
		if err != nil || slices.ContainsFunc(object.Status.NodeVolumes, func(v v1alpha1.NodeVolume) bool { return v.LostQueues == "classic" }) {
			return "", err
		}
		return fmt.Sprintf("%+v", object.Status.NodeVolumes), nil
	})
	waitCluster(t, namespace, c.Name)

	declareWith(t, r, "plain", nil)
	if got := consume(t, r, "plain", messages); got != messages {
		t.Errorf("the queue has %d of %d messages", got, messages)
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
