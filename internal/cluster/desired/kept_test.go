package desired

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/kube/object"
)

// Argo CD with label tracking prunes an object that has the instance label, has no owner, and is not in Git.
func TestObjectsWithoutAnOwnerHaveNoInstanceLabel(t *testing.T) {
	c := read(t, "minimal")
	backup, err := Backup(c, []byte("{}"), time.Unix(0, 0))
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range append(Build(input(t, c)), backup) {
		if _, has := o.GetLabels()[labelInstance]; has && len(o.GetOwnerReferences()) == 0 {
			t.Errorf("%v has it", object.KeyOf(o))
		}
	}
	older := backup.DeepCopy()
	older.Labels[labelInstance] = c.Name
	edits := UnlabelBackups(c, []*corev1.Secret{backup, older})
	if len(edits) != 1 || asJSON(t, edits[0].After) != asJSON(t, backup) {
		t.Errorf("edits of older backups: %+v", edits)
	}
}
