package gate

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestBootFailure(t *testing.T) {
	now := time.Now()
	crashed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, FinishedAt: metav1.NewTime(now)}}
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	for _, c := range []struct {
		name  string
		state corev1.ContainerStatus
		want  string
	}{
		{"crash loop", corev1.ContainerStatus{State: waiting("CrashLoopBackOff"), RestartCount: 2, LastTerminationState: crashed}, "it terminated 2 times, most recently with exit code 1"},
		{"between two crashes", corev1.ContainerStatus{State: running, RestartCount: 2, LastTerminationState: crashed}, "terminated 2 times"},
		{"one crash", corev1.ContainerStatus{State: running, RestartCount: 1, LastTerminationState: crashed}, ""},
		{"image", corev1.ContainerStatus{State: waiting("ImagePullBackOff")}, ""},
		{"another container", corev1.ContainerStatus{State: running, Ready: true}, ""},
		{"starts", corev1.ContainerStatus{State: waiting("PodInitializing")}, ""},
	} {
		c.state.Name = "rabbitmq"
		sidecar := corev1.ContainerStatus{Name: "sidecar", State: waiting("CrashLoopBackOff"), RestartCount: 9}
		pod := &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{c.state}}}
		if c.want == "" {
			pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, sidecar)
		}
		got := BootFailure(pod, "rabbitmq", now)
		if c.want == "" && got != "" || !strings.Contains(got, c.want) {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestBootFailureIgnoresSidecars(t *testing.T) {
	now := time.Now()
	booting := corev1.ContainerStatus{Name: "rabbitmq", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
	failing := corev1.ContainerStatus{Name: "sidecar", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}}

	for name, status := range map[string]corev1.PodStatus{
		"container":      {ContainerStatuses: []corev1.ContainerStatus{failing, booting}},
		"native sidecar": {ContainerStatuses: []corev1.ContainerStatus{booting}, InitContainerStatuses: []corev1.ContainerStatus{failing}},
	} {
		pod := &corev1.Pod{Status: status}
		if got := BootFailure(pod, "rabbitmq", now); got != "" {
			t.Errorf("%s: a node that is still booting failed with %q", name, got)
		}

		longAgo := metav1.NewTime(now.Add(-2 * readyPatience))
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: longAgo}}
		if got := BootFailure(pod, "rabbitmq", now); !strings.HasPrefix(got, "not ready") {
			t.Errorf("%s: a node that never became ready failed with %q", name, got)
		}
	}
}

// The logs are those of nodes of 4.3.6 and 3.10.8.
func TestSaid(t *testing.T) {
	const conversion = `2026-12-01 05:14:30.386843+00:00 [warning] <0.144.0> channel_max was renamed to max_channels_per_connection
2026-12-01 05:14:30.429016+00:00 [error] <0.144.0> Error preparing configuration in phase transform_datatypes:
2026-12-01 05:14:30.429238+00:00 [error] <0.144.0>   - Error transforming datatype for: max_channels_per_connection
2026-12-01 05:14:30.429351+00:00 [error] <0.144.0>   - "abc" cannot be converted to a(n) integer

2026-12-01 05:14:30.431891+00:00 [error] <0.144.0>
2026-12-01 05:14:30.431891+00:00 [error] <0.144.0> BOOT FAILED
2026-12-01 05:14:30.431891+00:00 [error] <0.144.0> ===========
2026-12-01 05:14:30.431891+00:00 [error] <0.144.0> Error during startup: {error,failed_to_prepare_configuration}
2026-12-01 05:14:31.435750+00:00 [error] <0.144.0>     supervisor: {local,rabbit_prelaunch_sup}
Kernel pid terminated (application_controller)
`
	if got, want := Said(conversion), `Error preparing configuration in phase transform_datatypes:; Error transforming datatype for: max_channels_per_connection; "abc" cannot be converted to a(n) integer`; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	const last = "2026-12-01 05:14:30.429351"
	if got := Said(strings.Replace(conversion, last, "\nBOOT FAILED\n===========\nError during startup: {error,failed_to_prepare_configuration}\n"+last, 1)); got != Said(conversion) {
		t.Errorf("standard error has overtaken the log: %q", got)
	}
	if got := Said(conversion, "abc"); strings.Contains(got, "abc") || !strings.Contains(got, `"***" cannot`) {
		t.Errorf("a secret is shown: %q", got)
	}
	if got, want := Said("\nBOOT FAILED\n===========\nError during startup: {error,eaddrinuse}\n\nCrash dump\n"), "Error during startup: {error,eaddrinuse}"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	const term = "BOOT FAILED\nError during startup: {error,\n    {cannot_create_mnesia_dir,\n    eacces}}\nCrash dump\n"
	if got, want := Said(term), "Error during startup: {error,{cannot_create_mnesia_dir,eacces}}"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got := Said("2026-12-01 05:14:30.386843+00:00 [info] <0.1.0> all is well\n"); got != "" {
		t.Errorf("%q", got)
	}
	if got := Said(strings.Repeat("2026-12-01 05:14:30.386843+00:00 [error] <0.1.0> "+strings.Repeat("é", 700)+"\n", 3)); len(got) > 610 {
		t.Errorf("%d bytes", len(got))
	}
}
