package relaytest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Case is a row of a table test. Its outcome is a text with a line for each action since the world was set up, such as
// "Bind events>a.q on b", and for each thing that the last decision reports, such as "problem: cannot read a".
type Case struct {
	Name string
	// Want has to be in the outcome, and Not must not be. Either may be empty.
	Want, Not string
	// Do is followed by one more reconcile.
	Do func(*World)
}

// Run runs each case in a new world whose classes have Services, after the steps that they all share.
func Run(t *testing.T, cases []Case, shared ...func(*World)) {
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			w := New(t, true)
			for _, step := range shared {
				step(w)
			}
			w.Forget()

			c.Do(w)
			w.Step()

			outcome := w.outcome()
			if !strings.Contains(outcome, c.Want) {
				t.Errorf("%q is not in the outcome:\n%s", c.Want, outcome)
			}
			if c.Not != "" && strings.Contains(outcome, c.Not) {
				t.Errorf("%q is in the outcome:\n%s", c.Not, outcome)
			}
		})
	}
}

// Forget leaves the actions so far out of the outcome.
func (w *World) Forget() { w.written = nil }

func (w *World) outcome() string {
	lines := slices.Clone(w.written)
	add := func(kind string, texts ...string) {
		for _, text := range texts {
			if text != "" {
				lines = append(lines, kind+": "+text)
			}
		}
	}

	d := w.Last
	add("problem", d.Problems...)
	add("warning", d.Warnings...)
	add("urgent", d.Urgent...)
	add("remains", d.Remains...)
	add("pending", d.Pending)
	add("missing", d.Missing)
	add("separated", d.Callers.Separated...)
	add("suspected", d.Callers.Suspected...)
	add("unknown", d.Callers.Unknown)
	add("closed", w.Closed...)
	add("links", w.Links())
	for _, c := range d.Classes {
		add("class "+c.Name, fmt.Sprintf("%s/%s %s", c.Home, c.Phase, c.WaitsFor))
	}
	for _, c := range d.Clusters {
		add("cluster "+c.Name, c.WaitsFor)
	}
	return strings.Join(lines, "\n")
}

func describe(a broker.Action) string {
	if a.Policy.Name != "" {
		return fmt.Sprint(a.Verb, " ", a.Policy.Pattern, " ", a.Policy.Definition)
	}
	return fmt.Sprint(a.Verb, " ", cmp.Or(a.Queue.Name, a.Exchange.Name, a.Binding.Source+">"+a.Binding.Destination))
}
