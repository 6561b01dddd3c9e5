package clustersplit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
)

// Split is what one pass over a ClusterSplit saw.
type Split struct {
	Object *v1alpha1.ClusterSplit
	// Plan that was made; nil when the source could not be read, and Problem says why.
	Plan *split.Plan
	// NewForecast: the forecast of the Plan replaces the reported one.
	NewForecast bool
	// Pages are the ConfigMaps with the plan.
	Pages   []string
	Problem *status.Problem
	// Untold says why applications cannot be told where the queues of the plan are, before one was approved; nil when they are.
	Untold *status.Problem
	// Execution of an approved plan; nil when there was never one.
	Execution *Execution
	// Relayed is nil unless the split maintains relays.
	Relayed *Relayed
	// Targets is nil until a plan is approved.
	Targets *Targets
	// DeletionWaits: the split is deleted, and stays for its relays.
	DeletionWaits bool
}

// Execution is how far an approved plan is.
type Execution struct {
	execution.Progress
	Approval execution.Approval
	// Left is how many queues of the plan are in no migration yet, and Preparing says what they wait for.
	Left      int
	Preparing string
	// Remains is what would be lost with the source.
	Remains []string
	// Problem of the execution itself; nil for none.
	Problem *status.Problem
}

// blocked reports whether no further queue may begin.
func (e *Execution) blocked() bool { return !e.Approval.Stands || e.Problem != nil }

// figuresAge is how long figures stand that are not what they were: messages come and go all the time.
const figuresAge = 10 * time.Minute

// ForSplit is the status that follows. The last plan stays when there is no new one.
func ForSplit(in Split, now time.Time) v1alpha1.ClusterSplitStatus {
	s := in.Object
	out := *s.Status.DeepCopy()
	out.ObservedGeneration = s.Generation
	set := status.Setter{Conditions: &out.Conditions, Generation: s.Generation, Now: now}
	forPlan(in, &out, set)
	out.Traffic = trafficOf(in, now)
	e, ready := in.Execution, "the plan has no blockers"
	types := []string{v1alpha1.ConditionPlanned, v1alpha1.ConditionExecutable, v1alpha1.ConditionMoved}
	switch {
	case in.Relayed != nil:
		set, ready = set.Treating(v1alpha1.ReasonInTheWay, blockedOutlook(out.Plan, nil)), allMoved+", and all relays run"
		forRelays(in.Relayed, &out, set)
		if types = append(types, v1alpha1.ConditionRelaysHealthy); len(in.Relayed.Problems) > 0 {
			types = slices.Insert(types, 0, v1alpha1.ConditionRelaysHealthy)
		}
		if len(in.Relayed.Callers.Separated) > 0 {
			types = append(types, v1alpha1.ConditionCallersColocated)
		}
	case e != nil:
		set, ready = set.Treating(v1alpha1.ReasonInTheWay, blockedOutlook(out.Plan, e)), allMoved+withoutRelays
		if e.Left == 0 { // a blocker delays no queue that has its migration
			types = []string{v1alpha1.ConditionPlanned, v1alpha1.ConditionMoved}
		}
	default:
		set = set.Treating(v1alpha1.ReasonInTheWay, blockedOutlook(out.Plan, nil))
	}
	forProgress(in, &out, set)
	types = append(types, forTargets(in.Targets, set)...)
	set.Drop(v1alpha1.ConditionDeletionBlocked)
	if reason, message := deletionBlocker(in); reason != "" {
		set.Set(v1alpha1.ConditionDeletionBlocked, status.Yes(reason, message))
		set.Set(v1alpha1.ConditionReady, status.No(reason, message))
		return out
	}
	set.Summarize(status.Yes(v1alpha1.ReasonReady, ready), types...)
	return out
}

const allMoved = "all queues of the plan are on their targets"

// withoutRelays names what only a split with relays maintains.
const withoutRelays = ". This split has no relays, so users and policies were copied once: a user that you delete on the source " +
	"still works on the targets, so make each change on every cluster. Deleting the ClusterSplit also deletes its approved plan"

