package benchmark

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/bench/plan"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Benchmark is what one pass saw and did for a Benchmark.
type Benchmark struct {
	Object *v1alpha1.Benchmark
	// Seen of Kubernetes, and what was decided.
	Seen     plan.Observed
	Decision plan.Decision
	// Problem that kept the pass from doing it; nil if none.
	Problem *status.Problem
	// Active run from now on; nil for none. Finished is one that was judged in this pass.
	Active   *v1alpha1.ActiveRun
	Finished *v1alpha1.BenchmarkRun
	// Cleanup says why what a run left could not be removed; "" if it could. Tried says whether it was tried.
	Cleanup string
	Tried   bool
	// Told is what became of the notification; nil when no attempt was made.
	Told *v1alpha1.RunNotification
}

// ForBenchmark is the status that follows from what a pass saw and did.
func ForBenchmark(in Benchmark, now time.Time) v1alpha1.BenchmarkStatus {
	b := in.Object
	out := *b.Status.DeepCopy()
	out.ObservedGeneration, out.Active = b.Generation, in.Active
	out.NextRun, out.Pending = in.Decision.NextRun, in.Decision.Pending
	if in.Decision.Verb == plan.Start && in.Active != nil {
		out.Started = in.Active.Number
		out.Request = b.Annotations[v1alpha1.AnnotationRun]
		out.Target = plan.FactsOf(in.Seen.Cluster, in.Seen.Policies)
	}
	if in.Finished != nil {
		run := shortened(*in.Finished)
		if b.Spec.Notify != nil && plan.WorthTelling(run, b.Status.LastRun, regressedSince(out.Conditions)) {
			run.Notification = &v1alpha1.RunNotification{}
		}
		out.LastRun = &run
		out.History = plan.Record(out.History, run, b.Spec.History.Limit)
	}
	out.History = plan.Trim(out.History, b.Spec.History.Limit)
	if in.Told != nil && out.LastRun != nil {
		out.LastRun.Notification = in.Told
	}
	s := status.Setter{Conditions: &out.Conditions, Generation: b.Generation, Now: now}
	s.Set(v1alpha1.ConditionAccepted, acceptedBenchmark(b, in.Seen))
	s.Set(v1alpha1.ConditionTargetReady, targetReady(b, in.Seen))
	s.Set(v1alpha1.ConditionRunning, running(in))
	s.Set(v1alpha1.ConditionCleanedUp, cleanedUp(in))
	before := meta.FindStatusCondition(out.Conditions, v1alpha1.ConditionRegressed)
	if v, known := regressed(in.Finished); before == nil || known && (v.Status != metav1.ConditionUnknown || before.Status != metav1.ConditionTrue) {
		s.Set(v1alpha1.ConditionRegressed, v) // it is over when a run has passed, and not when one cannot tell
	}
	if b.Spec.History.VolumeClaimRef != nil {
		s.Set(v1alpha1.ConditionStored, stored(out.LastRun))
	} else {
		s.Drop(v1alpha1.ConditionStored)
	}
	if in.Problem != nil {
		s.Set(v1alpha1.ConditionReady, status.No(in.Problem.Reason, in.Problem.Message))
		return out
	}
	s.Summarize(status.Yes(v1alpha1.ReasonReady, "runs start when they are due"),
		v1alpha1.ConditionAccepted, v1alpha1.ConditionCleanedUp, v1alpha1.ConditionTargetReady)
	return out
}

// regressedSince is when the regression that stands began; nil for none.
func regressedSince(conditions []metav1.Condition) *metav1.Time {
	c := meta.FindStatusCondition(conditions, v1alpha1.ConditionRegressed)
	if c == nil || c.Status != metav1.ConditionTrue {
		return nil
	}
	return &c.LastTransitionTime
}

// shortened is a run whose texts, which quote what brokers and pods said, fit into a status.
func shortened(run v1alpha1.BenchmarkRun) v1alpha1.BenchmarkRun {
	run.Reason, run.Message, run.StoreFault = status.Short(run.Reason), status.Short(run.Message), status.Short(run.StoreFault)
	run.Scenarios = slices.Clone(run.Scenarios)
	for i := range run.Scenarios {
		s := &run.Scenarios[i]
		s.Message, s.InvalidReasons = status.Cut(s.Message, scenarioMost), slices.Clone(s.InvalidReasons)
		for j, reason := range s.InvalidReasons {
			s.InvalidReasons[j] = status.Cut(reason, scenarioMost)
		}
	}
	return run
}

