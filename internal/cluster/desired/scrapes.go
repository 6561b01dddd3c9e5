package desired

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/kube/object"
)

// labelPlaintextMetrics marks a pod that has the plaintext Prometheus port beside the one with TLS. The chart's PodMonitor leaves out the
// TLS port of such a pod. A pod that has yet to get the label is thus scraped twice, and none is ever left out.
const labelPlaintextMetrics = "rabbitmq.warren.dev/plaintext-metrics"

// MarkPlaintextMetrics labels the pods that have both Prometheus ports. The label is not in the pod template, so it restarts no pod.
func MarkPlaintextMetrics(pods []corev1.Pod) (edits []object.Edit) {
	for i := range pods {
		pod := &pods[i]
		has := waysOf(*pod)
		hasBothPorts := has.plain && has.tls
		if !hasBothPorts || pod.Labels[labelPlaintextMetrics] == "true" || !pod.DeletionTimestamp.IsZero() {
			continue
		}

		after := pod.DeepCopy()
		after.Labels = with(after.Labels, map[string]string{labelPlaintextMetrics: "true"})
		edits = append(edits, object.Edit{Before: pod, After: after})
	}
	return edits
}
