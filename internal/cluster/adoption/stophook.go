package adoption

import (
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
)

const (
	// labelSkipHook ends the preStop hook of the previous operator at once, whatever its value. Otherwise that hook waits, for a week by
	// default, until every queue keeps quorum without the node.
	labelSkipHook = "skipPreStopChecks"
	// skipPrefix begins Warren's values of the label. The Unix time of the write follows.
	skipPrefix = "warren-"
	// skipDelay is the time that the kubelet gets to copy the label into the file that the hook reads. It usually does so at once,
	// but is certain to only at its next periodic sync, which by default is a minute and up to half a minute of jitter away.
	skipDelay = 95 * time.Second
)

// PreviousPod reports whether the previous operator created a pod.
func PreviousPod(c *v1alpha1.WorkloadCluster, pod corev1.Pod) bool {
	return c.Spec.Adopt != nil && desired.RevisionOf(pod) == ""
}

// SkipHook returns the write that turns off the preStop hook of a previous pod, and whether the hook has had time to learn of it.
func SkipHook(pod *corev1.Pod, now time.Time) (edits []object.Edit, skipped bool) {
	value := pod.Labels[labelSkipHook]
	if value == "" {
		return edit(nil, pod, func(after *corev1.Pod) {
			metav1.SetMetaDataLabel(&after.ObjectMeta, labelSkipHook, skipPrefix+strconv.FormatInt(now.Unix(), 10))
		}), false
	}
	written, err := strconv.ParseInt(strings.TrimPrefix(value, skipPrefix), 10, 64)
	return nil, err != nil || now.Sub(time.Unix(written, 0)).Abs() >= skipDelay
}

// GracePeriod returns the seconds that a previous pod gets to stop: at most as many as Warren's pods get. That ends a hook which has
// missed the label, or waits for a queue that was declared after the last check. It returns nil if the pod's own period applies.
func GracePeriod(pod *corev1.Pod, own corev1.PodSpec) *int64 {
	has, most := pod.Spec.TerminationGracePeriodSeconds, own.TerminationGracePeriodSeconds
	if has == nil || most == nil || *has <= *most {
		return nil
	}
	return most
}

// restoreHook removes the label if Warren has set it.
func restoreHook(pod *corev1.Pod) {
	if strings.HasPrefix(pod.Labels[labelSkipHook], skipPrefix) {
		delete(pod.Labels, labelSkipHook)
	}
}
