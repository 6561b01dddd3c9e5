package clustersplit

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

// An administrator who closes the source after a cutover must not lock the applications out of their target.
func TestATargetFollowsTheRulesOfItsOriginOnlyUntilTheCutover(t *testing.T) {
	plan := &split.Plan{Relays: &split.Relays{}}
	for _, c := range []struct {
		home  v1alpha1.SplitHome
		phase v1alpha1.CutoverPhase
		want  bool
	}{
		{v1alpha1.HomeSource, v1alpha1.CutoverSettled, true},
		{v1alpha1.HomeSource, v1alpha1.CutoverSwitching, false},
		{v1alpha1.HomeTarget, v1alpha1.CutoverDraining, false},
		{v1alpha1.HomeTarget, v1alpha1.CutoverSettled, false},
	} {
		s := &v1alpha1.ClusterSplit{}
		s.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "a", Home: c.home, Phase: c.phase}}
		if got := awaitsCutover(s, plan, "a"); got != c.want {
			t.Errorf("home %s, phase %s: %t", c.home, c.phase, got)
		}
	}
}
