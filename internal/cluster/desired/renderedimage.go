package desired

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// renderedImage is the image that Warren rendered for a pod. Admission may have replaced it, in the StatefulSet or in the pod.
func renderedImage(set *appsv1.StatefulSet, pod *corev1.Pod) string {
	if set == nil || set.Status.ObservedGeneration < set.Generation || set.Status.UpdateRevision == "" || !UpToDate(set, pod) {
		return cmp.Or(pod.Annotations[v1alpha1.AnnotationImage], ImageOf(pod.Spec.Containers))
	}
	image, _ := PinnedImage(set)
	return image
}

// RecordImages notes the rendered image on the pods whose image admission has changed, so that it is still known when they are outdated.
func RecordImages(set *appsv1.StatefulSet, pods []corev1.Pod) (edits []object.Edit) {
	for i := range pods {
		pod := &pods[i]
		image := renderedImage(set, pod)
		if isImage(ImageOf(pod.Spec.Containers), image) || pod.Annotations[v1alpha1.AnnotationImage] == image {
			continue
		}
		after := pod.DeepCopy()
		metav1.SetMetaDataAnnotation(&after.ObjectMeta, v1alpha1.AnnotationImage, image)
		edits = append(edits, object.Edit{Before: pod, After: after})
	}
	return edits
}
