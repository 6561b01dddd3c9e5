package workloadcluster

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A plugin that is added in the middle of a rolling update comes into the files of the new pods alone. The update waits for the nodes in them to run it, so that
// these enable it without the others.
func TestPluginsInTheMiddleOfAnUpdate(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "runtime"}}
	var pods []corev1.Pod
	var nodes []broker.Node
	for i, revision := range []string{"old", "old", "new"} {
		pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: desired.PodName(c.Name, i), Annotations: map[string]string{"rabbitmq.warren.dev/config": revision}}}
		node := broker.Node{Name: desired.NodeName(c.Namespace, c.Name, pod.Name), Running: true, Applications: []string{"rabbit"}}
		if revision == "new" {
			node.EnabledPlugins = []string{"rabbitmq_mqtt"}
		}
		pods, nodes = append(pods, pod), append(nodes, node)
	}
	if verb, _ := gate.NextPlugins([]string{"rabbitmq_mqtt"}, nodes); verb != gate.PluginsWait {
		t.Errorf("all nodes: %s, want %s", verb, gate.PluginsWait)
	}
	verb, ask := gate.NextPlugins([]string{"rabbitmq_mqtt"}, NodesOf(c, pods, nodes, "new"))
	if verb != gate.PluginsEnable || !slices.Equal(ask, []string{nodes[2].Name}) {
		t.Errorf("the new ones: %s in %v", verb, ask)
	}
}
