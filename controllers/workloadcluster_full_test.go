//go:build api

package controllers_test

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/broker/brokertest"
)

// Pods with the readiness probe of an older operator turn unready when their nodes are full.
func TestUnreadyNodesThatServeAreReplacedOneAtATime(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	before := podUIDs(t, c)
	allow(t, c, 0)
	for name := range before {
		pod := &corev1.Pod{}
		must(t, get(t, c.Namespace, name, pod))
		pod.Status.Conditions[0].Status, pod.Status.Conditions[0].LastTransitionTime = corev1.ConditionFalse, metav1.NewTime(time.Now().Add(-time.Hour))
		container := &pod.Status.ContainerStatuses[0]
		container.Ready, container.Started, container.State.Running = false, new(true), &corev1.ContainerStateRunning{}
		must(t, kube.Status().Update(t.Context(), pod))
	}
	setCPU(t, c, "4")
	set := seen(t, c, "two")
	for _, name := range []string{"runtime-2", "runtime-1", "runtime-0"} {
		goes(t, c, name, before)
		delete(before, name)
		stay(t, c, before)
		pod := podOf(set, name)
		pod.Labels[appsv1.ControllerRevisionHashLabelKey] = "two"
		createPod(t, pod)
	}
}
