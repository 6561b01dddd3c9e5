package clustersplit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// Relayed is what one reconcile of a split's relays saw.
type Relayed struct {
	relay.Decision
	// Failure is the first write that failed.
	Failure string
	// Rehearsing: a rehearsal is running, or has just ended.
	Rehearsing bool
	// Unswept: the scratch objects of a rehearsal, inlet grants or users without a link may remain, so a deletion waits.
	Unswept bool
	// Retiring: sourceRetention has passed for the source. Unplanned: the split is not planned until it is edited.
	Retiring, Unplanned bool
	// SourceCluster is the key of the WorkloadCluster behind the source's connection Secret; "" if none was seen.
	SourceCluster string
}

const (
	mostWarnings = 10
	mostExamples = 3
	mostRemains  = 20
	mostStranded = 5
)

// forRelays sets the classes, the summary of the relays, and their condition.
func forRelays(d *Relayed, out *v1alpha1.ClusterSplitStatus, set status.Setter) {
	if d.SourceCluster != "" { // WorkloadUsers still need it when the source is gone
		out.SourceCluster = d.SourceCluster
	}
	if d.Classes != nil {
		if !slices.EqualFunc(out.Classes, d.Classes, func(a, b v1alpha1.SplitClassStatus) bool { return a.Phase == b.Phase }) {
			out.Relays = nil // the backlog of a cutover would look stranded
		}
		out.Classes = slices.Clone(d.Classes)
		if d.Clusters != nil {
			out.Clusters = d.Clusters
		}
		for i := range out.Classes {
			out.Classes[i].WaitsFor = status.Cut(out.Classes[i].WaitsFor, longestFix)
		}
		if next := summaryOf(d, set.Now); relaysRenewed(out.Relays, next, set.Now) {
			out.Relays = next
		}
	}
	set.Set(v1alpha1.ConditionRelaysHealthy, relaysHealthy(d))
	if d.Classes != nil {
		set.Set(v1alpha1.ConditionCallersColocated, callersColocated(d.Callers))
	}
	if d.Unplanned {
		set.Drop(v1alpha1.ConditionPlanned)
		set.Drop(v1alpha1.ConditionExecutable)
	}
}

// deletionBlocker returns why a deleted split stays; no reason if it does not.
func deletionBlocker(in Split) (reason, message string) {
	switch {
	case !in.DeletionWaits:
		return "", ""
	case in.Object.Annotations[v1alpha1.AnnotationRemoveRelays] != "true":
		return v1alpha1.ReasonRelaysNeeded, execution.DeletionBlocker
	case in.Relayed == nil || len(in.Relayed.Stranded) == 0:
		// The next reconcile continues the removal.
		return "", ""
	}
	return v1alpha1.ReasonDeadLettersCross, "the relays are not removed, because dead letters would be lost: " +
		listed(in.Relayed.Stranded, mostStranded) + ". " + execution.RemovalRemedy
}

// firstOf joins the first few sentences, and counts the others.
func firstOf(all []string) string { return listed(all, mostExamples) }

func listed(all []string, most int) string {
	text := strings.Join(all[:min(len(all), most)], "; ")
	if more := len(all) - most; more > 0 {
		text += fmt.Sprintf("; and %d more", more)
	}
	return text
}

func remaining(remains []string, most int) string {
	return "the source still has " + listed(remains, most)
}

func callersColocated(c relay.Callers) status.Verdict {
	switch {
	case len(c.Separated) > 0:
		return status.No(v1alpha1.ReasonCallersSeparated, "RPC replies are lost: "+firstOf(c.Separated)+
			". Connect each caller to the cluster of its server, or set allowSeparating on the class")
	case len(c.Allowed) > 0:
		return status.No(v1alpha1.ReasonSeparationAllowed, "RPC replies are lost, as allowSeparating accepts: "+firstOf(c.Allowed))
	case len(c.Suspected) > 0:
		return status.Unknown(v1alpha1.ReasonRepliesDropped, firstOf(c.Suspected))
	case c.Unknown != "":
		return status.Unknown(v1alpha1.ReasonUnknown, c.Unknown)
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "no RPC caller is known to be on another cluster than its server")
}

func relaysHealthy(d *Relayed) status.Verdict {
	switch {
	case len(d.Problems) > 0:
		return status.No(v1alpha1.ReasonRelaysDegraded, firstOf(d.Problems))
	case d.Failure != "":
		return status.No(v1alpha1.ReasonRelaysDegraded, "a write failed and will be retried: "+d.Failure)
	case d.Pending != "":
		return status.No(v1alpha1.ReasonPreparing, "waiting for "+d.Pending)
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "all relays are bound, and their links run")
}

