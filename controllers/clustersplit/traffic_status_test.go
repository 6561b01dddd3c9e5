package clustersplit

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

func TestARateThatWobblesChangesNoStatus(t *testing.T) {
	s := &v1alpha1.ClusterSplit{Status: v1alpha1.ClusterSplitStatus{Plan: &v1alpha1.SplitPlan{}}}
	plan := &split.Plan{Load: &split.Load{Forecast: &split.Forecast{Gain: 2}}}
	d := &Relayed{}
	d.Classes = []v1alpha1.SplitClassStatus{{Name: "a", Phase: v1alpha1.CutoverSettled}}
	d.Cutovers = []v1alpha1.CutoverTraffic{{Class: "a", Flows: []v1alpha1.CutoverFlow{{After: new(10.0)}}}}
	d.Findings.Measured = true
	d.Findings.Crossings = []v1alpha1.SplitCrossing{{From: "a", To: "b", Rate: 100}}

	now := time.Unix(1, 0)
	expect := func(what string, after time.Duration, changes bool) {
		t.Helper()
		now = now.Add(after)
		next := trafficOf(Split{Object: s, Plan: plan, Relayed: d, NewForecast: forecastRenewed(s, plan, now)}, now)
		if equality.Semantic.DeepEqual(next, s.Status.Traffic) == changes {
			t.Errorf("%s: the status was %+v, and is %+v", what, s.Status.Traffic, next)
		}
		s.Status.Traffic = next
	}
	expect("the first figures", 0, true)

	plan.Load.Forecast.Gain = 2.1
	d.Cutovers[0].Flows[0].After = new(13.0)
	d.Findings.Crossings[0].Rate = 140
	expect("a wobble", time.Hour, false)

	plan.Load.Forecast.Gain = 0.9
	expect("another gain", time.Hour, true)
	d.Findings.Crossings[0].Rate = 500
	expect("a much heavier crossing", time.Hour, true)

	plan.Load = nil
	d.Cutovers = nil
	d.Findings.Crossings = nil
	d.Findings.Measured = false
	expect("a restart of the operator", time.Second, false)

	d.Findings.Measured = true
	expect("a crossing that has ended", time.Second, true)
}
