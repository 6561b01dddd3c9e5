package workloadcluster

import (
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// What was tried stands in the status until the next time of the schedule, and only what may get better by itself is tried before.
func TestSavedDefinitions(t *testing.T) {
	noon := time.Date(2026, 12, 6, 12, 0, 0, 0, time.UTC)
	saved := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "runtime-definitions-20261206-020000", CreationTimestamp: metav1.NewTime(noon.Add(-10 * time.Hour))}}
	for name, c := range map[string]struct {
		backup  *Backup
		Status  metav1.ConditionStatus
		checked bool
	}{
		"nobody was asked":  {nil, metav1.ConditionUnknown, false},
		"saved":             {&Backup{Secret: saved.Name}, metav1.ConditionTrue, true},
		"the broker failed": {&Backup{Err: errors.New("no answer")}, metav1.ConditionFalse, false},
		"too large":         {&Backup{Err: fmt.Errorf("%w: much", desired.ErrTooLarge)}, metav1.ConditionFalse, true},
	} {
		cluster := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{DefinitionsBackup: v1alpha1.DefinitionsBackupSpec{Cron: "0 2 * * *"}}}
		in := state{Object: cluster, Backups: []*corev1.Secret{saved}, Backup: c.backup}
		for _, pass := range []string{"that pass", "the next one"} {
			cluster.Status = ForCluster(in, noon)
			condition := meta.FindStatusCondition(cluster.Status.Conditions, v1alpha1.ConditionDefinitionsSaved)
			if condition == nil || condition.Status != c.Status {
				t.Errorf("%s, %s: %+v", name, pass, condition)
			}
			if s := cluster.Status.DefinitionsBackup; s == nil || s.Secret != saved.Name || (s.CheckedAt != nil) != c.checked {
				t.Errorf("%s, %s: %+v", name, pass, s)
			}
			in.Backup = nil
		}
		cluster.Spec.DefinitionsBackup.Cron = ""
		if got := ForCluster(in, noon); meta.FindStatusCondition(got.Conditions, v1alpha1.ConditionDefinitionsSaved) != nil {
			t.Errorf("%s: the condition outlives its schedule", name)
		}
	}
}
