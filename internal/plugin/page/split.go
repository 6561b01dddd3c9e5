package page

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/base/shell"
)

// Split writes the status of a ClusterSplit and of its WorkloadClusters for a terminal.
func Split(into io.Writer, s *v1alpha1.ClusterSplit, now time.Time, clusters ...v1alpha1.WorkloadCluster) error {
	out, ready := &bytes.Buffer{}, condition(s.Status.Conditions, v1alpha1.ConditionReady)
	rows := [][]string{
		{"Split", fmt.Sprintf("%s/%s, %s old", s.Namespace, s.Name, duration.HumanDuration(now.Sub(s.CreationTimestamp.Time)))},
		{"Ready", fmt.Sprintf("%s, %s: %s", yesNo(ready.Status), ready.Reason, ready.Message)},
	}
	if p := s.Status.Plan; p != nil {
		approval := "not approved"
		if p.Hash == s.Spec.ApprovedPlan {
			approval = "approved"
		}
		rows = append(rows, []string{"Plan", fmt.Sprintf("%s, %s: of %d queues, %d move, %d stay and %d are blocked",
			p.Hash, approval, p.Queues, p.Move, p.Stay, p.Blocked)})
	}
	if r := s.Status.Relays; r != nil {
		rows = append(rows, []string{"Links", fmt.Sprintf("%d/%d running", r.Running, r.Links)})
		if r.SourceIdle && s.Spec.Source != (v1alpha1.SplitSource{}) {
			rows = append(rows, []string{"Source", "no application uses it"})
		}
	}
	splitAnswer(out, s, clusters)
	table(out, rows...)
	splitClasses(out, s, now)
	splitBudgets(out, s)
	splitTraffic(out, s.Status.Traffic)
	conditions(out, slices.DeleteFunc(slices.Clone(s.Status.Conditions), func(c metav1.Condition) bool {
		return c.Status == metav1.ConditionTrue || c.Message == ready.Message
	}), now)
	splitNotices(out, s)
	return trimmed(into, out.String())
}

func section(out io.Writer, rows [][]string) {
	if len(rows) > 1 {
		fmt.Fprintln(out)
		table(out, rows...)
	}
}

func splitClasses(out io.Writer, s *v1alpha1.ClusterSplit, now time.Time) {
	rows := [][]string{{"CLASS", "TARGET", "QUEUES", "HOME", "PHASE", "FOR", "WAITS FOR"}}
	for _, c := range cmp.Or(s.Status.Plan, &v1alpha1.SplitPlan{}).Classes {
		row := []string{cmp.Or(c.Name, "(none)"), c.Target, fmt.Sprint(c.Queues), "", "", "", ""}
		if at := slices.IndexFunc(s.Status.Classes, func(is v1alpha1.SplitClassStatus) bool { return is.Name == c.Name }); at >= 0 {
			is := s.Status.Classes[at]
			copy(row[3:], []string{string(is.Home), string(is.Phase), duration.HumanDuration(now.Sub(is.Since.Time)), is.WaitsFor})
			if is.Home == v1alpha1.HomePrevious {
				row[3] = is.Previous
			}
		}
		rows = append(rows, row)
	}
	section(out, rows)
}

func splitBudgets(out io.Writer, s *v1alpha1.ClusterSplit) {
	size := func(n *int64) string {
		if n == nil {
			return "?"
		}
		return resource.NewQuantity(*n>>20<<20, resource.BinarySI).String()
	}
	rows := [][]string{{"RELAYS ON", "BUDGET", "USED", "LASTS"}}
	for _, b := range cmp.Or(s.Status.Relays, &v1alpha1.SplitRelayStatus{}).Budgets {
		lasts := ""
		if b.Lasts != nil {
			lasts = duration.HumanDuration(b.Lasts.Duration)
		}
		rows = append(rows, []string{b.Cluster, size(b.Bytes), size(b.UsedBytes), lasts})
	}
	section(out, rows)
}

