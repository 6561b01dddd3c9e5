//go:build api

package controllers_test

import (
	"fmt"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// A node that forms a cluster of its own behind the same Service is found by its own word, also while the spec is refused. A Job has it join the others if it holds nothing;
// else it is kept out of service, and the status says what somebody has to decide, for as long as it is so.
func TestANodeWithAClusterOfItsOwn(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(3)) })
	server := startCluster(t, c, brokertest.V4)
	edit(t, c, func() { c.Spec.Version = "4.2" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, "cannot be downgraded")
	pods := []string{"runtime-0", "runtime-1", "runtime-2"}
	stray := brokertest.New(t, brokertest.V4)
	stray.SetNodes(nodesOf(c, pods[:1])...)
	brokers.set(c.Namespace, c.Name+"/runtime-0", stray)
	nodes := nodesOf(c, pods)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: pods[0]}}
	editStatus(t, pod, func() { pod.Status.ContainerStatuses[0].RestartCount++ }) // the others report it as running, as on 4.3
	says := func(text string) {
		t.Helper()
		eventually(t, "the status says "+text, func() error {
			must(t, get(t, c.Namespace, c.Name, c))
			for _, condition := range c.Status.Conditions {
				if condition.Type == v1alpha1.ConditionBrokerReachable {
					if condition.Reason == v1alpha1.ReasonSeparateCluster && strings.Contains(condition.Message, text) {
						return nil
					}
					return fmt.Errorf("%s: %s", condition.Reason, condition.Message)
				}
			}
			return fmt.Errorf("no condition")
		})
	}
	says("which is empty: it will be reset")
	eventually(t, "a Job has it join the others", func() error {
		var jobs batchv1.JobList
		must(t, kube.List(t.Context(), &jobs, client.InNamespace(c.Namespace), client.MatchingLabels(desired.ActionLabels(c.Name))))
		for _, job := range jobs.Items {
			if script := strings.Join(job.Spec.Template.Spec.Containers[0].Command, " "); strings.HasSuffix(script, fmt.Sprintf("'%s' '%s'\n", nodes[0].Name, nodes[1].Name)) {
				return nil
			}
		}
		return fmt.Errorf("%d jobs", len(jobs.Items))
	})
	edit(t, c, func() { c.Spec.Version = "4.3" })
	stray.AddQueue(broker.Queue{VHost: "/", Name: "orders", Type: broker.Quorum, Durable: true, Members: []string{nodes[0].Name}})
	server.AddQueue(broker.Queue{VHost: "/", Name: "orders", Type: broker.Quorum, Durable: true, Members: []string{nodes[1].Name, nodes[2].Name}})
	says("has 1 queues: it is kept out of the Service")
	must(t, get(t, c.Namespace, "runtime-0", pod))
	for i := range pod.Status.Conditions { // in maintenance mode it is not ready, and cannot be asked
		if pod.Status.Conditions[i].Type == corev1.PodReady {
			pod.Status.Conditions[i].Status = corev1.ConditionFalse
		}
	}
	must(t, kube.Status().Update(t.Context(), pod))
	throughout(t, "the status goes on saying so", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionBrokerReachable, metav1.ConditionFalse, v1alpha1.ReasonSeparateCluster)
	})
	for i := range pod.Status.Conditions {
		pod.Status.Conditions[i].Status = corev1.ConditionTrue
	}
	must(t, kube.Status().Update(t.Context(), pod))
	stray.Unavailable(true)
	throughout(t, "only the node's own answer clears the condition", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionBrokerReachable, metav1.ConditionFalse, v1alpha1.ReasonSeparateCluster)
	})
	brokers.set(c.Namespace, c.Name+"/runtime-0", nil)
	endJob(t, awaitJob(t, c, "join"), batchv1.JobComplete)
	endJob(t, awaitJob(t, c, "refill"), batchv1.JobComplete)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
}
