// Package report renders the findings of package advise as text, JSON and HTML. It is pure.
package report

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"html/template"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"

	"github.com/warren-mq/warren/internal/advise"
)

// maxManifestLines is the longest manifest that the text output shows.
const maxManifestLines = 80

// Printable escapes the characters that a terminal or a browser would interpret or hide.
func Printable(text string) string {
	var out strings.Builder
	for _, r := range text {
		if unicode.IsPrint(r) {
			out.WriteRune(r)
		} else {
			out.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	return out.String()
}

func heading(r advise.Report) string {
	return Printable(fmt.Sprintf("%s, RabbitMQ %s, sampled for %.0f s until %s", r.Cluster, r.Version, r.SampleSeconds,
		r.SampledAt.Format(time.RFC3339)))
}

func summary(r advise.Report) string {
	counts, parts := map[advise.Severity]int{}, []string{}
	for _, f := range r.Findings {
		counts[f.Severity]++
	}
	for _, severity := range advise.Severities {
		if counts[severity] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[severity], severity))
		}
	}
	found, incomplete := "No findings.", map[string]bool{}
	if len(parts) > 0 {
		found = "Findings: " + strings.Join(parts, ", ") + "."
	}
	for _, gap := range r.NotChecked {
		for _, rule := range gap.Rules {
			incomplete[rule] = true
		}
	}
	return fmt.Sprintf("%s %s Rules passed: %d. Rules not fully checked: %d.", r.Overload(), found, len(r.Passed), len(incomplete))
}

func subject(s advise.Subject) string {
	name := s.Kind + " " + s.Name
	if s.VHost != "" && s.VHost != "/" {
		name += " in vhost " + s.VHost
	}
	return Printable(name)
}

func unlisted(f advise.Finding) int { return f.SubjectCount - len(f.Subjects) }

const oneAtATime = "Apply one remedy at a time, then run this command again: a manifest builds on the policies that exist now."

// Text is the report for a terminal. Manifests are not indented, so that they can be copied.
func Text(r advise.Report) []byte {
	var out bytes.Buffer
	line := func(format string, args ...any) { out.WriteString(Printable(fmt.Sprintf(format, args...)) + "\n") }
	line("%s", heading(r))
	line("%s", summary(r))
	for i, f := range r.Findings {
		line("")
		line("%d. %s: %s [%s]", i+1, strings.ToUpper(string(f.Severity)), f.Title, f.Rule)
		line("   Evidence: %s", f.Evidence)
		for _, s := range f.Subjects {
			line("     - %s: %s", subject(s), s.Detail)
		}
		if unlisted(f) > 0 {
			line("     - and %d more", unlisted(f))
		}
		line("   Benefit:  %s", f.Effect)
		line("   Remedy:   %s", f.Remedy.Text)
		if f.Remedy.Command != "" {
			line("     %s", f.Remedy.Command)
		}
		if lines := strings.Count(f.Remedy.Manifest, "\n"); lines > maxManifestLines {
			line("     The manifest has %d lines: get it with --html or --output json.", lines)
		} else if lines > 0 {
			out.WriteString("\n---\n" + f.Remedy.Manifest)
		}
	}
	if len(r.NotChecked) > 0 {
		out.WriteString("\nNot checked, or checked in part:\n")
	}
	for _, gap := range r.NotChecked {
		line("  - %s: %s", strings.Join(gap.Rules, ", "), gap.Reason)
	}
	if len(r.Findings) > 1 {
		out.WriteString("\n" + oneAtATime + "\n")
	}
	return out.Bytes()
}

// JSON is the report for programs. Names decode to what the broker reported.
func JSON(r advise.Report) ([]byte, error) {
	text, err := json.MarshalIndent(r, "", "  ")
	var out bytes.Buffer
	for _, char := range string(text) + "\n" {
		if unicode.IsPrint(char) || char == '\n' {
			out.WriteRune(char)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, char) { // encoding/json leaves DEL, C1 and bidirectional controls as they are
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	return out.Bytes(), err
}

//go:embed page.html
var pageSource string

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"printable": Printable, "heading": heading, "summary": summary, "subject": subject, "unlisted": unlisted, "join": strings.Join,
	"oneAtATime": func() string { return oneAtATime },
}).Parse(pageSource))

// HTML is the report as one page that loads nothing and has no script.
func HTML(r advise.Report) ([]byte, error) {
	var out bytes.Buffer
	err := page.Execute(&out, r)
	return out.Bytes(), err
}
