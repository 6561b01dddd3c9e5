package gate

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestPendingPods(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "PodInitializing"}}
	runs := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}

	for name, c := range map[string]struct {
		age                 time.Duration
		state               corev1.ContainerState
		restarts            int32
		latest              bool
		replaced, hasCookie bool
	}{
		"stuck and outdated":             {age: time.Minute, state: waiting, replaced: true},
		"stuck with the latest template": {age: time.Minute, state: waiting, latest: true},
		"just created":                   {age: time.Second, state: waiting},
		"only a sidecar is pending":      {age: time.Minute, state: runs, hasCookie: true},
		"its Kubernetes node rebooted":   {age: time.Minute, state: waiting, restarts: 1, hasCookie: true},
	} {
		t.Run(name, func(t *testing.T) {
			pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "runtime-0", CreationTimestamp: metav1.NewTime(now.Add(-c.age))}}
			pod.Status.Phase = corev1.PodPending
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: rabbitContainer, State: c.state, RestartCount: c.restarts}}
			observed := PodOf(&pod, "rabbit@runtime-0", "two", now)
			observed.Latest = c.latest

			if next := Next(Facts{Wanted: 1, Settled: true, Pods: []Pod{observed}}); (next.Verb == Replace) != c.replaced {
				t.Errorf("the decision is %+v", next)
			}
			if holder := CookieHolder([]corev1.Pod{pod}); (holder != "") != c.hasCookie {
				t.Errorf("the holder of the cookie is %q", holder)
			}
		})
	}
}
