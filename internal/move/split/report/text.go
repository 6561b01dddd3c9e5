// Package report shows a plan to people: as text for a terminal, and as one page of HTML.
package report

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/move/split"
)

// unknown is written where nobody said.
const unknown = "?"

// textWidth of lines that people read.
const textWidth = 110

// Text writes a plan for a terminal: what it comes to, what is in the way, and the classes and targets.
func Text(into io.Writer, p *split.Plan) error {
	out := &bytes.Buffer{}
	if err := text(out, p); err != nil {
		return err
	}
	for line := range strings.Lines(out.String()) { // tables fill up their last column too
		if _, err := fmt.Fprintln(into, strings.TrimRight(line, " \n")); err != nil {
			return err
		}
	}
	return nil
}

func text(out io.Writer, p *split.Plan) error {
	fmt.Fprintf(out, "%s\n%s\n", printable.Line(Headline(p)), Changes(p))
	if err := load(out, p); err != nil {
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "CLASS\tTARGET\tQUEUES\tMOVE\tSTAY\tBLOCKED\tTO QUORUM\tMESSAGES\tSIZE\tEST. TIME")
	if p.Live {
		fmt.Fprint(w, "\tCONSUMERS\tRATE")
	}
	fmt.Fprintln(w)
	for i, c := range append(p.Classes, p.Totals) {
		r := rowOf(c)
		r.Target = printable.Line(r.Target)
		if c.Class == "" && c.Queues == p.Totals.Queues {
			r.Class = "all"
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\t%d\t%s\t%s\t%s", r.Class, r.Target, c.Queues, c.Move, c.Stay, c.Blocked, c.Retyped, r.Messages, r.Size, r.Time)
		if p.Live {
			fmt.Fprintf(w, "\t%s\t%s", consumers(p, func(q *split.Queue) bool { return i == len(p.Classes) || q.Class == c.Class }), r.Rate)
		}
		fmt.Fprintln(w)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if err := applications(out, p); err != nil {
		return err
	}
	findings(out, "Blockers:", p, split.Blocks)
	findings(out, "Notes:", p, split.Notes)
	fmt.Fprintln(out)
	fmt.Fprintln(w, "TARGET\tVERSION\tQUEUES\tEXCHANGES\tBINDINGS\tPOLICIES\tRATE\tDISK\tMEMORY\t")
	for _, t := range p.Targets {
		made, _ := made(t.Policies)
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\t%s\t%s\t%s\t%s\n", printable.Line(t.Name), t.Version, t.Queues+len(t.Shared)+t.Relays, len(t.Exchanges), len(t.Bindings), made,
			verdict(t.Capacity, 0), verdict(t.Capacity, 1), verdict(t.Capacity, 2), t.Assumed)
	}
	for i, b := range budgetsOf(p) {
		if i == 0 {
			fmt.Fprintln(w, "\nRELAYS ON\tBUDGET\tMESSAGES\tLASTS")
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", printable.Line(b.Cluster), b.Size, b.Messages, b.Lasts)
	}
	return w.Flush()
}

// consumers of the selected queues that move or are blocked. The sum is unknown unless the broker reported it for each of them.
func consumers(p *split.Plan, selected func(*split.Queue) bool) string {
	var sum int64
	for i := range p.Queues {
		switch q := &p.Queues[i]; {
		case q.Fate == split.Stays || !selected(q):
		case q.Consumers == nil:
			return unknown
		default:
			sum += *q.Consumers
		}
	}
	return strconv.FormatInt(sum, 10)
}

// Headline is a plan in one sentence.
func Headline(p *split.Plan) string {
	n := 0
	for _, f := range p.Findings {
		if f.Weight == split.Blocks {
			n++
		}
	}
	state := "no blockers"
	switch {
	case n == 1:
		state = "1 blocker"
	case n > 1:
		state = fmt.Sprintf("%d blockers", n)
	}
	engine := "QueueMigrations"
	if p.Relays != nil {
		engine = "relays"
	}
	return fmt.Sprintf("Plan %s for %s: %d of %d queues move with %s, %s.", p.Hash, cmp.Or(p.Source, "a split without a source"),
		p.Totals.Move, p.Totals.Queues, engine, state)
}

func findings(out io.Writer, title string, p *split.Plan, weight split.Weight) {
	first := true
	for _, f := range p.Findings {
		if f.Weight != weight {
			continue
		}
		if first {
			fmt.Fprintf(out, "\n%s\n", title)
			first = false
		}
		fmt.Fprintf(out, "  %s: %s\n", f.Code, printable.Line(examples(f)))
		for _, line := range wrap(f.Message, textWidth-4) {
			fmt.Fprintf(out, "    %s\n", line)
		}
	}
}

// Obstacles returns a line for each blocker, and for the queues that could not be read.
func Obstacles(p *split.Plan) (lines []string) {
	for _, f := range p.Findings {
		if f.Weight == split.Blocks || f.Code == split.QueueUnavailable {
			lines = append(lines, fmt.Sprintf("  %s: %s", f.Code, examples(f)))
		}
	}
	return lines
}

// examples of a finding, as "12 queues: a, b, c, …".
func examples(f split.Finding) string {
	text := split.Counted(f.Count, f.About) + ": " + strings.Join(f.Examples, ", ")
	if f.Count > len(f.Examples) {
		text += ", …"
	}
	return text
}

// wrap breaks a text between words.
func wrap(text string, width int) []string {
	var lines []string
	line := ""
	for _, word := range strings.Fields(text) {
		if line != "" && len(line)+1+len(word) > width {
			lines = append(lines, line)
			line = ""
		}
		if line != "" {
			line += " "
		}
		line += word
	}
	return append(lines, line)
}

// row is a class in words.
type row struct {
	split.Totals
	Class, Target, Messages, Size, Time, Rate, Consumed, Published string
}

func rowOf(t split.Totals) row {
	r := row{Totals: t, Class: t.Class, Target: t.Target, Messages: unknown, Size: unknown, Time: unknown, Rate: unknown, Consumed: unknown, Published: unknown}
	if t.Class == "" {
		r.Class = "(none)"
	}
	if t.Target == "" {
		r.Target = "-"
	}
	if t.Move+t.Blocked == 0 {
		r.Messages, r.Size, r.Time = "-", "-", "-"
	}
	if t.Messages != nil {
		r.Messages = numbers.Scaled(float64(*t.Messages))
	}
	if t.Bytes != nil {
		r.Size = size(float64(*t.Bytes))
	}
	if t.Seconds != nil {
		r.Time = duration(*t.Seconds)
	}
	if t.Rate != nil {
		r.Rate = numbers.Scaled(*t.Rate) + "/s"
	}
	if t.Consumed != nil {
		r.Consumed, r.Published = strconv.Itoa(*t.Consumed), strconv.Itoa(*t.Published)
	}
	return r
}

func duration(seconds float64) string {
	d := time.Duration(seconds * float64(time.Second))
	switch {
	case d < time.Second:
		return "< 1s"
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%dm", int(d.Minutes()))
	}
	return fmt.Sprintf("%dh%dm", int(d.Hours()), int(d.Minutes())%60)
}

func size(v float64) string {
	for _, unit := range []struct {
		size float64
		name string
	}{{1 << 40, "Ti"}, {1 << 30, "Gi"}, {1 << 20, "Mi"}, {1 << 10, "Ki"}} {
		if v >= unit.size {
			return numbers.Three(v/unit.size) + unit.name
		}
	}
	if v == 0 {
		return "0"
	}
	return fmt.Sprintf("%.0fB", math.Ceil(v))
}

// verdict of a check in words, with both figures.
func verdict(checks []split.Check, i int) string {
	if i >= len(checks) {
		return unknown
	}
	c := checks[i]
	write := size
	if c.Of == "Rate" {
		write = func(v float64) string { return numbers.Scaled(v) + "/s" }
	}
	figure := func(v *float64) string {
		if v == nil {
			return unknown
		}
		return write(*v)
	}
	if c.Verdict == split.Unknown && c.Needs == nil && c.Has == nil {
		return unknown
	}
	text := figure(c.Needs) + " of " + figure(c.Has)
	if c.Verdict == split.TooLittle {
		text += " (insufficient)"
	}
	return text
}

// made counts the policies of which something is left, and the others.
func made(all []split.Policy) (made, dropped int) {
	for _, p := range all {
		if len(p.Definition) > 0 {
			made++
		} else {
			dropped++
		}
	}
	return made, dropped
}
