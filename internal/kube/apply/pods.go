package apply

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/kube/object"
)

// evictTime is how long one attempt to evict may take.
const evictTime = 3 * time.Second

// Evict asks for the eviction of exactly this pod, so that disruption budgets count. refused says why it may not go now.
// grace replaces the pod's grace period, unless it is nil.
func (w Writer) Evict(ctx context.Context, pod *corev1.Pod, grace *int64) (refused string, err error) {
	uid := pod.UID
	eviction := &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name},
		DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &uid}, GracePeriodSeconds: grace},
	}
	// The client itself tries again for as long as budgets that nobody has looked at yet are in the way.
	limited, cancel := context.WithTimeout(ctx, evictTime)
	defer cancel()
	err = w.Client.SubResource("eviction").Create(limited, pod, eviction)
	err = w.logged(ctx, "evict", pod, err)
	switch {
	case err != nil && limited.Err() != nil && ctx.Err() == nil:
		return "the eviction request timed out", nil
	case apierrors.IsTooManyRequests(err), apierrors.IsInternalError(err): // the latter when two budgets select the pod
		return err.Error(), nil
	case apierrors.IsNotFound(err), apierrors.IsConflict(err): // another pod has its name by now
		return "", nil
	case err != nil:
		return "", fmt.Errorf("evict pod %s: %w", pod.Name, err)
	}
	return "", nil
}

// Make applies one object that Warren makes for a while.
func (w Writer) Make(ctx context.Context, obj object.Object) error {
	intent, err := object.Intent(obj)
	if err != nil {
		return err
	}
	_, err = w.Objects(ctx, object.Plan{Apply: []map[string]any{intent}})
	return err
}

// Replace deletes exactly this pod, unless it has changed since it was seen. grace is as in Evict.
func (w Writer) Replace(ctx context.Context, pod *corev1.Pod, grace *int64) error {
	uid, version := pod.UID, pod.ResourceVersion
	err := w.Client.Delete(ctx, pod, client.Preconditions{UID: &uid, ResourceVersion: &version},
		&client.DeleteOptions{GracePeriodSeconds: grace})
	err = w.logged(ctx, "delete", pod, err)
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete pod %s: %w", pod.Name, err)
	}
	return nil
}