// forProgress sets how far the approved plan is, whichever engine executes it.
func forProgress(in Split, out *v1alpha1.ClusterSplitStatus, set status.Setter) {
	s, e := in.Object, in.Execution
	if e == nil {
		if in.Plan != nil { // else it is not known
			set.Drop(v1alpha1.ConditionMoved)
			out.Moved, out.WaitsFor = "", ""
		}
		return
	}
	out.Moved, out.WaitsFor = fmt.Sprintf("%d/%d", e.Moved, e.Total+e.Left), status.Cut(cmp.Or(e.WaitsFor, e.Preparing), status.ExampleMost)
	set.Set(v1alpha1.ConditionMoved, carriedOut(s, e))
	retiring := in.Relayed != nil && in.Relayed.Retiring
	switch {
	case s.Spec.SourceRetention == nil || !split.HasSource(s.Spec):
		set.Drop(v1alpha1.ConditionOldQueuesRemoved)
	case e.Old == nil || (e.Moved < e.Total+e.Left && !retiring):
		set.Set(v1alpha1.ConditionOldQueuesRemoved, status.No(v1alpha1.ReasonRetained, "source queues are retained until all queues of the plan have moved"))
	case len(e.Remains) > 0 && (e.Old.Status == metav1.ConditionTrue || retiring):
		set.Set(v1alpha1.ConditionOldQueuesRemoved, status.No(v1alpha1.ReasonRemoving, remaining(e.Remains, mostRemains)))
	default:
		set.Set(v1alpha1.ConditionOldQueuesRemoved, status.Verdict{Status: e.Old.Status, Reason: e.Old.Reason, Message: e.Old.Message})
	}
}

// forPlan sets the plan and its conditions.
func forPlan(in Split, out *v1alpha1.ClusterSplitStatus, set status.Setter) {
	if in.Plan != nil {
		plan := planOf(in.Plan, in.Pages, set.Now)
		if in.NewForecast || renewed(out.Plan, plan, set.Now) {
			out.Plan = plan
		}
		set.Set(v1alpha1.ConditionExecutable, executable(out.Plan))
	}

	outdated := in.Plan == nil && in.Problem != nil && out.Plan != nil
	if outdated {
		markBlockersOutdated(out.Plan, in.Problem, set)
	}

	if in.Untold != nil {
		set.Set(v1alpha1.ConditionExecutable, status.No(in.Untold.Reason, in.Untold.Message))
	}
	if in.Problem != nil {
		set.Set(v1alpha1.ConditionPlanned, status.Unknown(in.Problem.Reason, in.Problem.Message))
		if out.Plan == nil {
			set.Set(v1alpha1.ConditionExecutable, status.Unknown(v1alpha1.ReasonUnknown, "there is no plan yet"))
		}
	} else if in.Plan != nil {
		set.Set(v1alpha1.ConditionPlanned, status.Yes(v1alpha1.ReasonAsExpected, "the plan reflects the current state of the clusters"))
	}
}

// markBlockersOutdated puts the problem before the last plan's blockers. Ready repeats a False condition rather than an Unknown one, so it
// would otherwise name only blockers that the user may have removed.
func markBlockersOutdated(last *v1alpha1.SplitPlan, problem *status.Problem, set status.Setter) {
	verdict := executable(last)
	if verdict.Status == metav1.ConditionTrue {
		return
	}

	verdict.Message = fmt.Sprintf("the plan cannot be updated (%s), so these blockers may be outdated; %s", problem.Message, verdict.Message)
	set.Set(v1alpha1.ConditionExecutable, verdict)
}

// carriedOut says how far the approved plan is.
func carriedOut(s *v1alpha1.ClusterSplit, e *Execution) status.Verdict {
	far := fmt.Sprintf("%d of %d queues have moved", e.Moved, e.Total+e.Left)
	if e.Flying > 0 {
		far += fmt.Sprintf(", with %d in progress (%s)", e.Flying, strings.Join(e.Moving, ", "))
	}
	switch {
	case e.Problem != nil:
		return status.No(e.Problem.Reason, e.Problem.Message+"; "+far)
	case e.Approval.Stale != "":
		return status.No(v1alpha1.ReasonPlanStale, e.Approval.Stale+"; "+far)
	case s.Spec.ApprovedPlan == "":
		return status.No(v1alpha1.ReasonWaitingForApproval, "no plan is approved, so no more queues start: review the plan and set spec.approvedPlan; "+far)
	case s.Spec.Paused:
		return status.No(v1alpha1.ReasonPaused, "on hold: spec.paused is true, so each queue stays at its step; "+far)
	}
	return underWay(e, far)
}