// blockers are those of a plan that is still being made.
func blockers(s *v1alpha1.ClusterSplit) []v1alpha1.SplitFinding {
	if s.Status.Plan == nil || !meta.IsStatusConditionFalse(s.Status.Conditions, v1alpha1.ConditionExecutable) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Status.Plan.Findings), func(f v1alpha1.SplitFinding) bool { return !f.InTheWay })
}

func splitNotices(out io.Writer, s *v1alpha1.ClusterSplit) {
	for _, f := range blockers(s) {
		fmt.Fprintf(out, "\nBlocker %s (%d): %s\n  %s\n", printable.Line(f.Reason), f.Count, printable.Line(strings.Join(f.Examples, ", ")),
			printable.Line(f.Message))
	}
	var lines []string
	for _, warning := range cmp.Or(s.Status.Relays, &v1alpha1.SplitRelayStatus{}).Warnings {
		lines = append(lines, "Warning: "+warning)
	}
	for _, c := range s.Status.Clusters {
		if c.Deletable {
			lines = append(lines, "WorkloadCluster "+c.Name+" can be deleted.")
		} else if c.WaitsFor != "" {
			lines = append(lines, "The deletion of WorkloadCluster "+c.Name+" has to wait for "+c.WaitsFor+".")
		}
	}
	for _, line := range lines {
		fmt.Fprintf(out, "\n%s\n", printable.Line(line))
	}
}

// nextStep is what a user does next, with its command.
func nextStep(s *v1alpha1.ClusterSplit) string {
	call := func(command string) string { return Call(command, s.Namespace, "csplit/"+s.Name) }
	edit := shell.Command("kubectl", "edit", "csplit", "-n", s.Namespace, s.Name)
	is := func(name string) bool { return meta.IsStatusConditionTrue(s.Status.Conditions, name) }
	ready, plan := condition(s.Status.Conditions, v1alpha1.ConditionReady), s.Status.Plan
	switch {
	case s.Status.ObservedGeneration != s.Generation:
		return "wait for the operator to read the latest spec: " + call("status --watch")
	case plan == nil || blockers(s) != nil:
		return "fix what is named below: " + edit
	case plan.Hash != s.Spec.ApprovedPlan:
		return fmt.Sprintf("review the plan (%s), and approve it: %s %s", call("plan"), call("approve"), shell.Command(plan.Hash))
	case s.Spec.Paused:
		return call("resume")
	case ready.Reason == v1alpha1.ReasonClientsMissing:
		return "restart or fix the clients that are named below, or use a command below"
	case ready.Reason == v1alpha1.ReasonRolledBack:
		return "unset rollBack to move the class again: " + edit
	case !is(v1alpha1.ConditionReady):
		return call("status --watch")
	}
	return lastStep(s, is(v1alpha1.ConditionOldQueuesRemoved))
}

// lastStep follows when all queues have moved.
func lastStep(s *v1alpha1.ClusterSplit, sourceEmpty bool) string {
	switch {
	case s.Status.Traffic != nil && len(s.Status.Traffic.Unconsumed) > 0:
		return "start the consumers of the queues that are named below"
	case s.Spec.Source == v1alpha1.SplitSource{}:
		return "nothing; keep this ClusterSplit"
	case s.Spec.SourceRetention == nil:
		return "to have the source's queues deleted after a week, which is irreversible, run: " +
			shell.Command("kubectl", "patch", "csplit", "-n", s.Namespace, s.Name, "--type", "merge", "-p", `{"spec": {"sourceRetention": "168h"}}`)
	case !sourceEmpty:
		return "wait for OldQueuesRemoved before you delete the source"
	case len(s.Status.Classes) > 0:
		return "the source can be deleted, if it still exists; keep this ClusterSplit, which maintains the relays"
	}
	return "the source can be deleted, if it still exists"
}
