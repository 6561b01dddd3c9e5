//go:build api

package controllers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// joins plays the StatefulSet's controller, the kubelet and the broker: the pods of further nodes run, and are in the cluster.
func joins(t *testing.T, c *v1alpha1.WorkloadCluster, server *brokertest.Server, from, to int) {
	t.Helper()
	set := &appsv1.StatefulSet{}
	must(t, get(t, c.Namespace, c.Name, set))
	var pods []string
	for i := range to {
		pods = append(pods, desired.PodName(c.Name, i))
		if i >= from {
			createPod(t, podOf(set, pods[i]))
		}
	}
	server.SetNodes(nodesOf(c, pods)...)
	seen(t, c, firstRevision)
}

// Nodes that join get their share: members of quorum queues come first, at most eight at a time, then leaders, by a Job. What is left is
// in the status, and Ready stays True.
func TestQueuesSpreadOverNewNodes(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(3)) })
	server := startCluster(t, c, brokertest.V4)
	node := func(i int) string { return desired.NodeName(c.Namespace, c.Name, desired.PodName(c.Name, i)) }
	const queues = 10
	for i := range queues {
		server.AddQueue(broker.Queue{VHost: "/", Name: fmt.Sprintf("q%d", i), Type: broker.Quorum, Durable: true, Members: []string{node(0), node(1), node(2)}})
	}
	edit(t, c, func() { c.Spec.Replicas = new(int32(5)) })
	replicasAre(t, c, 5)
	movesMembers(t, c, server)
	joins(t, c, server, 3, 5)
	eventually(t, "the queues are on their way", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if err := conditionIs(c.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonSpreadingQueues); err != nil {
			return err
		}
		if s := c.Status.Scaling; s == nil || s.From != 3 || s.To != 5 || s.QueuesLeft == nil {
			return fmt.Errorf("scaling: %+v", s)
		}
		return nil
	})
	api, err := server.Connector().Connect(broker.Target{Key: t.Name(), URL: server.URL()})
	must(t, err)
	eventually(t, "the new nodes have their share", func() error {
		now.advance(5 * time.Second)
		listed, err := api.Queues(t.Context(), "/")
		must(t, err)
		load := broker.LoadOf(listed)
		if load[node(3)] < 5 || load[node(4)] < 5 || slices.ContainsFunc(listed, func(q broker.Queue) bool { return len(q.Members) != 3 }) {
			return fmt.Errorf("members: %v", load)
		}
		return nil
	})
	var mover batchv1.Job
	eventually(t, "a Job moves leaders", func() error {
		var jobs batchv1.JobList
		must(t, kube.List(t.Context(), &jobs, client.InNamespace(c.Namespace), client.MatchingLabels(desired.ActionLabels(c.Name))))
		for _, job := range jobs.Items {
			if strings.Contains(strings.Join(job.Spec.Template.Spec.Containers[0].Command, " "), "transfer_leadership") {
				mover = job
				return nil
			}
		}
		must(t, get(t, c.Namespace, c.Name, c))
		return fmt.Errorf("there is none: %+v", c.Status.Scaling)
	})
	ended := metav1.NewTime(now.get())
	mover.Status.StartTime, mover.Status.CompletionTime = &ended, &ended
	for _, kind := range []batchv1.JobConditionType{batchv1.JobSuccessCriteriaMet, batchv1.JobComplete} {
		mover.Status.Conditions = append(mover.Status.Conditions, batchv1.JobCondition{Type: kind, Status: corev1.ConditionTrue, LastTransitionTime: ended})
	}
	must(t, kube.Status().Update(t.Context(), &mover))
	eventually(t, "leaders that do not move are not asked for again", func() error {
		now.advance(5 * time.Second)
		if err := ready(t, c); err != nil {
			return err
		}
		if c.Status.Scaling != nil {
			return fmt.Errorf("%+v", c.Status.Scaling)
		}
		return nil
	})
}

// B6: a queue that was declared while only one node was there gets the members that it misses, without anybody asking.
func TestMissingMembersAreAdded(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(3)) })
	server := startCluster(t, c, brokertest.V4)
	first := desired.NodeName(c.Namespace, c.Name, desired.PodName(c.Name, 0))
	server.AddQueue(broker.Queue{VHost: "/", Name: "early", Type: broker.Quorum, Durable: true, Members: []string{first}})
	api, err := server.Connector().Connect(broker.Target{Key: t.Name(), URL: server.URL()})
	must(t, err)
	eventually(t, "the queue has three members", func() error {
		now.advance(5 * time.Second)
		queue, err := api.Queue(t.Context(), "/", "early")
		must(t, err)
		if len(queue.Members) != 3 {
			must(t, get(t, c.Namespace, c.Name, c))
			return fmt.Errorf("members %v; %+v", queue.Members, c.Status.Scaling)
		}
		return nil
	})
	eventually(t, "that is all", func() error {
		now.advance(5 * time.Second)
		if err := ready(t, c); err != nil {
			return err
		}
		if c.Status.Scaling != nil {
			return fmt.Errorf("%+v", c.Status.Scaling)
		}
		return nil
	})
}

func TestAFailedCheckForMissingMembersIsReported(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(3)) })
	server := startCluster(t, c, brokertest.V4)

	server.Forbid("/", true)

	eventually(t, "an event says so", func() error {
		now.advance(5 * time.Second)
		return hasEvent(t, namespace, c.Name, "QueuesNotChecked")
	})
}
