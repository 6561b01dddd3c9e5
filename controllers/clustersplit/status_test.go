package clustersplit

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// Messages come and go all the time, and the status is not written for that: only when the plan is another one, a peak is higher, or the
// figures are old.
func TestASplitsFiguresAreNotWrittenAllTheTime(t *testing.T) {
	then := time.Date(2026, 12, 17, 7, 0, 0, 0, time.UTC)
	number := func(n int64) *int64 { return &n }
	rate := func(n float64) *float64 { return &n }
	plan := func(messages int64, peak float64, revision string) *split.Plan {
		return &split.Plan{Hash: "a", Revision: revision, Classes: []split.Totals{{Class: "runtime", Queues: 1, Move: 1, Messages: number(messages), Rate: rate(peak)}}}
	}
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
	s.Status = ForSplit(Split{Object: s, Plan: plan(10, 100, "x"), Pages: []string{"p"}}, then)
	for _, c := range []struct {
		name    string
		plan    *split.Plan
		pages   string
		after   time.Duration
		renewed bool
	}{
		{"nothing new", plan(10, 100, "x"), "p", time.Hour, false},
		{"more messages", plan(99, 100, "x"), "p", time.Minute, false},
		{"more messages, after a while", plan(99, 100, "x"), "p", figuresAge, true},
		{"a slightly higher peak", plan(10, 105, "x"), "p", time.Minute, false},
		{"a higher peak", plan(10, 150, "x"), "p", time.Minute, true},
		{"something is in the way", plan(10, 100, "y"), "p", time.Minute, true},
		{"other ConfigMaps", plan(10, 100, "x"), "q", time.Minute, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			next := ForSplit(Split{Object: s, Plan: c.plan, Pages: []string{c.pages}}, then.Add(c.after))
			if renewed := next.Plan.ReadAt != s.Status.Plan.ReadAt; renewed != c.renewed {
				t.Errorf("renewed: %t, want %t", renewed, c.renewed)
			}
		})
	}
}

// A plan that applications cannot be told is not ready to be approved.
func TestASplitThatNobodyCanFollow(t *testing.T) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
	next := ForSplit(Split{Object: s, Plan: &split.Plan{Hash: "a"}, Untold: &status.Problem{Reason: v1alpha1.ReasonTooManyQueues, Message: "too many"}}, time.Now())
	if ready := meta.FindStatusCondition(next.Conditions, v1alpha1.ConditionReady); ready.Status != metav1.ConditionFalse || ready.Reason != v1alpha1.ReasonTooManyQueues {
		t.Errorf("Ready is %+v", ready)
	}
}

// While the source does not answer the last plan stands, and nobody is told that it is true now.
func TestASplitWhoseSourceIsSilent(t *testing.T) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Generation: 2}}
	now := time.Date(2026, 12, 17, 7, 0, 0, 0, time.UTC)
	s.Status = ForSplit(Split{Object: s, Plan: &split.Plan{Hash: "a"}}, now)
	if !status.IsTrue(s.Status.Conditions, v1alpha1.ConditionReady, 2) {
		t.Fatalf("conditions are %+v", s.Status.Conditions)
	}
	next := ForSplit(Split{Object: s, Problem: &status.Problem{Reason: v1alpha1.ReasonUnreachable, Message: "no answer"}}, now)
	if next.Plan == nil || next.Plan.Hash != "a" || status.IsTrue(next.Conditions, v1alpha1.ConditionReady, 2) || !status.IsTrue(next.Conditions, v1alpha1.ConditionExecutable, 2) {
		t.Errorf("the status is %+v", next)
	}
}

