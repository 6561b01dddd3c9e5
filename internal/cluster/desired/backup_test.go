package desired

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestBackupDue(t *testing.T) {
	noon := time.Date(2026, 12, 6, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		cron    string
		checked time.Time // zero for never
		want    bool
	}{
		"no schedule":                           {"", time.Time{}, false},
		"a schedule that is wrong":              {"0 99 * * *", time.Time{}, false},
		"the first is made at once":             {"0 2 * * *", time.Time{}, true},
		"made after its time":                   {"0 2 * * *", noon.Add(-9 * time.Hour), false},
		"not made since its time":               {"0 2 * * *", noon.Add(-11 * time.Hour), true},
		"one that was missed days ago is due":   {"0 2 * * SUN", noon.Add(-8 * 24 * time.Hour), true},
		"a time is in UTC wherever one sees it": {"0 2 * * *", noon.Add(-9 * time.Hour).In(time.FixedZone("east", 14*3600)), false},
	} {
		cluster := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{DefinitionsBackup: v1alpha1.DefinitionsBackupSpec{Cron: c.cron}}}
		if !c.checked.IsZero() {
			at := metav1.NewTime(c.checked)
			cluster.Status.DefinitionsBackup = &v1alpha1.DefinitionsBackupStatus{CheckedAt: &at}
		}
		if got := BackupDue(cluster, noon); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// What is saved is read by definitionsFrom as it is, goes where the cluster's data go, and is never cut off.
func TestBackup(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "runtime", UID: "1"}}
	now := time.Date(2026, 12, 6, 2, 0, 1, 0, time.UTC)
	export := []byte(`{"rabbit_version":"4.3.6","vhosts":[{"name":"orders"}]}`)
	for policy, owners := range map[v1alpha1.DeletionPolicy]int{v1alpha1.RetainOnDelete: 0, v1alpha1.DeleteOnDelete: 1} {
		c.Spec.Storage.DeletionPolicy = policy
		backup, err := Backup(c, export, now)
		if err != nil {
			t.Fatal(err)
		}
		if backup.Name != "runtime-definitions-20261206-020001" || !IsBackup(backup) || taken(c, backup) != "" || len(backup.OwnerReferences) != owners {
			t.Errorf("%s: %+v", policy, backup.ObjectMeta)
		}
		source := Source{Data: map[string]string{definitionsEntry: string(backup.Data[definitionsEntry])}}
		if d, err := source.Definitions(); err != nil || len(d.VHosts) != 1 {
			t.Errorf("%+v, %v", d, err)
		}
	}
	noise := make([]byte, corev1.MaxSecretSize+1)
	_, _ = rand.Read(noise)
	if _, err := Backup(c, noise, now); !errors.Is(err, ErrTooLarge) {
		t.Errorf("%v", err)
	}
}

func TestSurplusBackups(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "runtime"}}
	c.Spec.DefinitionsBackup.Keep = 2
	named := map[string]bool{"runtime-definitions-20261202-020000": true}
	var backups []*corev1.Secret
	for day := 5; day > 0; day-- {
		backup, err := Backup(c, []byte("{}"), time.Date(2026, 12, day, 2, 0, 0, 0, time.UTC))
		if err != nil {
			t.Fatal(err)
		}
		backups = append(backups, backup)
	}
	var names []string
	for _, o := range SurplusBackups(c, backups, named) {
		names = append(names, strings.TrimPrefix(o.GetName(), "runtime-definitions-"))
	}
	if want := []string{"20261201-020000", "20261203-020000"}; !slices.Equal(names, want) {
		t.Error(fmt.Sprint(names))
	}
	if got := SurplusBackups(c, backups[:1], nil); len(got) > 0 {
		t.Errorf("%v of one", got)
	}

	c.CreationTimestamp = metav1.Date(2026, 12, 3, 0, 0, 0, 0, time.UTC)
	for i, backup := range backups {
		backup.CreationTimestamp = metav1.Date(2026, 12, 5-i, 2, 0, 0, 0, time.UTC)
	}
	if got := SurplusBackups(c, backups, nil); len(got) != 1 || got[0].GetName() != "runtime-definitions-20261203-020000" {
		t.Errorf("%d backups are surplus, want only the oldest one of the recreated cluster", len(got))
	}
}