// progress sums up the classes. What this reconcile could not determine is taken from the status.
func (d *Relayed) progress(s *v1alpha1.ClusterSplit) execution.Progress {
	classes, queues := d.Classes, d.Queues
	if classes == nil {
		classes = s.Status.Classes
	}
	if queues == nil && s.Status.Plan != nil {
		queues = map[string]int{}
		for _, c := range s.Status.Plan.Classes {
			queues[c.Name] = int(c.Move)
		}
	}
	out := execution.ProgressOfClasses(s, classes, queues)
	if out.RehearsalFailure, out.Missing = d.RehearsalFailure, d.Missing; out.Unsettled {
		out.WaitsFor = cmp.Or(out.WaitsFor, d.Pending)
	}
	switch last := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved); {
	case !d.Retiring:
		out.Old = &metav1.Condition{Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonRetained,
			Message: "the source keeps its relays until all queues have left it and sourceRetention has passed"}
	case d.SourceHidden && last != nil && last.Status == metav1.ConditionTrue:
		out.Old = last.DeepCopy()
	case d.SourceHidden:
		out.Old = &metav1.Condition{Status: metav1.ConditionUnknown, Reason: v1alpha1.ReasonUnreachable,
			Message: "the source cannot be read, so what it still has is unknown. If it is gone, delete its WorkloadCluster or connection Secret"}
	case d.LeftOn[relay.Source] > 0:
		out.Old = &metav1.Condition{Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonRemoving,
			Message: fmt.Sprintf("%d relays stay on the source until all of them are empty and unused", d.LeftOn[relay.Source])}
	default:
		out.Old = &metav1.Condition{Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonAsExpected, Message: "the source has no relays left"}
		if len(d.Retirement.Closures) > 0 && d.Retirement.AllClosed {
			out.Old.Message += ", and its vhosts refuse clients"
		}
	}
	return out
}

func summaryOf(d *Relayed, now time.Time) *v1alpha1.SplitRelayStatus {
	out := &v1alpha1.SplitRelayStatus{ReadAt: metav1.NewTime(now.Truncate(time.Second)), SourceIdle: d.SourceIdle, Budgets: budgetsOf(d.Budgets)}
	out.Moves = d.Moves
	warnings := slices.Clone(d.Urgent)
	if len(d.Remains) > 0 {
		warnings = append(warnings, remaining(d.Remains, mostWarnings/2))
	}
	if d.Retiring && d.LeftOn[relay.Source]+len(d.Remains) > 0 {
		warnings = append(warnings, "sourceRetention has passed, so changes to the source's users, permissions, limits and policies "+
			"no longer reach the targets: make them on every target")
	}
	warnings = append(warnings, d.Warnings...)
	for _, warning := range warnings[:min(len(warnings), mostWarnings)] {
		out.Warnings = append(out.Warnings, status.Cut(warning, status.ExampleMost))
	}
	directions := map[[2]string][]relay.LinkState{}
	for _, l := range d.Links {
		directions[[2]string{l.From, l.To}] = append(directions[[2]string{l.From, l.To}], l)
	}
	for _, links := range directions {
		one := directionOf(links)
		out.Directions, out.Links, out.Running = append(out.Directions, one), out.Links+one.Links, out.Running+one.Running
	}
	slices.SortFunc(out.Directions, func(a, b v1alpha1.RelayDirection) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	return out
}

func budgetsOf(all []split.Budget) (out []v1alpha1.RelayBudget) {
	for _, b := range all {
		one := v1alpha1.RelayBudget{Cluster: b.Cluster, Bytes: b.Bytes, Messages: b.Messages, UsedBytes: b.Used}
		if b.Seconds != nil {
			one.Lasts = &metav1.Duration{Duration: time.Duration(*b.Seconds) * time.Second}
		}
		out = append(out, one)
	}
	return out
}

func directionOf(links []relay.LinkState) v1alpha1.RelayDirection {
	out := v1alpha1.RelayDirection{From: links[0].From, To: links[0].To, Links: int32(len(links))}
	backlog, rate, counted, measured := int64(0), 0.0, 0, 0
	for _, l := range links {
		if l.Running != nil && *l.Running {
			out.Running++
		}
		if l.Backlog != nil {
			backlog, counted = backlog+*l.Backlog, counted+1
		}
		if l.Rate != nil {
			rate, measured = rate+*l.Rate, measured+1
		}
		if l.Unused >= relay.IdleAfter {
			if out.Idle++; out.Idle <= mostExamples {
				out.IdleQueues = append(out.IdleQueues, l.Queue)
			}
		}
	}
	if counted == len(links) {
		out.Backlog = &backlog
	}
	if measured == len(links) {
		out.Rate = new(int64(rate + 0.5))
	}
	return out
}

// relaysRenewed reports whether a summary replaces the last one. Changed backlogs and rates alone do so only after figuresAge,
// and the use of a budget with each tenth.
func relaysRenewed(last, next *v1alpha1.SplitRelayStatus, now time.Time) bool {
	if last == nil {
		return true
	}
	aged := now.Sub(last.ReadAt.Time) >= figuresAge
	essence := func(summary *v1alpha1.SplitRelayStatus) *v1alpha1.SplitRelayStatus {
		summary = summary.DeepCopy()
		summary.ReadAt = metav1.Time{}
		for i := 0; !aged && i < len(summary.Directions); i++ {
			d := &summary.Directions[i]
			d.Backlog, d.Rate, d.Idle, d.IdleQueues = nil, nil, 0, nil
		}
		for i := 0; !aged && i < len(summary.Budgets); i++ {
			b := &summary.Budgets[i]
			if b.Lasts = nil; b.UsedBytes != nil && b.Bytes != nil {
				*b.UsedBytes = *b.UsedBytes * 10 / max(1, *b.Bytes)
			}
		}
		return summary
	}
	return !equality.Semantic.DeepEqual(essence(last), essence(next))
}
