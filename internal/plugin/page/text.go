package page

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// shown is how many policies and migrations the page lists at most.
const shown = 10

// Program is how people call the plugin.
const Program = "kubectl warren"

// Call is a command of the plugin about an object, to be copied.
func Call(command, namespace, name string) string {
	return shell.Command(append(strings.Fields(Program+" "+command), "-n", namespace, name)...)
}

// Text writes the page for a terminal.
func Text(into io.Writer, p Page, now time.Time) error {
	out := &bytes.Buffer{}
	clusterAnswer(out, p.Cluster)
	head(out, p, now)
	adoption(out, p.Cluster.Status.Adoption)
	nodes(out, p.Cluster)
	unreplicated(out, p.Cluster.Status.NodeVolumes)
	tuning(out, p.Cluster.Status.Tuning)
	conditions(out, p.Cluster.Status.Conditions, now)
	findings(out, p.Cluster, now)
	changes(out, p.Cluster.Status.Changes, now)
	policies(out, p)
	users(out, p)
	migrations(out, p.Migrations)
	for _, note := range p.Notes {
		fmt.Fprintf(out, "\nNot checked: %s\n", note)
	}
	return trimmed(into, out.String())
}

func trimmed(into io.Writer, text string) error {
	for line := range strings.Lines(text) { // tables fill up their last column too
		if _, err := fmt.Fprintln(into, strings.TrimRight(line, " \n")); err != nil {
			return err
		}
	}
	return nil
}

// table writes rows in columns. An empty cell is a dash, but for those of the last column.
func table(out io.Writer, rows ...[]string) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		for i := range row[:len(row)-1] {
			if row[i] == "" {
				row[i] = "-"
			}
		}
		for i := range row {
			row[i] = printable.Line(row[i])
		}
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	_ = w.Flush() // the buffer takes everything
}

func head(out io.Writer, p Page, now time.Time) {
	c := p.Cluster
	s, ready := c.Status, condition(c.Status.Conditions, v1alpha1.ConditionReady)
	rows := [][]string{
		{"Cluster", fmt.Sprintf("%s/%s, class %s, %s old", c.Namespace, c.Name, c.Spec.WorkloadClass, duration.HumanDuration(now.Sub(c.CreationTimestamp.Time)))},
		{"Ready", fmt.Sprintf("%s, %s: %s", yesNo(ready.Status), ready.Reason, ready.Message)},
	}
	add := func(name, format string, values ...any) {
		rows = append(rows, []string{name, fmt.Sprintf(format, values...)})
	}
	if s.Version != "" {
		add("RabbitMQ", "%s", strings.TrimSuffix(s.Version+", "+s.Image, ", "))
	}
	if s.ReadyNodes != "" {
		add("Nodes", "%s ready", s.ReadyNodes)
	}
	if s.Memory != "" {
		add("Memory", "%s of the limit, on the node that uses most", s.Memory)
	}
	if t := s.TLS; t != nil {
		add("Certificate", "%s", ends(t.NotAfter.Time, now))
	}
	if g := s.Scaling; g != nil {
		add("Scaling", "%s", scaling(g))
	}
	if s.PendingUpdate != "" {
		add("Update", "a rolling restart is waiting for approval: %s", Call("approve", c.Namespace, c.Name))
	}
	if c.Spec.Paused {
		add("Paused", "reconciliation is paused; to resume: %s", Call("resume", c.Namespace, c.Name))
	}
	if !c.DeletionTimestamp.IsZero() {
		add("Deleted", "%s ago, still terminating", duration.HumanDuration(now.Sub(c.DeletionTimestamp.Time)))
	}
	table(out, rows...)
}

func ends(at, now time.Time) string {
	day := at.UTC().Format(time.DateOnly)
	if at.Before(now) {
		return fmt.Sprintf("expired on %s, %s ago: clients that verify it cannot connect", day, duration.HumanDuration(now.Sub(at)))
	}
	return fmt.Sprintf("expires on %s, in %s", day, duration.HumanDuration(at.Sub(now)))
}

func scaling(s *v1alpha1.ScalingStatus) string {
	text := fmt.Sprintf("from %d to %d nodes, %s", s.From, s.To, s.Verdict)
	if s.From == s.To {
		text = "adding missing queue members"
	}
	if s.Message != "" {
		text += ": " + s.Message
	}
	if s.QueuesLeft != nil {
		text += fmt.Sprintf(" (%d queues left)", *s.QueuesLeft)
	}
	if len(s.Lost) > 0 {
		text += "; would be lost: " + strings.Join(s.Lost, ", ")
	}
	return text
}

