package observe

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Terminating reports whether a namespace is being deleted. An operator for single namespaces has no informer for that, and asks the
// API server.
func (r Reader) Terminating(ctx context.Context, namespace string) (bool, error) {
	from := r.Cached
	if r.Namespaced {
		from = r.Direct
	}

	var found metav1.PartialObjectMetadata
	found.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	if err := from.Get(ctx, client.ObjectKey{Name: namespace}, &found); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get namespace %s: %w", namespace, err)
	}
	return !found.DeletionTimestamp.IsZero(), nil
}
