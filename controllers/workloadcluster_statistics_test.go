//go:build api

package controllers_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// The first statistics of a node are collected before its plugins have started.
func TestPluginsAreNotMissingBeforeTheNextStatistics(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Replicas, c.Spec.Config = new(int32(1)), []v1alpha1.ConfigLine{{Key: "collect_statistics_interval", Value: "36000000"}}
	})
	server := startCluster(t, c, brokertest.V4)
	readyFor := func(d time.Duration) {
		pod := &corev1.Pod{}
		must(t, get(t, c.Namespace, "runtime-0", pod))
		pod.Status.Conditions[0].LastTransitionTime = metav1.NewTime(time.Now().Add(-d))
		must(t, kube.Status().Update(t.Context(), pod))
	}
	readyFor(5 * time.Minute)
	throughout(t, "the cluster is ready", func() error { return ready(t, c) })
	nodes := nodesOf(c, []string{"runtime-0"})
	nodes[0].EnabledPlugins, nodes[0].Applications = []string{"rabbitmq_management"}, []string{"rabbit"}
	server.SetNodes(nodes...)
	throughout(t, "the cluster stays ready", func() error { return ready(t, c) })
	readyFor(24 * time.Hour)
	says(t, c, v1alpha1.ReasonPluginMissing, "rabbitmq_management")
}