// scenarioMost is how long a text of one scenario may be, in bytes: there are up to 38 of them, with five reasons each.
const scenarioMost = 1024

func acceptedBenchmark(b *v1alpha1.Benchmark, o plan.Observed) status.Verdict {
	if reason, message := plan.Unfit(b, o); reason != "" {
		return status.No(reason, message)
	}
	if o.Unheard != "" {
		return status.No(v1alpha1.ReasonChannelNotFound, "runs start, but notifications cannot be sent: "+o.Unheard)
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "the scenarios are valid")
}

// stored says whether the newest run is on the volume.
func stored(run *v1alpha1.BenchmarkRun) status.Verdict {
	switch {
	case run != nil && run.StoreFault != "" && run.Folder != "":
		return status.No(v1alpha1.ReasonStoreFailed, fmt.Sprintf("run %d is stored in %s on the volume, but runs beyond history.limit could not be deleted: %s", run.Number, run.Folder, run.StoreFault))
	case run != nil && run.StoreFault != "":
		return status.No(v1alpha1.ReasonStoreFailed, fmt.Sprintf("run %d was not stored on the volume: %s", run.Number, run.StoreFault))
	case run != nil && run.Folder != "":
		return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("run %d is stored in %s on the volume", run.Number, run.Folder))
	}
	return status.Unknown(v1alpha1.ReasonNoHistory, "the latest run measured nothing, or ran before the volume was configured")
}

func targetReady(b *v1alpha1.Benchmark, o plan.Observed) status.Verdict {
	if reason, message := plan.Obstacle(b, o.Cluster); reason != "" {
		return status.No(reason, message)
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "the cluster is ready and has no alarm")
}

func running(in Benchmark) status.Verdict {
	run := in.Active
	switch {
	case run != nil && run.Step == v1alpha1.RunCleaningUp:
		return status.Yes(v1alpha1.ReasonCleaningUp, fmt.Sprintf("run %d has finished and is being cleaned up", run.Number))
	case run != nil && gate.WithoutPlace(in.Seen.Pods) != "":
		return status.Yes(v1alpha1.ReasonUnschedulable, fmt.Sprintf("the pods of run %d are unschedulable, and the run fails after %s; lower generator.resources so that the next run fits: %s",
			run.Number, plan.PlaceTime, gate.WithoutPlace(in.Seen.Pods)))
	case run != nil && in.Seen.Refused != "":
		return status.Yes(v1alpha1.ReasonUnschedulable, fmt.Sprintf("the Job of run %d cannot start, and the run fails after %s: %s",
			run.Number, plan.PlaceTime, in.Seen.Refused))
	case run != nil:
		return status.Yes(v1alpha1.ReasonRunActive, fmt.Sprintf("run %d, started by %s: %s", run.Number, run.Trigger, run.Reason))
	case slices.Contains([]plan.Verb{plan.CleanUp, plan.Collect}, in.Decision.Verb):
		return status.No(v1alpha1.ReasonIdle, "no run is due")
	}
	return status.No(in.Decision.Reason, in.Decision.Message)
}

// cleanedUp stays as it was while nothing was tried.
func cleanedUp(in Benchmark) status.Verdict {
	before := meta.FindStatusCondition(in.Object.Status.Conditions, v1alpha1.ConditionCleanedUp)
	switch {
	case in.Cleanup != "":
		return status.No(v1alpha1.ReasonCleanupFailed, in.Cleanup)
	case !in.Tried && in.Active != nil && before != nil && before.Status != "True":
		return status.Verdict{Status: before.Status, Reason: before.Reason, Message: before.Message}
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "finished runs left nothing on the broker")
}

// regressed is what a run says of it; unknown when it says nothing new.
func regressed(run *v1alpha1.BenchmarkRun) (v status.Verdict, known bool) {
	if run == nil {
		return status.Unknown(v1alpha1.ReasonNoHistory, "no run has been compared yet"), false
	}
	switch run.Verdict {
	case v1alpha1.VerdictRegressed:
		return status.Yes(v1alpha1.ReasonOutsideGate, run.Message), true
	case v1alpha1.VerdictPassed:
		return status.No(v1alpha1.ReasonWithinGate, run.Message), true
	case v1alpha1.VerdictBaseline:
		return status.Unknown(v1alpha1.ReasonNoHistory, run.Message), true
	case v1alpha1.VerdictInconclusive:
		return status.Unknown(v1alpha1.ReasonNotComparable, run.Message), true
	}
	return status.Unknown(v1alpha1.ReasonNoHistory, "no run has been compared yet"), false
}
