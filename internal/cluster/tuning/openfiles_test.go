package tuning

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestOpenFilesFollowTheConnectionLimit(t *testing.T) {
	s := Decide(spec(func(s *v1alpha1.WorkloadClusterSpec) {
		s.Connections = &v1alpha1.ConnectionsSpec{MaxPerNode: new(int32(100_000))}
	}))
	if s.OpenFiles != 362_144 || s.Ports != 104_096 {
		t.Errorf("%d files, %d ports", s.OpenFiles, s.Ports)
	}
	for reported, want := range map[*int64]metav1.ConditionStatus{
		nil: metav1.ConditionUnknown, new(int64(65_536)): metav1.ConditionFalse, new(int64(200_000)): metav1.ConditionTrue,
	} {
		checks := Verify(s, 1, []Observed{{OpenFiles: reported}})
		if got := checks[slices.IndexFunc(checks, func(c Check) bool { return c.Name == OpenFiles })]; got.InForce != want {
			t.Errorf("%+v, want %s", got, want)
		}
	}
}
