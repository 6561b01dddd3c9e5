package convert

import (
	"fmt"
	"slices"
)

// Outcome is what became of a field.
type Outcome int

// The outcomes, in the order of the report.
const (
	// Blocker: the manifests do not work until it is resolved.
	Blocker Outcome = iota
	// Action: the user has to do something, such as create a Secret.
	Action
	// Changed: the new cluster behaves differently.
	Changed
	// NotCarried: the manifests have nothing for the field.
	NotCarried
	// Redundant: the field has no effect, or repeats what Warren does.
	Redundant
	// Carried: Text names the field of the manifests that has it.
	Carried
)

// Note reports on one field of the input, or on the cluster as a whole.
type Note struct {
	Outcome Outcome
	// Source is the object or file, and Path the field in it or a topic. The Path of a whole object is empty.
	Source, Path string
	Text         string
	// Command is the shell command of an Action, if it has one.
	Command string
}

// ledger collects the notes. A node that is noted needs no further note.
type ledger struct {
	notes   []Note
	carried []carriedField
}

// carriedField is a field of the input, and the field of the manifests that has it.
type carriedField struct {
	from *node
	to   string
}

// note accounts for a field and everything below it. An absent field needs no note, nor does a default that keeps its effect.
func (l *ledger) note(outcome Outcome, n *node, format string, args ...any) {
	if n != nil && (!n.implied || outcome < Redundant) {
		n.noted = true
		if outcome == NotCarried && essentialTopic(n) != "" {
			outcome = Blocker
			format += ". It concerns " + essentialTopic(n) + ": if the new cluster does not need it, remove it from the input"
		}
		l.notes = append(l.notes, Note{Outcome: outcome, Source: n.source, Path: n.path, Text: fmt.Sprintf(format, args...)})
		if outcome == Carried {
			l.carried = append(l.carried, carriedField{n, l.notes[len(l.notes)-1].Text})
		}
	}
}

// carry accounts for scalars that decided a field of the manifests. Anything else is left for leftovers.
func (l *ledger) carry(to string, nodes ...*node) {
	for _, n := range nodes {
		if n.text() != "" {
			l.note(Carried, n, "%s", to)
		}
	}
}

// carryKeys accounts for a scalar, or for the scalars below a field that have one of the keys.
func (l *ledger) carryKeys(to string, n *node, keys ...string) {
	for each := range n.all() {
		if len(each.children()) == 0 && (each == n || slices.Contains(keys, each.key)) {
			l.note(Carried, each, "%s", to)
		}
	}
}

// leftovers accounts for everything that has no note yet, with one note for each largest part that has one reason.
func (l *ledger) leftovers(n *node) {
	if n.noted || (!n.has(func(each *node) bool { return each.noted }) && l.noteWhole(n)) {
		return
	}
	for _, child := range n.children() {
		l.leftovers(child)
	}
}

// noteWhole accounts for a field of which nothing was read, unless its parts need notes of their own.
func (l *ledger) noteWhole(n *node) bool {
	if !n.has(hasContent) {
		l.note(Redundant, n, "empty")
		return true
	}
	if outcome, why := reasonFor(n); why != "" {
		l.note(outcome, n, "%s", why)
		return true
	}
	explained := func(each *node) bool {
		_, why := reasonFor(each)
		return why != ""
	}
	if len(n.children()) > 0 && (n.path == "" || n.path == "spec" || n.has(explained)) {
		return false
	}
	l.note(NotCarried, n, "Warren has no equivalent of this field")
	return true
}

// hasContent includes an empty securityContext, by which the operator is told to leave user and group to the platform.
func hasContent(n *node) bool { return n.text() != "" || n.key == "securityContext" }
