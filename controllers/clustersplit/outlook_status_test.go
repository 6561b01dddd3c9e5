package clustersplit

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
)

func TestABlockedSplitIsStalledOnlyIfItNeedsAUser(t *testing.T) {
	shovel := v1alpha1.SplitFinding{Reason: string(split.HasShovel), InTheWay: true}
	target := v1alpha1.SplitFinding{Reason: string(split.TargetUnusable), InTheWay: true}
	for name, c := range map[string]struct {
		findings  []v1alpha1.SplitFinding
		execution *Execution
		want      status.Outlook
	}{
		"a blocker":                         {[]v1alpha1.SplitFinding{shovel}, nil, status.Stalled},
		"a target is starting":              {[]v1alpha1.SplitFinding{shovel, target}, nil, status.Progressing},
		"a blocker of queues that are left": {[]v1alpha1.SplitFinding{shovel}, &Execution{Left: 1}, status.Stalled},
		"a migration cannot reach a broker": {[]v1alpha1.SplitFinding{shovel}, &Execution{}, status.Progressing},
		"a migration is stalled":            {nil, &Execution{Progress: execution.Progress{Stalled: true}}, status.Stalled},
	} {
		if got := blockedOutlook(&v1alpha1.SplitPlan{Findings: c.findings}, c.execution); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
