package workloadcluster

import (
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Backup is what came of saving definitions by the clock.
type Backup struct {
	// Secret that has them.
	Secret string
	Err    error
}

func backupStatus(in state, now time.Time) *v1alpha1.DefinitionsBackupStatus {
	out := &v1alpha1.DefinitionsBackupStatus{}
	if before := in.Object.Status.DefinitionsBackup; before != nil {
		out.CheckedAt = before.CheckedAt
	}
	if b := in.Backup; b != nil && (b.Err == nil || errors.Is(b.Err, desired.ErrTooLarge)) { // any other error is tried again at the next look
		at := metav1.NewTime(now.Truncate(time.Second))
		out.CheckedAt = &at
	}
	if n := len(in.Backups); n > 0 {
		out.Secret, out.SavedAt = in.Backups[n-1].Name, &in.Backups[n-1].CreationTimestamp
	}
	if *out == (v1alpha1.DefinitionsBackupStatus{}) {
		return nil
	}
	return out
}

// setBackup sets the condition. Between the times of the schedule it stays as it is.
func setBackup(s status.Setter, in state) {
	last := meta.FindStatusCondition(*s.Conditions, v1alpha1.ConditionDefinitionsSaved)
	switch {
	case in.Object.Spec.DefinitionsBackup.Cron == "":
		s.Drop(v1alpha1.ConditionDefinitionsSaved)
	case in.Backup != nil && in.Backup.Err != nil:
		s.Set(v1alpha1.ConditionDefinitionsSaved, status.No(v1alpha1.ReasonNotSaved, in.Backup.Err.Error()))
	case in.Backup != nil:
		s.Set(v1alpha1.ConditionDefinitionsSaved, status.Yes(v1alpha1.ReasonAsExpected, "the definitions are saved in Secret "+in.Backup.Secret))
	case last != nil:
		s.Set(v1alpha1.ConditionDefinitionsSaved, status.Verdict{Status: last.Status, Reason: last.Reason, Message: last.Message})
	default:
		s.Set(v1alpha1.ConditionDefinitionsSaved, status.Unknown(v1alpha1.ReasonUnknown, "the broker has not been queried yet"))
	}
}
