package desired

import (
	"maps"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

func TestJobsHaveTheMetadataAndPlacementOfThePods(t *testing.T) {
	c := read(t, "minimal", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Pod.Labels = map[string]string{"team": "payments", "sidecar.istio.io/inject": "true"}
		c.Spec.Pod.Annotations = map[string]string{"example.com/owner": "a", "vault.hashicorp.com/agent-inject": "true"}
		c.Spec.Jobs.Labels = map[string]string{"sidecar.istio.io/inject": "false", labelComponent: component}
		c.Spec.Jobs.Annotations = map[string]string{"linkerd.io/inject": "disabled"}
		c.Spec.Scheduling.NodeSelector = map[string]string{"pool": "a"}
	})
	job := ActionJob(c, set(t, Build(input(t, c))), Forget("a", "b"))
	pod := job.Spec.Template
	for _, labels := range []map[string]string{job.Labels, pod.Labels} {
		if labels["team"] != "payments" || labels["sidecar.istio.io/inject"] != "false" || labels[labelComponent] != componentAction {
			t.Errorf("labels %v", labels)
		}
	}
	if !maps.Equal(pod.Annotations, map[string]string{"example.com/owner": "a", "linkerd.io/inject": "disabled"}) ||
		pod.Spec.NodeSelector["pool"] != "a" {
		t.Errorf("annotations %v, nodeSelector %v", pod.Annotations, pod.Spec.NodeSelector)
	}
}

func TestAJobWaitsForTheNetworkBeforeItsCommands(t *testing.T) {
	c := read(t, "minimal")
	action := Forget("a", "b")

	script := ActionJob(c, set(t, Build(input(t, c))), action).Spec.Template.Spec.Containers[0].Command[2]

	if want := nodeops.AwaitNetwork("runtime-nodes.messaging", 4369, false) + "\n" + action.script(); !strings.HasSuffix(script, want) {
		t.Errorf("the script does not wait for the nodes' Service: %s", script)
	}
}

func TestTheDeadlineOfAJobGrowsWithItsCommands(t *testing.T) {
	c := read(t, "minimal")
	nodes := set(t, Build(input(t, c)))
	for count, want := range map[int]int64{1: 300, 9: 300, v1alpha1.MaxReplicas: 960} {
		job := ActionJob(c, nodes, EnablePlugins(make([]string, count), Configuration{}))
		if got := *job.Spec.ActiveDeadlineSeconds; got != want {
			t.Errorf("enabling plugins on %d nodes may take %d s, want %d", count, got, want)
		}
	}
}
