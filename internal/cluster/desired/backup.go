package desired

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/kube/object"
)

// IsBackup tells whether an object is a Secret with saved definitions. It is no part of the cluster that Build knows of.
func IsBackup(o object.Object) bool { return o.GetLabels()[v1alpha1.LabelBackup] != "" }

// BackupDue tells whether the definitions are to be read by the clock. A time that passed while nobody could is made up for.
func BackupDue(c *v1alpha1.WorkloadCluster, now time.Time) bool {
	times, err := schedule.Parse(c.Spec.DefinitionsBackup.Cron)
	if err != nil || times == nil {
		return false
	}
	before := c.Status.DefinitionsBackup
	return before == nil || before.CheckedAt == nil || !times.Next(before.CheckedAt.UTC()).After(now)
}

// ErrTooLarge says that definitions do not fit into a Secret, so that there is no use in trying again soon.
var ErrTooLarge = errors.New("the definitions are too large")

// Backup is the Secret for an export of definitions, in the form that definitionsFrom reads.
func Backup(c *v1alpha1.WorkloadCluster, export []byte, now time.Time) (*corev1.Secret, error) {
	packed := textfile.Gzip(export)
	if len(packed) > corev1.MaxSecretSize {
		return nil, fmt.Errorf("%w: they are %d KiB compressed, and a Secret holds at most %d KiB. Back them up yourself, for example with rabbitmqctl "+
			"export_definitions", ErrTooLarge, len(packed)>>10, corev1.MaxSecretSize>>10)
	}
	m := keptMeta(Input{Cluster: c}, c.Name+"-definitions-"+now.UTC().Format("20060102-150405"))
	m.Labels[v1alpha1.LabelBackup] = "definitions"
	return secret(m, map[string]string{definitionsEntry: string(packed)}), nil
}

// UnlabelBackups removes the instance label that an older operator put on backups: see keptMeta.
func UnlabelBackups(c *v1alpha1.WorkloadCluster, backups []*corev1.Secret) (edits []object.Edit) {
	for _, backup := range backups {
		if backup.Labels[labelInstance] == c.Name && taken(c, backup) == "" {
			after := backup.DeepCopy()
			delete(after.Labels, labelInstance)
			edits = append(edits, object.Edit{Before: backup, After: after})
		}
	}
	return edits
}

// SameBackup tells whether two hold the same definitions.
func SameBackup(a, b *corev1.Secret) bool {
	return bytes.Equal(a.Data[definitionsEntry], b.Data[definitionsEntry])
}

// SurplusBackups are the oldest of those that there are, so that not more than wanted stay. Those that definitionsFrom of some cluster names stay.
func SurplusBackups(c *v1alpha1.WorkloadCluster, backups []*corev1.Secret, named map[string]bool) []object.Object {
	var out []object.Object
	sorted := slices.SortedFunc(slices.Values(backups), func(a, b *corev1.Secret) int { return strings.Compare(a.Name, b.Name) })
	// A cluster that was created again may be empty, so its backups do not replace those from before its creation.
	sorted = slices.DeleteFunc(sorted, func(backup *corev1.Secret) bool {
		isStored := !backup.CreationTimestamp.IsZero()
		return isStored && backup.CreationTimestamp.Before(&c.CreationTimestamp)
	})
	for _, backup := range sorted[:max(0, len(sorted)-int(c.Spec.DefinitionsBackup.Keep))] {
		if !named[backup.Name] && taken(c, backup) == "" {
			out = append(out, backup)
		}
	}
	return out
}