// underWay is the Moved condition of a plan that nothing holds. far counts its queues.
func underWay(e *Execution, far string) status.Verdict {
	switch {
	case e.Missing != "":
		return status.No(v1alpha1.ReasonClientsMissing, far+"; "+e.Missing)
	case e.RehearsalFailure != "":
		return status.No(v1alpha1.ReasonRehearsalFailed, e.RehearsalFailure+"; "+far)
	case !e.Unsettled && e.RolledBack != "":
		return status.No(v1alpha1.ReasonRolledBack, "class "+e.RolledBack+" is on its previous home because rollBack is set; "+far)
	case !e.Unsettled && e.Left == 0 && e.Moved == e.Total && e.Preparing == "":
		return status.Yes(v1alpha1.ReasonAsExpected, far)
	case e.Flying == 0 && e.Preparing != "":
		return status.No(v1alpha1.ReasonPreparing, "waiting for "+e.Preparing+"; "+far)
	case e.Flying == 0 && e.Progress.Trouble != "":
		return status.No(v1alpha1.ReasonInTheWay, e.Progress.Trouble+"; "+far)
	}
	if e.Waiting != "" {
		far += "; queues not started: " + e.Waiting
	}
	if e.WaitsFor != "" {
		far += "; waiting for " + e.WaitsFor
	}
	return status.No(v1alpha1.ReasonMoving, far)
}

// renewed tells whether a plan takes the place of the last one.
func renewed(last, next *v1alpha1.SplitPlan, now time.Time) bool {
	if last == nil || last.Revision != next.Revision || !equality.Semantic.DeepEqual(last.ConfigMaps, next.ConfigMaps) || len(last.Classes) != len(next.Classes) {
		return true
	}
	for i := range next.Classes { // a new peak is not to be forgotten
		was, is := last.Classes[i].PublishRate, next.Classes[i].PublishRate
		if is != nil && (was == nil || *is > *was+*was/10+1) {
			return true
		}
	}
	same := *next
	same.ReadAt = last.ReadAt
	return now.Sub(last.ReadAt.Time) >= figuresAge && !equality.Semantic.DeepEqual(last, &same)
}

func executable(p *v1alpha1.SplitPlan) status.Verdict {
	var in []string
	for _, f := range p.Findings {
		if f.InTheWay {
			in = append(in, fmt.Sprintf("%s (%s: %s)", f.Reason, split.Counted(int(f.Count), f.About), strings.Join(f.Examples, ", ")))
		}
	}
	if len(in) > 0 {
		return status.No(v1alpha1.ReasonInTheWay, "the plan is blocked: "+strings.Join(in, "; ")+". See status.plan.findings for the fixes")
	}
	return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("plan %s has no blockers", p.Hash))
}

func planOf(p *split.Plan, pages []string, now time.Time) *v1alpha1.SplitPlan {
	out := &v1alpha1.SplitPlan{
		Hash: p.Hash, Revision: p.Revision, ReadAt: metav1.NewTime(now.Truncate(time.Second)), Source: p.Source, ConfigMaps: pages,
		Queues: int32(p.Totals.Queues), Move: int32(p.Totals.Move), Stay: int32(p.Totals.Stay), Blocked: int32(p.Totals.Blocked),
	}
	for _, c := range p.Classes {
		class := v1alpha1.SplitClassPlan{
			Name: c.Class, Target: c.Target, Queues: int32(c.Queues), Move: int32(c.Move), Stay: int32(c.Stay), Blocked: int32(c.Blocked),
			Messages: c.Messages, Bytes: c.Bytes,
		}
		if c.Rate != nil {
			rate := int64(*c.Rate)
			class.PublishRate = &rate
		}
		if c.Seconds != nil {
			class.EstimatedTime = &metav1.Duration{Duration: time.Duration(*c.Seconds) * time.Second}
		}
		out.Classes = append(out.Classes, class)
	}
	for _, f := range p.Findings {
		finding := v1alpha1.SplitFinding{Reason: string(f.Code), InTheWay: f.Weight == split.Blocks, About: f.About, Count: int32(f.Count), Message: f.Message}
		for _, example := range f.Examples {
			finding.Examples = append(finding.Examples, status.Cut(example, longestFix))
		}
		out.Findings = append(out.Findings, finding)
	}
	for _, t := range p.Targets {
		target := v1alpha1.SplitTargetPlan{Name: t.Name, Version: t.Version, Queues: int32(t.Queues)}
		for _, c := range t.Capacity {
			switch c.Of {
			case "Rate":
				target.Rate = string(c.Verdict)
			case "Disk":
				target.Disk = string(c.Verdict)
			case "Memory":
				target.Memory = string(c.Verdict)
			}
		}
		out.Targets = append(out.Targets, target)
	}
	if p.Relays != nil {
		out.RelayBudgets = budgetsOf(p.Relays.Budgets)
	}
	return out
}