// The user may have removed a blocker since the last plan, so Ready has to name the reason why there is no newer one.
func TestBlockersOfAnOutdatedPlan(t *testing.T) {
	now := time.Unix(1e9, 0)
	blocked := &split.Plan{Hash: "a", Findings: []split.Finding{{Code: split.TargetUnusable, Weight: split.Blocks, About: "clusters", Count: 1}}}
	unreachable := &status.Problem{Reason: v1alpha1.ReasonUnreachable, Message: "source: no answer"}
	const current = "the plan is blocked: TargetUnusable"
	const outdated = "the plan cannot be updated (source: no answer), so these blockers may be outdated; " + current

	s := &v1alpha1.ClusterSplit{}
	for i, step := range []struct {
		seen   Split
		prefix string
	}{
		{Split{Object: s, Plan: blocked}, current},
		{Split{Object: s, Problem: unreachable}, outdated},
		{Split{Object: s, Problem: unreachable}, outdated},
		{Split{Object: s, Plan: blocked}, current},
	} {
		s.Status = ForSplit(step.seen, now)

		ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady)
		if ready.Reason != v1alpha1.ReasonInTheWay || !strings.HasPrefix(ready.Message, step.prefix) {
			t.Errorf("reconcile %d: Ready is %+v, want the prefix %q", i, ready, step.prefix)
		}
	}
}

// How far an approved plan is, in one sentence, and whether that makes the split ready.
func TestHowFarASplitIs(t *testing.T) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
	s.Spec.ApprovedPlan = "a"
	stands := execution.Approval{Stands: true}
	for _, c := range []struct {
		name     string
		of       Execution
		inTheWay bool
		Reason   string
		says     string
	}{
		{"all have moved", Execution{Progress: execution.Progress{Total: 3, Moved: 3}, Approval: stands}, true, v1alpha1.ReasonReady, "on their targets. This split has no relays, so users and policies were copied once"},
		{"some are in no migration yet", Execution{Progress: execution.Progress{Total: 3, Moved: 3}, Approval: stands, Left: 2, Preparing: "WorkloadCluster a to be ready"}, false, v1alpha1.ReasonPreparing,
			"waiting for WorkloadCluster a to be ready; 3 of 5 queues have moved"},
		{"and something is in the way of them", Execution{Progress: execution.Progress{Total: 3, Moved: 3}, Approval: stands, Left: 2}, true, v1alpha1.ReasonInTheWay, "the plan is blocked: Unassigned"},
		{"on their way", Execution{Progress: execution.Progress{Total: 9, Moved: 3, Flying: 2, Moving: []string{"work"}, WaitsFor: "consumers of q", Waiting: "4 of work"}, Approval: stands}, false, v1alpha1.ReasonMoving,
			"3 of 9 queues have moved, with 2 in progress (work); queues not started: 4 of work; waiting for consumers of q"},
		{"another plan", Execution{Progress: execution.Progress{Total: 3, Moved: 3}, Approval: execution.Approval{Stale: "queue b is new"}}, false, v1alpha1.ReasonPlanStale, "queue b is new"},
		{"queues that cannot begin", Execution{Progress: execution.Progress{Total: 3, Trouble: "q: why"}, Approval: stands}, false, v1alpha1.ReasonInTheWay, "q: why"},
	} {
		t.Run(c.name, func(t *testing.T) {
			plan := &split.Plan{Hash: "a"}
			if c.inTheWay {
				plan.Findings = []split.Finding{{Code: split.Unassigned, Weight: split.Blocks, About: "queues", Count: 1}}
			}
			out := ForSplit(Split{Object: s, Plan: plan, Execution: &c.of}, time.Unix(1e9, 0))
			ready := meta.FindStatusCondition(out.Conditions, v1alpha1.ConditionReady)
			if ready.Reason != c.Reason || !strings.Contains(ready.Message, c.says) || (ready.Status == metav1.ConditionTrue) != (c.Reason == v1alpha1.ReasonReady) {
				t.Errorf("ready is %+v", ready)
			}
		})
	}
}

func TestASourceThatCannotBeReadIsNotReportedAsEmpty(t *testing.T) {
	hidden := Relayed{Retiring: true, Decision: relay.Decision{SourceHidden: true}}
	for last, want := range map[metav1.ConditionStatus]metav1.ConditionStatus{
		metav1.ConditionFalse: metav1.ConditionUnknown, metav1.ConditionUnknown: metav1.ConditionUnknown, metav1.ConditionTrue: metav1.ConditionTrue,
	} {
		s := &v1alpha1.ClusterSplit{}
		s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionOldQueuesRemoved, Status: last}}
		if got := hidden.progress(s).Old; got.Status != want {
			t.Errorf("after %s: %+v", last, got)
		}
	}
}
