package workloadcluster

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
)

// setRestore writes the progress of a restore and the condition Restored.
func setRestore(s status.Setter, in state, out *v1alpha1.WorkloadClusterStatus) {
	r := in.Restore
	switch out.Restore = r.Status; {
	case r.Problem != nil:
		s.Set(v1alpha1.ConditionRestored, status.No(r.Problem.Reason, r.Problem.Message))
		out.Scaling = nil // the last node is a member already, and does not join
		s.Drop(v1alpha1.ConditionTuned)
		s.Drop(v1alpha1.ConditionFeatureFlagsEnabled)
	case r.Status == nil:
		s.Drop(v1alpha1.ConditionRestored)
	case r.Status.LinksHeld:
		s.Set(v1alpha1.ConditionRestored, status.Yes(v1alpha1.ReasonLinksHeld, target.LinksHeld(in.Object, r.Status.Backup)))
	default:
		s.Set(v1alpha1.ConditionRestored, status.Yes(v1alpha1.ReasonAsExpected, "the volumes were restored from backup "+r.Status.Backup+
			", which began at "+r.Status.TakenAt.UTC().Format(time.RFC3339)+revived(r.Status)))
	}
}

// revived continues a message with what became of the users and policies of deleted objects; "" if the backup had none.
func revived(r *v1alpha1.RestoreStatus) (text string) {
	if len(r.Removed) > 0 {
		text += "; status.restore.removed lists the users and policies that the restore deleted"
	}
	if len(r.Retained) > 0 {
		text += "; status.restore.retained lists the users and policies that it kept without an owner"
	}
	return text
}
