package reconciler

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Announce says in an event that an object became ready, stopped being so, or is unready for another reason.
func Announce(recorder events.EventRecorder, object client.Object, before, after []metav1.Condition) {
	was, is := meta.FindStatusCondition(before, v1alpha1.ConditionReady), meta.FindStatusCondition(after, v1alpha1.ConditionReady)
	if is == nil || was != nil && was.Status == is.Status && was.Reason == is.Reason {
		return
	}
	recorder.Eventf(object, nil, eventType(*is), is.Reason, "Observe", "%s", Note(is.Message))
}

// noteMost is how long an event's text may be; the API server refuses longer ones, and the event is lost.
const noteMost = 1024

// Note is text, cut so that an event may carry it.
func Note(text string) string { return status.Cut(text, noteMost) }

// routineReasons are those for which an object is not ready while work goes as planned, or because a user asked for it.
var routineReasons = []string{
	v1alpha1.ReasonPending, v1alpha1.ReasonPaused, v1alpha1.ReasonUnknown, v1alpha1.ReasonStopped,
	// WorkloadCluster
	v1alpha1.ReasonNodesStarting, v1alpha1.ReasonWaitingForNode, v1alpha1.ReasonRollingUpdate, v1alpha1.ReasonNodeStopping,
	v1alpha1.ReasonEnablingPlugins, v1alpha1.ReasonScalingIn, v1alpha1.ReasonGrowing,
	// QueuePolicy
	v1alpha1.ReasonSynchronising, v1alpha1.ReasonNotYetApplied, v1alpha1.ReasonLeaving, v1alpha1.ReasonWaitingForWave,
	v1alpha1.ReasonRollingOut, v1alpha1.ReasonSoaking, v1alpha1.ReasonOverflowFirst, v1alpha1.ReasonRollingBack, v1alpha1.ReasonRolledBack,
	// ClusterSplit and QueueMigration
	v1alpha1.ReasonWaitingForApproval, v1alpha1.ReasonPreparing, v1alpha1.ReasonMoving, v1alpha1.ReasonWaiting, v1alpha1.ReasonRetained,
	v1alpha1.ReasonRemoving, v1alpha1.ReasonCancelled,
	// WorkloadBackup, and restores
	v1alpha1.ReasonBackingUp, v1alpha1.ReasonRestoring,
	// Benchmark
	v1alpha1.ReasonQueued, v1alpha1.ReasonChangeSettling, v1alpha1.ReasonIdle, v1alpha1.ReasonRunActive, v1alpha1.ReasonCleaningUp,
}

// eventType follows the reason of the Ready condition, whatever that was before.
func eventType(ready metav1.Condition) string {
	if ready.Status == metav1.ConditionTrue || slices.Contains(routineReasons, ready.Reason) {
		return corev1.EventTypeNormal
	}
	return corev1.EventTypeWarning
}
