package backup

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/kube/status"
)

// keepFailed is how many failed backups a schedule keeps for diagnosis.
const keepFailed = 3

// ScheduleFacts are all that a schedule depends on.
type ScheduleFacts struct {
	Schedule *v1alpha1.WorkloadBackup
	// Backups have the label of the schedule.
	Backups []v1alpha1.WorkloadBackup
	// Cluster is nil if it does not exist.
	Cluster *v1alpha1.WorkloadCluster
	Classes Classes
	Now     time.Time
}

// ScheduleDecision is what a schedule does now.
type ScheduleDecision struct {
	Status v1alpha1.WorkloadBackupStatus
	Create *v1alpha1.WorkloadBackup
	// Delete may be deleted only after the objects of all backups in Keep were checked: their status can be minutes old.
	Delete, Keep []*v1alpha1.WorkloadBackup
	// Next is the next scheduled time, and Due the first one that has no Ready backup. Both are zero if the schedule is paused or invalid.
	Next, Due time.Time
}

// NextScheduled decides which backup a schedule creates, and which ones it deletes.
func NextScheduled(f ScheduleFacts) ScheduleDecision {
	s, backups := f.Schedule, f.newestFirst()
	d := ScheduleDecision{Status: *s.Status.DeepCopy()}
	d.Status.LatestBackup, d.Status.StartedAt = "", nil
	covered, ready := s.CreationTimestamp.Time, "the schedule has not completed a backup yet"
	if i := slices.IndexFunc(backups, good); i >= 0 {
		d.Status.LatestBackup, d.Status.StartedAt = backups[i].Name, backups[i].Status.StartedAt
		covered, ready = takenAt(backups[i]), "the latest backup is "+backups[i].Name
	}
	why := blocker(s, f.Cluster, f.Classes)
	for i, b := range backups { // one that has not begun has the spec of its time, and must not outlast a pause
		if b.Status.Phase == v1alpha1.BackupPending && (i > 0 || s.Spec.Paused) {
			d.Delete = append(d.Delete, b)
		}
	}
	switch times, err := schedule.Parse(s.Spec.Schedule.Cron); {
	case err != nil:
		why = problem(v1alpha1.ReasonInvalidSpec, "schedule.cron: %v", err)
	case !s.Spec.Paused:
		d.Next, d.Due = times.Next(f.Now.UTC()), times.Next(covered.UTC())
		d.retain(f.replaceable(backups), int(s.Spec.Schedule.Keep))
		if at := lastMissed(s, times.Next, f.Now); !at.IsZero() && why == nil && !slices.ContainsFunc(backups, running) {
			d.Status.LastScheduledAt, d.Create = &metav1.Time{Time: at}, scheduled(s, at)
		}
		why = cmp.Or(why, lastFailure(backups, !times.Next(d.Due).After(f.Now)))
	}
	setReady(&d.Status, s, why, ready, f.Now)
	return d
}

// newestFirst returns the single backups of the schedule's cluster. A schedule of the same name may have served another one before.
func (f ScheduleFacts) newestFirst() (out []*v1alpha1.WorkloadBackup) {
	for i := range f.Backups {
		if b := &f.Backups[i]; b.Spec.Schedule == nil && b.Spec.ClusterRef == f.Schedule.Spec.ClusterRef && b.DeletionTimestamp.IsZero() {
			out = append(out, b)
		}
	}
	slices.SortFunc(out, func(a, b *v1alpha1.WorkloadBackup) int {
		return cmp.Or(takenAt(b).Compare(takenAt(a)), cmp.Compare(b.Name, a.Name))
	})
	return out
}

// replaceable returns the backups that newer ones can replace. A cluster that was created again without a restore may be empty, so the
// backups from before its creation may be the only copy of their data.
func (f ScheduleFacts) replaceable(backups []*v1alpha1.WorkloadBackup) []*v1alpha1.WorkloadBackup {
	if f.Cluster == nil || f.Cluster.Status.Restore != nil {
		return backups
	}
	return slices.DeleteFunc(slices.Clone(backups), func(b *v1alpha1.WorkloadBackup) bool {
		return takenAt(b).Before(f.Cluster.CreationTimestamp.Time)
	})
}

