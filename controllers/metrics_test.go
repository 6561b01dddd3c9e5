package controllers

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/bench"
)

// registry takes down the names of metrics that are registered.
type registry struct {
	prometheus.Registerer
	names map[string]bool
}

var fullName = regexp.MustCompile(`fqName: "([^"]+)"`)

func (r registry) Register(c prometheus.Collector) error {
	descriptions := make(chan *prometheus.Desc)
	go func() { defer close(descriptions); c.Describe(descriptions) }()
	for d := range descriptions {
		r.names[fullName.FindStringSubmatch(d.String())[1]] = true
	}
	return nil
}

// registered are the names of all metrics of the operator.
func registered(t *testing.T) map[string]bool {
	t.Helper()
	r := registry{names: map[string]bool{"warren_broker_requests_total": true}} // of the program's main package
	if _, err := NewClusterMetrics(r); err != nil {
		t.Fatal(err)
	}
	if _, err := NewPolicyMetrics(r); err != nil {
		t.Fatal(err)
	}
	if _, err := NewMigrationMetrics(r); err != nil {
		t.Fatal(err)
	}
	if _, err := NewBenchmarkMetrics(r); err != nil {
		t.Fatal(err)
	}
	if _, err := NewUndecodable(r); err != nil {
		t.Fatal(err)
	}
	if err := r.Register(newWatched()); err != nil {
		t.Fatal(err)
	}
	return r.names
}

// nameOfMetric in a query, and in what a node exports.
var nameOfMetric = regexp.MustCompile(`\b(warren|rabbitmq|erlang|process)_[a-z0-9_]+`)

// queries of a dashboard, those of its variables too.
func queries(t *testing.T, file string) (out []string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var dashboard struct {
		Panels     []struct{ Targets []struct{ Expr string } }
		Templating struct{ List []struct{ Definition string } }
	}
	if err := json.Unmarshal(text, &dashboard); err != nil {
		t.Fatal(err)
	}
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			out = append(out, target.Expr)
		}
	}
	for _, variable := range dashboard.Templating.List {
		if variable.Definition != "" {
			out = append(out, variable.Definition)
		}
	}
	return out
}

// lacking are the metrics that a query asks for and that are not there.
func lacking(query string, there map[string]bool) (out []string) {
	for _, name := range nameOfMetric.FindAllString(aside.ReplaceAllString(query, ""), -1) {
		if !there[name] {
			out = append(out, name)
		}
	}
	return out
}

// aside are the labels of a query, which may be called like metrics.
var aside = regexp.MustCompile(`\{[^}]*\}|, [a-z_]+\)`)

func TestTheDashboardOfAllClustersIsAboutMetricsThatThereAre(t *testing.T) {
	for _, query := range queries(t, "../charts/warren/dashboards/fleet.json") {
		if names := lacking(query, registered(t)); len(names) > 0 || !strings.Contains(query, "warren_") {
			t.Errorf("%s asks for %v, and there are no such metrics", query, names)
		}
	}
}

// The names of metrics differ between versions: a query that shows nothing on the oldest or the newest one is of no use there.
func TestTheDashboardOfAClusterIsAboutMetricsThatBrokersHave(t *testing.T) {
	for _, version := range []string{"3.10.8", "4.3.6"} {
		text, err := os.ReadFile("../internal/bench/testdata/metrics/" + version + ".txt") // as real nodes of them wrote it
		if err != nil {
			t.Fatal(err)
		}
		there := map[string]bool{}
		for line := range strings.Lines(string(text)) {
			there[nameOfMetric.FindString(line)] = !strings.HasPrefix(line, "#")
		}
		if version == "3.10.8" {
			there["rabbitmq_unreachable_cluster_peers_count"] = true // from 3.12 on, as the panel says
		}
		for _, query := range queries(t, "../charts/warren/dashboards/cluster.json") {
			ways := strings.Split(query, " or ")
			if !slices.ContainsFunc(ways, func(way string) bool { return len(lacking(way, there)) == 0 }) {
				t.Errorf("RabbitMQ %s has not what %s asks for: %v", version, query, lacking(query, there))
			}
		}
	}
}

// Every metric of the operator stands in the documentation, and the documentation names none that there is not.
func TestMetricsAreThoseOfTheDocumentation(t *testing.T) {
	names := registered(t)
	pages, err := filepath.Glob(filepath.Join("..", "docs", "*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	documented := map[string]bool{}
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range regexp.MustCompile(`warren_(workloadcluster|queuepolicy|queuemigration|benchmark|broker|kind|object)_[a-z0-9_]+`).FindAllString(string(text), -1) {
			documented[name] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if !documented[name] {
			t.Errorf("%s is in no page of docs", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(documented)) {
		if !names[name] {
			t.Errorf("docs name %s, and there is no such metric", name)
		}
	}
}

// The metric of a regression ends when the condition does: with a run that passes, not with one that cannot tell.
func TestARegressionStandsInTheMetrics(t *testing.T) {
	newest := func(id string, stands metav1.ConditionStatus, outcome bench.Outcome) v1alpha1.BenchmarkStatus {
		return v1alpha1.BenchmarkStatus{
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionRegressed, Status: stands}},
			LastRun:    &v1alpha1.BenchmarkRun{ID: id, Scenarios: []v1alpha1.ScenarioResult{{Name: "Small", Outcome: string(outcome)}}},
		}
	}
	for _, c := range []struct {
		name   string
		newest v1alpha1.BenchmarkStatus
		want   float64
	}{
		{"the first run", newest("1", metav1.ConditionUnknown, bench.NoHistory), 0},
		{"a worse one", newest("2", metav1.ConditionTrue, bench.Regressed), 1},
		{"one that cannot tell", newest("3", metav1.ConditionTrue, bench.Invalid), 1},
		{"another version", newest("4", metav1.ConditionTrue, bench.NotComparable), 1},
		{"a good one", newest("5", metav1.ConditionFalse, bench.Passed), 0},
	} {
		m, err := NewBenchmarkMetrics(prometheus.NewRegistry()) // as after a restart
		if err != nil {
			t.Fatal(err)
		}
		m.show("demo", "baseline", c.newest)
		var shown dto.Metric
		if err := m.regressed.WithLabelValues("demo", "baseline", "Small").Write(&shown); err != nil {
			t.Fatal(err)
		}
		if got := shown.Gauge.GetValue(); got != c.want {
			t.Errorf("%s: %g, want %g", c.name, got, c.want)
		}
	}
}
