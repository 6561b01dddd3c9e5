package desired

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const keySeedNode = "cluster_formation.k8s.seed_node"

// PlanSeed answers which node one with an empty disk joins. From 4.1 on it is the first, which has nobody to join itself: with
// a lost disk it would form a cluster of its own behind the same Services. So another one takes its place while it is away, and keeps it until
// that is away. A broker that is silent, or does not know the present one, changes nothing. No running node reads it; but one of another
// version that starts again may not know the line, so there is none while images differ. Nodes that lose their disk at every restart all know it: their line stays.
func PlanSeed(c *v1alpha1.WorkloadCluster, image string, live map[object.Key]object.Object, pods []corev1.Pod, nodes []broker.Node) string {
	var names []string
	for i := range max(1, int(c.Spec.Nodes())) {
		names = append(names, NodeName(c.Namespace, c.Name, PodAt(c, i)))
	}
	seed := names[0]
	set, _ := live[object.Key{Kind: "StatefulSet", Name: StatefulSetName(c)}].(*appsv1.StatefulSet)
	otherImage := func(p corev1.Pod) bool { return !isImage(renderedImage(set, &p), image) }
	if !c.Spec.Storage.Ephemeral && slices.ContainsFunc(pods, otherImage) {
		return seed
	}
	if obj, ok := live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(c.Name)}].(*corev1.ConfigMap); ok {
		for line := range strings.Lines(obj.Data[keySizeHint]) {
			if value, found := strings.CutPrefix(strings.TrimSpace(line), keySeedNode+" = "); found && slices.Contains(names, value) {
				seed = value
			}
		}
	}
	if !slices.ContainsFunc(nodes, func(n broker.Node) bool { return n.Name == seed }) {
		return seed
	}
	serving := slices.DeleteFunc(names, func(name string) bool {
		return !slices.ContainsFunc(nodes, func(n broker.Node) bool { return n.Name == name && n.Running }) ||
			!slices.ContainsFunc(pods, func(p corev1.Pod) bool {
				return NodeName(c.Namespace, c.Name, p.Name) == name && p.DeletionTimestamp.IsZero() && !Apart(c, p.Name)
			})
	})
	if len(serving) == 0 || slices.Contains(serving, seed) {
		return seed
	}
	return serving[0]
}

// Apart reports whether the status records that the node in a pod has formed a separate cluster.
func Apart(c *v1alpha1.WorkloadCluster, pod string) bool {
	return slices.ContainsFunc(c.Status.Nodes, func(n v1alpha1.NodeStatus) bool { return n.Name == pod && n.Apart != "" })
}
