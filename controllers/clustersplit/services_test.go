package clustersplit

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

func TestWhetherAClassStaysOnItsTarget(t *testing.T) {
	rules := split.RelayRules{Classes: []split.RelayClass{{Name: "mail", Target: "approved"}}}
	approved := &split.Plan{Relays: &split.Relays{RelayRules: rules}}

	for name, c := range map[string]struct {
		arrived, rollBack bool
		target            string
		want              bool
	}{
		"it has moved":         {arrived: true, target: "approved", want: true},
		"it has yet to move":   {target: "approved"},
		"it is rolled back":    {arrived: true, rollBack: true, target: "approved"},
		"its target is edited": {arrived: true, target: "another"},
	} {
		s := &v1alpha1.ClusterSplit{Spec: v1alpha1.ClusterSplitSpec{Classes: []v1alpha1.SplitClass{{Name: "mail", RollBack: c.rollBack}}}}
		if c.arrived {
			s.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "mail", Home: v1alpha1.HomeTarget, Phase: v1alpha1.CutoverSettled}}
		}

		if got := staysOnTarget(s, approved, split.Class{Name: "mail", Target: c.target}); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
