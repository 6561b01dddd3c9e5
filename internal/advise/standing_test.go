package advise_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
)

// headlines reads "rule:severity rule:severity".
func headlines(text string, at time.Time) []v1alpha1.ClusterFinding {
	var r advise.Report
	for word := range strings.FieldsSeq(text) {
		rule, severity, _ := strings.Cut(word, ":")
		r.Findings = append(r.Findings, advise.Finding{Rule: rule, Severity: advise.Severity(severity)})
	}
	return r.Headlines(at)
}

func TestStanding(t *testing.T) {
	early := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	all := strings.Join(advise.RuleNames(), ":notice ") + ":notice"
	for name, c := range map[string]struct{ shown, previous, latest, want string }{
		"seen once":      {"", "", "polling:warning", ""},
		"seen twice":     {"", "polling:warning", "polling:warning", "polling:warning"},
		"missed once":    {"polling:warning", "polling:warning", "", "polling:warning"},
		"back again":     {"polling:warning", "", "polling:warning", "polling:warning"},
		"missed twice":   {"polling:warning", "", "", ""},
		"critical once":  {"open-files:warning", "open-files:warning", "open-files:critical", "open-files:warning"},
		"critical twice": {"open-files:warning", "open-files:critical", "open-files:critical", "open-files:critical"},
		"ranked":         {"polling:warning mirror-all:warning unroutable:critical", "", "polling:warning mirror-all:warning unroutable:critical", "unroutable:critical mirror-all:warning polling:warning"},
		"lost once":      {"", "", "refused-messages:critical", "refused-messages:critical"},
		"lost before":    {"", "dropped-messages:critical", "", "dropped-messages:critical"},
		"a loss beside intended drops": {
			"dropped-messages:notice", "dropped-messages:notice", "dropped-messages:critical", "dropped-messages:critical"},
		"too many": {"", all, all, strings.Join(strings.Fields(all)[:advise.MaxStanding], " ")},
	} {
		var got []string
		for _, f := range advise.Standing(headlines(c.shown, early), headlines(c.previous, early.Add(time.Hour)), headlines(c.latest, early.Add(2*time.Hour))) {
			got = append(got, f.Rule+":"+f.Severity)
			if f.Since.Time.Equal(early) != strings.Contains(c.shown, f.Rule) {
				t.Errorf("%s: %s is listed since %s", name, f.Rule, f.Since)
			}
		}
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}