func nodes(out io.Writer, c v1alpha1.WorkloadCluster) {
	if len(c.Status.Nodes) == 0 {
		return
	}
	volumes := map[string]string{}
	if c.Status.Storage != nil {
		for _, v := range c.Status.Storage.Volumes {
			volumes[v.Name] = volume(v)
		}
	}
	rows := [][]string{{"NODE", "KUBERNETES NODE", "READY", "RUNNING", "SCHEDULERS", "VOLUME", "ALARMS"}}
	for _, n := range c.Status.Nodes {
		row := []string{n.Name, n.HostNode, yes(n.Ready), "", "", volumes[desired.ClaimOfPod(&c, n.Name)], strings.Join(n.Alarms, ", ")}
		if n.Running != nil {
			row[3] = yes(*n.Running)
		}
		if n.Schedulers != nil && n.SchedulersOnline != nil {
			row[4] = fmt.Sprintf("%d of %d", *n.SchedulersOnline, *n.Schedulers)
		}
		if n.Apart != "" {
			row[6] = strings.TrimPrefix(row[6]+"; "+n.Apart, "; ")
		}
		rows = append(rows, row)
	}
	fmt.Fprintln(out)
	table(out, rows...)
}

func volume(v v1alpha1.VolumeStatus) string {
	switch {
	case v.Capacity == nil:
		return "none yet"
	case v.Capacity.Cmp(v.Requested) < 0:
		return strings.TrimSuffix(fmt.Sprintf("%s, expanding to %s: %s", v.Capacity, &v.Requested, v.Resize), ": ")
	}
	return v.Capacity.String()
}

// tuning lists what the nodes do not have as it was chosen.
func tuning(out io.Writer, values []v1alpha1.TunedValue) {
	rows := [][]string{{"NOT APPLIED", "DESIRED", "OBSERVED", "REASON"}}
	for _, v := range values {
		if v.InForce == metav1.ConditionFalse {
			rows = append(rows, []string{v.Name, v.Value, v.Observed, v.Reason})
		}
	}
	if len(rows) > 1 {
		fmt.Fprintln(out)
		table(out, rows...)
	}
}

func conditions(out io.Writer, all []metav1.Condition, now time.Time) {
	rows := [][]string{{"CONDITION", "STATUS", "FOR", "REASON", "MESSAGE"}}
	for _, c := range all {
		if c.Type != v1alpha1.ConditionReady && c.Type != v1alpha1.ConditionReconciling && c.Type != v1alpha1.ConditionStalled { // Ready heads the page
			rows = append(rows, []string{c.Type, string(c.Status), duration.HumanDuration(now.Sub(c.LastTransitionTime.Time)), c.Reason, c.Message})
		}
	}
	if len(rows) > 1 {
		fmt.Fprintln(out)
		table(out, rows...)
	}
}

func policies(out io.Writer, p Page) {
	rows := [][]string{{"POLICY", "MODE", "APPLIED", "ROLLOUT", "REASON", "MESSAGE"}}
	good := 0
	for i, one := range p.Policies {
		share := shareOf(one, p.Cluster)
		good += fine(share)
		if i >= shown {
			continue
		}
		row := []string{one.Name, string(one.Spec.Replication.Mode), "", "", share.Reason, share.Message}
		if one.Namespace != p.Cluster.Namespace {
			row[0] = one.Namespace + "/" + one.Name
		}
		if q := share.Queues; q != nil {
			row[2] = fmt.Sprintf("%d/?", q.InForce)
			if q.Matched != nil {
				row[2] = fmt.Sprintf("%d/%d", q.InForce, *q.Matched)
			}
		}
		if r := share.Rollout; r != nil {
			row[3] = fmt.Sprintf("%s %d/%d", r.Phase, r.Done, r.Total)
			if !strings.Contains(share.Message, r.WaitsFor) { // it is a sentence, and usually the message
				row[3] += ": " + r.WaitsFor
			}
		}
		rows = append(rows, row)
	}
	if len(rows) == 1 {
		return
	}
	fmt.Fprintln(out)
	table(out, rows...)
	if more := len(p.Policies) - shown; more > 0 {
		fmt.Fprintf(out, "and %d more; %d of %d are applied\n", more, good, len(p.Policies))
	}
}

func migrations(out io.Writer, all []v1alpha1.QueueMigration) {
	rows := [][]string{{"MIGRATION", "FROM", "TO", "QUEUES", "BLOCKED", "MESSAGES", "REASON", "WAITS FOR"}}
	for _, m := range all[:min(len(all), shown)] {
		row := []string{m.Name, m.Status.Source, m.Status.Target, m.Status.Moved, fmt.Sprint(m.Status.BlockedCount), "", condition(m.Status.Conditions, v1alpha1.ConditionReady).Reason, m.Status.WaitsFor}
		if m.Status.Messages != nil {
			row[5] = m.Status.Messages.Summary
		}
		rows = append(rows, row)
	}
	if len(rows) == 1 {
		return
	}
	fmt.Fprintln(out)
	table(out, rows...)
	if more := len(all) - shown; more > 0 {
		fmt.Fprintf(out, "and %d more\n", more)
	}
}

func yes(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

func yesNo(s metav1.ConditionStatus) string {
	switch s {
	case metav1.ConditionTrue:
		return "yes"
	case metav1.ConditionFalse:
		return "no"
	}
	return "unknown"
}
