package gate

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

func TestHolds(t *testing.T) {
	upgrade := &status.Problem{Reason: v1alpha1.ReasonUpgradeWaits}
	problem := func(reason string) HoldFacts { return HoldFacts{Problem: &status.Problem{Reason: reason}} }
	for name, c := range map[string]struct {
		facts HoldFacts
		want  Holds
	}{
		"nothing":                      {HoldFacts{}, Holds{}},
		"paused":                       {HoldFacts{Paused: true}, Holds{Spec: true, Objects: true, Pods: true, Nodes: true, Strays: true}},
		"an expired certificate":       {HoldFacts{CutOff: true}, Holds{Pods: true, Nodes: true}},
		"an upgrade waits":             {HoldFacts{Problem: upgrade}, Holds{Objects: true, Pods: true, Nodes: true}},
		"an upgrade waits, scaling in": {HoldFacts{Problem: upgrade, Shrinking: true}, Holds{Objects: true, Pods: true}},
		"another problem, scaling in":  {HoldFacts{Problem: &status.Problem{}, Shrinking: true}, Holds{Spec: true, Objects: true, Pods: true, Nodes: true}},
		"edits need larger volumes":    {problem(v1alpha1.ReasonGrowthRefused), Holds{Objects: true, Pods: true, Nodes: true}},
		"the rest is applied":          {HoldFacts{Problem: upgrade, Applied: true}, Holds{}},
		"held edits are not approved":  {HoldFacts{Unapproved: true}, Holds{Objects: true, Pods: true, Nodes: true}},
		"a lost cookie":                {problem(v1alpha1.ReasonSecretMissing), Holds{Objects: true, Pods: true, Nodes: true}},
		"another owner's Service":      {problem(v1alpha1.ReasonNameTaken), Holds{Spec: true, Objects: true, Pods: true, Nodes: true}},
		"a backup":                     {HoldFacts{Backup: "WorkloadBackup shop/b"}, Holds{Pods: true, Nodes: true}},
		"rolled back":                  {HoldFacts{RolledBack: true}, Holds{Nodes: true}},
		"just changed":                 {HoldFacts{Changed: true}, Holds{Nodes: true}},
		"stopped":                      {HoldFacts{Stopped: true}, Holds{Pods: true}},
	} {
		c.facts.Stop.Verb = StopNone
		got := HoldsOf(c.facts)
		if (got.Cause == "") != (c.want == Holds{}) {
			t.Errorf("%s: the cause is %q", name, got.Cause)
		}
		if got.Cause = ""; got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
