package desired

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// TestPlanSeed: whoever has lost its disk finds a node to join that is not itself, and nothing changes while all is well.
func TestPlanSeed(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "messaging", Name: "runtime"}}
	node := func(i int) string { return NodeName("messaging", "runtime", PodName("runtime", i)) }
	for _, row := range []struct {
		name     string
		replicas int32
		seed     int    // before; -1 for none
		pods     string // as nodes; o: up, with the image of before
		nodes    string // u: up, d: down, -: not known
		want     int
	}{
		{"nobody answers", 3, -1, "uuu", "", 0},
		{"all is well", 3, -1, "uuu", "uuu", 0},
		{"the first is down", 3, -1, "uuu", "duu", 1},
		{"its pod stops", 3, -1, "duu", "uuu", 1},
		{"its pod is gone", 3, -1, "-uu", "uuu", 1},
		{"the first is down in an upgrade", 3, 1, "uuo", "duu", 0},
		{"without volumes, the first is down in an update", 3, 1, "uuo", "duu", 1},
		{"it is back", 3, 1, "uuu", "uuu", 1},
		{"the one that took its place is down", 3, 1, "udu", "udu", 0},
		{"nobody else serves", 3, 1, "udd", "ddd", 1},
		{"a node with a cluster of its own answers", 3, 1, "uuu", "u--", 1},
		{"the seed is to leave", 1, 1, "uu", "uu", 0},
		{"the seed has left", 1, 2, "u", "u", 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			c.Spec.Replicas, c.Spec.Storage.Ephemeral = &row.replicas, strings.HasPrefix(row.name, "without volumes")
			in := Input{Cluster: c}
			if row.seed >= 0 {
				in.Seed = node(row.seed)
			}
			live := map[object.Key]object.Object{{Kind: "ConfigMap", Name: "runtime-config"}: &corev1.ConfigMap{Data: map[string]string{keySizeHint: sizeHint(in)}}}
			var pods []corev1.Pod
			for i, is := range strings.Split(row.pods, "") {
				pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: PodName("runtime", i)}}
				pod.Spec.Containers = []corev1.Container{{Name: ContainerName, Image: "rabbitmq:4.3"}}
				if is == "o" {
					pod.Spec.Containers[0].Image = "rabbitmq:4.0"
				}
				if is == "d" {
					pod.DeletionTimestamp = &metav1.Time{Time: time.Unix(1, 0)}
				}
				if is != "-" {
					pods = append(pods, pod)
				}
			}
			var nodes []broker.Node
			for i, is := range strings.Split(row.nodes, "") {
				if is != "-" && is != "" {
					nodes = append(nodes, broker.Node{Name: node(i), Running: is == "u"})
				}
			}
			if got := PlanSeed(c, "rabbitmq:4.3", live, pods, nodes); got != node(row.want) {
				t.Errorf("%s, want %s", got, node(row.want))
			}
		})
	}
}

// TestLeadersAreNamedByTheirBytes: nothing that a queue may be called ends the expression.
func TestLeadersAreNamedByTheirBytes(t *testing.T) {
	script := Lead("rabbit@a", []Leader{{VHost: "/", Queue: "it's }]. \"", Node: "rabbit@b"}}).script()
	if want := "{<<47>>, <<105,116,39,115,32,125,93,46,32,34>>, <<114,97,98,98,105,116,64,98>>}"; !strings.Contains(script, want) || strings.Contains(script, "it's") {
		t.Error(script)
	}
}
