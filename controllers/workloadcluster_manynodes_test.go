//go:build api

package controllers_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// nextRevision is that of the template after the rolling update.
const nextRevision = "two"

// largeCluster is a simulated cluster with one quorum queue for each node.
type largeCluster struct {
	*v1alpha1.WorkloadCluster
	server *brokertest.Server
}

func TestTheLargestCluster(t *testing.T) {
	t.Parallel()
	c := largeCluster{WorkloadCluster: newCluster(newNamespace(t), "runtime", "4.3")}
	c.Spec.Replicas = new(int32(v1alpha1.MaxReplicas))
	c.server = startCluster(t, c.WorkloadCluster, brokertest.V4)
	nodes := c.nodes()
	for i := range nodes {
		members := []string{nodes[i].Name, nodes[(i+1)%len(nodes)].Name, nodes[(i+2)%len(nodes)].Name}
		c.server.AddQueue(broker.Queue{
			VHost: "/", Name: fmt.Sprintf("orders.%02d", i), Type: broker.Quorum, Durable: true, Node: members[0], Members: members,
		})
	}
	c.checkStatus(t)
	c.checkRequests(t)
	c.loseMostNodes(t)
	c.rollOutPolicy(t)
	c.roll(t)
	c.scaleIn(t, 28) // internal/cluster/gate plays the way down to three
	c.checkStatus(t)
}

func (c largeCluster) pods() (names []string) {
	for i := range int(c.Spec.Nodes()) {
		names = append(names, desired.PodName(c.Name, i))
	}
	return names
}

func (c largeCluster) nodes() []broker.Node { return nodesOf(c.WorkloadCluster, c.pods()) }

// checkStatus wants the nodes in the order of their ordinals, and a status that stays small.
func (c largeCluster) checkStatus(t *testing.T) {
	t.Helper()
	var names []string
	for _, node := range c.Status.Nodes {
		names = append(names, node.Name)
	}
	if !slices.Equal(names, c.pods()) {
		t.Errorf("status.nodes has %v", names)
	}
	for _, condition := range c.Status.Conditions {
		if len(condition.Message) > 512 {
			t.Errorf("%s has a message of %d bytes: %s", condition.Type, len(condition.Message), condition.Message)
		}
	}
	text, err := json.Marshal(c.Status)
	must(t, err)
	if len(text) > 16<<10 {
		t.Errorf("the status has %d bytes", len(text))
	}
}

// checkRequests wants a poll to cost two requests for each node and a few for the cluster, and no write.
func (c largeCluster) checkRequests(t *testing.T) {
	t.Helper()
	const perNode, perCluster = 2, 6
	began := time.Now()
	c.server.ForgetRequests()
	throughout(t, "nothing is written to the broker", func() error {
		if n := c.server.Writes(); n > 0 {
			return fmt.Errorf("%d writes", n)
		}
		return nil
	})
	// Jitter shortens a poll by up to a tenth, and one may be under way at either end. A slow machine only has fewer.
	requests, polls := c.server.Reads(), int(time.Since(began)/(pollInterval*9/10))+2
	nodes := int(c.Spec.Nodes())
	t.Logf("%d nodes: %d requests in at most %d polls", nodes, requests, polls)
	if requests < nodes || requests > polls*(perNode*nodes+perCluster) {
		t.Errorf("%d requests to %d nodes in at most %d polls", requests, nodes, polls)
	}
}

func (c largeCluster) loseMostNodes(t *testing.T) {
	t.Helper()
	nodes := c.nodes()
	for i := 2; i < len(nodes); i++ {
		nodes[i].Running = false
	}
	c.server.SetNodes(nodes...)
	clusterSays(t, c.WorkloadCluster, v1alpha1.ConditionBrokerReachable, metav1.ConditionFalse, v1alpha1.ReasonNodeDown,
		nodes[2].Name+", "+nodes[3].Name)
	c.checkStatus(t)
	c.server.SetNodes(c.nodes()...)
	eventually(t, "the cluster is ready", func() error { return ready(t, c.WorkloadCluster) })
}

func (c largeCluster) rollOutPolicy(t *testing.T) {
	t.Helper()
	p := newPolicy(c.WorkloadCluster, "orders", quorum, inBatches(12, 1))
	must(t, kube.Create(t.Context(), p))
	doneEverywhere(t, c.server, p, v1alpha1.MaxReplicas)
	c.checkMembers(t)
	must(t, kube.Delete(t.Context(), p))
}

// checkMembers wants three members of each queue, all on nodes of the spec.
func (c largeCluster) checkMembers(t *testing.T) {
	t.Helper()
	queues, err := admin(t, c.server).Queues(t.Context(), "/")
	must(t, err)
	if len(queues) != v1alpha1.MaxReplicas {
		t.Errorf("%d queues", len(queues))
	}
	for _, q := range queues {
		if len(q.Members) != 3 || !q.Whole() {
			t.Errorf("queue %s has the members %v, of which %v are online", q.Name, q.Members, q.Online)
		}
	}
}

// roll plays a rolling update. Each eviction uses up the disruption budget, so the test stalls if another pod than the next one goes.
func (c largeCluster) roll(t *testing.T) {
	t.Helper()
	edit(t, c.WorkloadCluster, func() { c.Spec.Pod.Labels = map[string]string{"revision": nextRevision} })
	var set *appsv1.StatefulSet
	eventually(t, "the template is stored", func() error {
		if set = seen(t, c.WorkloadCluster, firstRevision); set.Spec.Template.Labels["revision"] != nextRevision {
			return fmt.Errorf("labels %v", set.Spec.Template.Labels)
		}
		return nil
	})
	seen(t, c.WorkloadCluster, nextRevision)
	for _, name := range slices.Backward(c.pods()) {
		allow(t, c.WorkloadCluster, 1)
		eventually(t, "pod "+name+" is evicted", func() error {
			if apierrors.IsNotFound(get(t, c.Namespace, name, &corev1.Pod{})) {
				return nil
			}
			mendEviction(t, c.WorkloadCluster, name)
			return errors.New("it is there")
		})
		pod := podOf(set, name)
		pod.Labels[appsv1.ControllerRevisionHashLabelKey] = nextRevision
		createPod(t, pod)
	}
	eventually(t, "the cluster is ready", func() error { return ready(t, c.WorkloadCluster) })
}

func (c largeCluster) scaleIn(t *testing.T, to int) {
	t.Helper()
	nodes := c.nodes()
	movesMembers(t, c.WorkloadCluster, c.server)
	edit(t, c.WorkloadCluster, func() { c.Spec.Replicas = new(int32(to)) })
	for last := len(nodes) - 1; last >= to; last-- {
		replicasAre(t, c.WorkloadCluster, int32(last))
		nodes[last].Running = false
		c.server.SetNodes(nodes[:last+1]...)
		c.checkMembers(t)
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: desired.PodName(c.Name, last)}}
		must(t, kube.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
		seen(t, c.WorkloadCluster, nextRevision)
		forgets(t, c.WorkloadCluster, c.server, last)
	}
	eventually(t, "the cluster is ready", func() error { return ready(t, c.WorkloadCluster) })
	c.checkMembers(t)
}
