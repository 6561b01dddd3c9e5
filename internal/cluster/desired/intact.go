package desired

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/kube/object"
)

// labelIntact marks a pod whose node has kept its data. The pod template lacks it, so a new pod starts without it.
const labelIntact = "rabbitmq.warren.dev/data-intact"

// MarkedIntact reports whether a pod has the mark.
func MarkedIntact(pod *corev1.Pod) bool { return pod.Labels[labelIntact] == "true" }

// MarkIntact returns a copy of a pod that has the mark only if intact is true.
func MarkIntact(pod *corev1.Pod, intact bool) *corev1.Pod {
	after := pod.DeepCopy()
	after.Labels = withIntact(after.Labels, intact)
	return after
}

// SelectsIntact reports whether a Service selects only the pods that are marked as intact.
func SelectsIntact(service *corev1.Service) bool { return service.Spec.Selector[labelIntact] != "" }

// SelectIntact makes the client Service select only the marked pods, or all of them again.
func SelectIntact(service *corev1.Service, onlyIntact bool) []object.Edit {
	if SelectsIntact(service) == onlyIntact {
		return nil
	}

	after := service.DeepCopy()
	after.Spec.Selector = withIntact(after.Spec.Selector, onlyIntact)
	return []object.Edit{{Before: service, After: after}}
}

func withIntact(labels map[string]string, present bool) map[string]string {
	next := with(labels, map[string]string{labelIntact: "true"})
	if !present {
		delete(next, labelIntact)
	}
	return next
}
