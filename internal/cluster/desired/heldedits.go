package desired

import (
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// buildHeld replaces the build in the rendering of a StatefulSet whose edits another build has held. It outlasts the status that showed
// the problem, and ends when the StatefulSet is applied.
const buildHeld = "held"

// heldReasons are the problems under which another build may have held edits that this one applies. ApplyFailed can hide any of them.
var heldReasons = []string{
	v1alpha1.ReasonGrowthRefused, v1alpha1.ReasonVolumeInTheWay, v1alpha1.ReasonUpgradeRefused, v1alpha1.ReasonUpgradeWaits,
	v1alpha1.ReasonApplyFailed,
}

// heldEdits reports whether the build that rendered the StatefulSet may have held edits, and whether the current spec is among them.
func heldEdits(c *v1alpha1.WorkloadCluster, deployed rendering) (held, currentSpec bool) {
	reconciled := apimeta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReconciled)
	if reconciled == nil || !slices.Contains(heldReasons, reconciled.Reason) {
		return deployed.build == buildHeld, false
	}

	// An ordinary pending update stays one, whatever fails while it waits.
	failedWhilePending := reconciled.Reason == v1alpha1.ReasonApplyFailed && c.Status.PendingUpdate != ""
	if failedWhilePending {
		return deployed.build == buildHeld, false
	}
	return true, reconciled.ObservedGeneration == c.Generation
}
