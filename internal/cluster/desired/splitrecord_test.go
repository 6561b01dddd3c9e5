package desired

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestWhatIsRestoredOfASplitRecord(t *testing.T) {
	const needs, template = v1alpha1.AnnotationSplitNeeds, v1alpha1.AnnotationAppliedTemplate
	recorded := v1alpha1.SplitRecord{Split: "shop", Needs: "needs", AppliedTemplate: "template"}

	for name, c := range map[string]struct {
		annotations  map[string]string
		record, want v1alpha1.SplitRecord
		writes       bool
	}{
		"no target": {},
		"replaced":  {record: recorded, want: recorded, writes: true},
		"edited on purpose": {record: recorded, annotations: map[string]string{needs: "{}", template: "template"},
			want: v1alpha1.SplitRecord{Needs: "{}", AppliedTemplate: "template"}},
	} {
		cluster := &v1alpha1.WorkloadCluster{}
		cluster.Annotations = c.annotations
		cluster.Status.SplitRecord = c.record
		RestoreSplitRecord(cluster)

		got := v1alpha1.SplitRecord{Split: cluster.Labels[v1alpha1.LabelSplit], Needs: cluster.Annotations[needs],
			AppliedTemplate: cluster.Annotations[template]}
		if writes := SplitRecordEdit(cluster) != nil; got != c.want || writes != c.writes {
			t.Errorf("%s: got %+v, writes: %t", name, got, writes)
		}
	}
}
