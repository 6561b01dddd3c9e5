package gate

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// startPatience is how long a pod may prepare its volumes, images and init containers before it counts as stuck.
const startPatience = 30 * time.Second

// NeverRan reports whether the container of RabbitMQ has never started in a pod. Deleting such a pod interrupts no node.
func NeverRan(pod corev1.Pod) bool {
	// A pod is also Pending while RabbitMQ runs and a sidecar does not, and after its Kubernetes node has rebooted.
	for _, container := range pod.Status.ContainerStatuses {
		ran := container.State.Waiting == nil || container.LastTerminationState.Terminated != nil || container.RestartCount > 0
		if container.Name == rabbitContainer && ran {
			return false
		}
	}
	return pod.Status.Phase == corev1.PodPending
}

// Stuck reports whether a pod has had the time to start RabbitMQ, and has not. Its status does not tell a slow start from a volume that
// cannot be mounted, or from an init container that never ends.
func Stuck(pod *corev1.Pod, now time.Time) bool {
	return NeverRan(*pod) && now.Sub(pod.CreationTimestamp.Time) > startPatience
}

// CookieHolder names a pod whose node has read the Erlang cookie, a running one if possible; "" if there is none.
func CookieHolder(pods []corev1.Pod) string {
	holder := ""
	for _, pod := range pods {
		if running(&pod) != nil && pod.DeletionTimestamp.IsZero() {
			return pod.Name
		}
		if !NeverRan(pod) {
			holder = pod.Name
		}
	}
	return holder
}