func takenAt(b *v1alpha1.WorkloadBackup) time.Time {
	return cmp.Or(b.Status.StartedAt, &b.CreationTimestamp).Time
}

func good(b *v1alpha1.WorkloadBackup) bool {
	return meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionReady)
}

func pending(b *v1alpha1.WorkloadBackup) bool {
	return b.Status.Phase == "" || b.Status.Phase == v1alpha1.BackupPending
}

// running reports whether a backup has begun, and still has snapshots to take. One that only uploads does not delay the next.
func running(b *v1alpha1.WorkloadBackup) bool {
	return b.Status.Phase == v1alpha1.BackupSyncing || b.Status.Phase == v1alpha1.BackupSnapshotting
}

// lastMissed is the latest scheduled time that has passed without a backup being created; zero if there is none.
func lastMissed(s *v1alpha1.WorkloadBackup, next func(time.Time) time.Time, now time.Time) (last time.Time) {
	for at := next(cmp.Or(s.Status.LastScheduledAt, &s.CreationTimestamp).UTC()); !at.IsZero() && !at.After(now); at = next(at) {
		last = at
	}
	return last
}

// scheduled is the backup for a time. It has no owner, so it outlives the schedule, and its name keeps it from being created twice.
func scheduled(s *v1alpha1.WorkloadBackup, at time.Time) *v1alpha1.WorkloadBackup {
	out := &v1alpha1.WorkloadBackup{
		TypeMeta: metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "WorkloadBackup"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: s.Namespace, Name: s.Name + at.Format("-20060102-1504"),
			Labels: map[string]string{v1alpha1.LabelBackupSchedule: s.Name},
		},
		Spec: s.Spec,
	}
	out.Spec.Schedule = nil
	return out
}

// retain deletes a backup only if keep newer ones are Ready, or if it has failed. Nothing but a Ready backup counts towards keep.
func (d *ScheduleDecision) retain(backups []*v1alpha1.WorkloadBackup, keep int) {
	failed := 0
	for _, b := range backups {
		if b.Status.Phase == v1alpha1.BackupFailed {
			failed++
		}
		switch {
		case pending(b), running(b):
		case len(d.Keep) >= max(keep, 1), b.Status.Phase == v1alpha1.BackupFailed && failed > keepFailed:
			d.Delete = append(d.Delete, b)
		case good(b):
			d.Keep = append(d.Keep, b)
		}
	}
}

// lastFailure returns the problem of the newest backup that has ended, or else that of an unfinished one if a whole interval was skipped.
func lastFailure(backups []*v1alpha1.WorkloadBackup, skipped bool) (waiting *status.Problem) {
	for _, b := range backups {
		ready := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionReady)
		switch {
		case good(b):
			return waiting
		case ready == nil:
		case b.Status.Phase == v1alpha1.BackupFailed || b.Status.Phase == v1alpha1.BackupCompleted:
			return problem(ready.Reason, "WorkloadBackup %s: %s", b.Name, ready.Message)
		case skipped && (pending(b) || b.Status.Phase == v1alpha1.BackupUploading):
			waiting = cmp.Or(waiting, problem(ready.Reason, "WorkloadBackup %s: %s", b.Name, ready.Message))
		}
	}
	return waiting
}

// Needs reports whether a cluster has yet to be restored from a backup.
func Needs(c *v1alpha1.WorkloadCluster, b *v1alpha1.WorkloadBackup) bool {
	from, progress := c.Spec.Storage.RestoreFrom, c.Status.Restore
	return c.Namespace == b.Namespace && c.Restoring() &&
		((from != nil && from.Name == b.Name) || (progress != nil && progress.Backup == b.Name))
}
