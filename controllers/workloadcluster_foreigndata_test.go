//go:build api

package controllers_test

import (
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

func TestAClaimWithTheDataOfAnotherNodeIsNamedAndKept(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "t", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Storage.DeletionPolicy = v1alpha1.DeleteOnDelete
	})
	must(t, kube.Create(t.Context(), c))
	set := &appsv1.StatefulSet{}
	eventually(t, "the StatefulSet exists", func() error { return get(t, c.Namespace, c.Name, set) })
	for i, host := range []string{"host", ""} { // the second pod is not scheduled, so its volume is never checked
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace,
			Name: desired.ClaimName(c, int32(i))}}
		claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
		claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: c.Spec.Storage.Size}
		must(t, kube.Create(t.Context(), claim))
		pod := podOf(set, desired.PodName(c.Name, i))
		pod.Spec.NodeName, pod.Status = host, corev1.PodStatus{Phase: corev1.PodPending}
		if host != "" {
			pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "erlang-cookie", State: corev1.ContainerState{
				Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: "foreign data: rabbit@t-0.t-headless\n"},
			}}}
		}
		createPod(t, pod)
	}
	protected := func(name string) func() error {
		return func() error {
			claim := &corev1.PersistentVolumeClaim{}
			must(t, get(t, c.Namespace, name, claim))
			if !metav1.IsControlledBy(claim, claim) || len(claim.OwnerReferences) != 1 || len(claim.Labels) > 0 {
				return fmt.Errorf("%+v", claim.ObjectMeta)
			}
			return nil
		}
	}
	says(t, c, v1alpha1.ReasonForeignData, "data-t-0 holds the data of another RabbitMQ node in the directory rabbit@t-0.t-headless")
	eventually(t, "the checked claim is protected", protected("data-t-0"))
	must(t, kube.Delete(t.Context(), c))
	eventually(t, "the cluster is gone", func() error {
		setSeen(t, c)
		if get(t, c.Namespace, c.Name, c) == nil {
			return fmt.Errorf("finalizers %v", c.Finalizers)
		}
		return nil
	})
	must(t, protected("data-t-0")())
	must(t, protected("data-t-1")())
}
