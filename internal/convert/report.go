package convert

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/internal/base/printable"
)

// Manifests returns the objects as a YAML stream.
func (r Result) Manifests() ([]byte, error) {
	var documents [][]byte
	for _, object := range r.Objects {
		text, err := manifestOf(object)
		if err == nil {
			text, err = yaml.JSONToYAML(text)
		}
		if err != nil {
			return nil, err
		}
		documents = append(documents, text)
	}
	return bytes.Join(documents, []byte("---\n")), nil
}

var headings = map[Outcome]string{
	Blocker:    "Blockers: do not apply the manifests yet",
	Action:     "To do",
	Changed:    "Behaves differently",
	NotCarried: "Not carried over",
	Redundant:  "Not needed",
	Carried:    "Carried over",
}

// Report lists the notes by outcome. Fields that were carried over are listed only with verbose.
func (r Result) Report(verbose bool) string {
	var b strings.Builder
	several := slices.ContainsFunc(r.Notes, func(n Note) bool { return n.Source != r.Notes[0].Source })
	for outcome := Blocker; outcome < Carried || (verbose && outcome == Carried); outcome++ {
		groups := r.groups(outcome, several)
		if len(groups) > 0 {
			fmt.Fprintf(&b, "%s\n", headings[outcome])
		}
		for _, g := range groups {
			for _, field := range g.fields {
				fmt.Fprintf(&b, "  %s\n", printable.Line(field))
			}
			wrap(&b, printable.Line(g.text))
			for line := range strings.Lines(g.command) {
				fmt.Fprintf(&b, "        %s\n", strings.TrimSuffix(line, "\n"))
			}
		}
		if len(groups) > 0 {
			b.WriteString("\n")
		}
	}
	return b.String()
}

// group is the fields that share one explanation.
type group struct {
	fields        []string
	text, command string
}

func (r Result) groups(outcome Outcome, withSource bool) (out []group) {
	index, seen := map[[2]string]int{}, map[Note]bool{}
	qualified := map[[2]string]bool{} // fields with another note than Carried
	for _, n := range r.Notes {
		qualified[[2]string{n.Source, n.Path}] = qualified[[2]string{n.Source, n.Path}] || n.Outcome != Carried
	}
	for _, n := range r.Notes {
		if n.Outcome != outcome || seen[n] || (outcome == Carried && qualified[[2]string{n.Source, n.Path}]) {
			continue
		}
		seen[n] = true
		key := [2]string{n.Text, n.Command}
		if _, found := index[key]; !found {
			index[key], out = len(out), append(out, group{text: n.Text, command: n.Command})
		}
		field := n.Path
		if withSource || field == "" {
			field = strings.TrimSuffix(n.Source+": "+n.Path, ": ")
		}
		out[index[key]].fields = append(out[index[key]].fields, field)
	}
	return out
}

func wrap(b *strings.Builder, text string) {
	const indent, width = "     ", 110
	line := indent
	for word := range strings.FieldsSeq(text) {
		if line != indent && len(line)+len(word) >= width {
			b.WriteString(line + "\n")
			line = indent
		}
		line += " " + word
	}
	b.WriteString(line + "\n")
}
