package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func sourceDir(t *testing.T, source string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "source.go"), []byte("package p\n"+source), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

func wantRows(t *testing.T, page string, err error, rows ...string) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range rows {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%.2000s", want, page)
		}
	}
}

func TestAReasonWithoutNotesIsListedWithItsComment(t *testing.T) {
	dir := sourceDir(t, `
// ConditionNew: a | b.
const ConditionNew = "New"
const (
	// ReasonKnown: overridden.
	ReasonKnown = "Known"
	// ReasonAdded: nothing <yet>.
	ReasonAdded = "Added"
)`)
	page, err := conditionsPage(dir, []byte("reasons: {Known: [Cause., Fix.]}"))
	wantRows(t, page, err, "| `New` | a \\| b. |", "| `Known` | Cause. | Fix. |", "| `Added` | nothing &lt;yet>. |")
	if _, err := conditionsPage(dir, []byte("reasons: {Gone: [Cause., Fix.]}")); err == nil {
		t.Error("notes on a reason that does not exist were accepted")
	}
}

func TestMetricsAreFoundInEachForm(t *testing.T) {
	page, err := metricsPage(sourceDir(t, `
var a = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "warren_a_total", Help: "A."}, []string{"method"})
var b = prometheus.NewDesc("warren_b", "B" + ".", []string{"kind"}, nil)
func f() {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("warren_c_"+name, help, append([]string{"name"}, labels...), nil)
	}
	desc("nodes", "C.", "state")
}`))
	wantRows(t, page, err, "| `warren_a_total` | `method` | A. |\n| `warren_b` | `kind` | B. |\n"+
		"| `warren_c_nodes` | `name`, `state` | C. |\n")
}

func TestTheAPIPageExpandsOnlyWarrensTypes(t *testing.T) {
	page, err := apiPage("../../config/crd")
	wantRows(t, page, err, "| `scheduling.affinity`<br>Affinity |", "| `config[].key`<br>string |",
		"Values: `Retain`, `Delete`.", "**Required.**")
	if strings.Contains(page, "affinity.nodeAffinity") {
		t.Error("a type of Kubernetes is expanded")
	}
}

func TestSubcommandsOfAllGroupsAreFound(t *testing.T) {
	help := "Usage:\n  warren [command]\n\nAvailable Commands:\n  bench  Runs\n  help   Helps\n\n" +
		"Additional Commands:\n  plan  Plans\n\nFlags:\n  -h\n"
	if got := subcommands(help); !slices.Equal(got, []string{"bench", "plan"}) {
		t.Errorf("got %v", got)
	}
}
