package backup

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// hourly is a schedule that keeps two backups. Each letter is one of them, newest first: good, failed, damaged, uploading, syncing
// or pending.
func hourly(letters string) ScheduleFacts {
	w := newWorld(3)
	s := w.Backup
	s.Spec.Schedule, s.CreationTimestamp = &v1alpha1.BackupSchedule{Cron: "0 * * * *", Keep: 2}, metav1.NewTime(noon.Add(-100*time.Hour))
	s.Status.LastScheduledAt = &metav1.Time{Time: noon}
	f := ScheduleFacts{Schedule: s, Cluster: w.Cluster, Classes: w.Classes, Now: noon.Add(time.Minute)}
	for i, letter := range letters {
		at := noon.Add(-time.Duration(i) * time.Hour)
		b := scheduled(s, at)
		ready := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonBackupFailed}
		if letter == 'g' {
			ready.Status = metav1.ConditionTrue
		}
		b.Name, b.Status.StartedAt, b.Status.Conditions = fmt.Sprint(i), &metav1.Time{Time: at}, []metav1.Condition{ready}
		b.Status.Phase = map[rune]v1alpha1.BackupPhase{
			'g': v1alpha1.BackupCompleted, 'd': v1alpha1.BackupCompleted, 'f': v1alpha1.BackupFailed, 'u': v1alpha1.BackupUploading,
			's': v1alpha1.BackupSyncing, 'p': v1alpha1.BackupPending,
		}[letter]
		f.Backups = append([]v1alpha1.WorkloadBackup{*b}, f.Backups...)
	}
	return f
}

func TestOnlyGoodBackupsDisplaceGoodOnes(t *testing.T) {
	for letters, want := range map[string]string{
		"gg": "", "ggg": "2", "gggg": "23", "fgg": "", "dduugg": "", "pgg": "", "ggs": "", "gdgdg": "34", "fffffgg": "34", "ggfu": "23",
		"ppg": "1",
	} {
		got := ""
		for _, b := range NextScheduled(hourly(letters)).Delete {
			got += b.Name
		}
		if got != want {
			t.Errorf("of %s it deletes %q, want %q", letters, got, want)
		}
	}
	paused, other := hourly("ggg"), hourly("ggg")
	paused.Schedule.Spec.Paused, other.Backups[0].Spec.ClusterRef.Name = true, "another"
	if n := len(NextScheduled(paused).Delete) + len(NextScheduled(other).Delete); n > 0 {
		t.Errorf("it deletes %d backups while it is paused, or of another cluster", n)
	}
	paused = hourly("pgg")
	if paused.Schedule.Spec.Paused = true; len(NextScheduled(paused).Delete) != 1 {
		t.Error("a pending backup outlasts the pause of its schedule")
	}
}

func TestBackupsOfARecreatedClusterDoNotDisplaceEarlierOnes(t *testing.T) {
	f := hourly("ggggg")
	f.Cluster.CreationTimestamp = metav1.NewTime(noon.Add(-150 * time.Minute))
	if deleted := NextScheduled(f).Delete; len(deleted) != 1 || deleted[0].Name != "2" {
		t.Errorf("the schedule deletes %d backups, want only the oldest one of the new cluster", len(deleted))
	}

	f.Cluster.Status.Restore = &v1alpha1.RestoreStatus{Backup: "3"}
	if deleted := NextScheduled(f).Delete; len(deleted) != 3 {
		t.Errorf("after a restore, the schedule deletes %d backups, want 3", len(deleted))
	}
}

func TestAScheduleCreatesOneBackupForTheLastMissedTime(t *testing.T) {
	f := hourly("ug")
	if d := NextScheduled(f); d.Create != nil || !d.Next.Equal(noon.Add(time.Hour)) || !d.Due.Equal(noon) || d.Status.LatestBackup != "1" {
		t.Errorf("before its time: %+v", d)
	}
	f.Now = noon.Add(5*time.Hour + time.Minute)
	d := NextScheduled(f)
	if b := d.Create; b == nil || b.Name != "b-20270112-1700" || b.Spec.Schedule != nil || len(b.OwnerReferences) > 0 {
		t.Fatalf("after five missed times it creates %+v", b)
	}
	if f.Schedule.Status = d.Status; NextScheduled(f).Create != nil {
		t.Error("it creates the backup twice")
	}
	busy, stuck, gone := hourly("sg"), hourly("pg"), hourly("g")
	busy.Now, stuck.Now, gone.Now, gone.Cluster = f.Now, f.Now, f.Now, nil
	if NextScheduled(busy).Create != nil || NextScheduled(gone).Create != nil {
		t.Error("it creates a backup while one is running, or without a cluster")
	}
	if NextScheduled(stuck).Create == nil {
		t.Error("a pending backup stops the schedule")
	}
}

func TestReadyOfASchedule(t *testing.T) {
	ready := func(f ScheduleFacts) metav1.Condition {
		return *meta.FindStatusCondition(NextScheduled(f).Status.Conditions, v1alpha1.ConditionReady)
	}
	wantReady(t, ready(hourly("")), v1alpha1.ReasonReady, "not completed")
	wantReady(t, ready(hourly("pgf")), v1alpha1.ReasonReady, "is 1")
	wantReady(t, ready(hourly("pfg")), v1alpha1.ReasonBackupFailed, "WorkloadBackup 1")
	wantReady(t, ready(hourly("ppg")), v1alpha1.ReasonBackupFailed, "WorkloadBackup 0")
	wantReady(t, ready(hourly("ug")), v1alpha1.ReasonReady, "is 1")
	wantReady(t, ready(hourly("uug")), v1alpha1.ReasonBackupFailed, "WorkloadBackup 0")
	f := hourly("g")
	f.Schedule.Spec.Schedule.Cron = "61 * * * *"
	wantReady(t, ready(f), v1alpha1.ReasonInvalidSpec, "minute")
}
