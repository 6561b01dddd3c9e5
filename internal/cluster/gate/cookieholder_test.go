package gate

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestARunningPodIsPreferredAsTheHolderOfTheCookie(t *testing.T) {
	var runs, crashed corev1.Pod
	runs.Name = "runs"
	runs.Status.Phase = corev1.PodRunning
	runs.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: rabbitContainer, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
	}
	crashed.Name = "crashed"
	crashed.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: rabbitContainer, RestartCount: 1}}

	if got := CookieHolder([]corev1.Pod{crashed, runs, crashed}); got != runs.Name {
		t.Errorf("the holder is %q", got)
	}
}
