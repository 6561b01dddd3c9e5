package backup

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// AfterPruning is the next status of a schedule whose old backups were to be deleted. A failure keeps the schedule from becoming Ready.
func AfterPruning(schedule *v1alpha1.WorkloadBackup, next v1alpha1.WorkloadBackupStatus, failure error, now time.Time) v1alpha1.WorkloadBackupStatus {
	before := schedule.Status.Conditions
	otherwiseReady := status.IsTrue(next.Conditions, v1alpha1.ConditionReady, schedule.Generation)
	if !otherwiseReady || !status.StaysUnready(failure, before, schedule.Generation) {
		return next
	}

	// The previous conditions have the time of the last real transition.
	next.Conditions = slices.Clone(before)
	status.Setter{Conditions: &next.Conditions, Generation: schedule.Generation, Now: now}.Set(v1alpha1.ConditionReady, status.Failed(failure))
	return next
}
