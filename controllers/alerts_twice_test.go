package controllers

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/storage"
)

const labelOfCluster = "rabbitmq_warren_dev_cluster"

// scrapedThrough returns the series as a ServiceMonitor stores them that finds each node through these Services. without are labels that
// the monitor does not copy from the pods.
func scrapedThrough(all []storage.Series, services []string, without ...string) (scraped []storage.Series) {
	for _, series := range all {
		if !series.Labels().Has("pod") {
			scraped = append(scraped, series)
			continue
		}
		for _, service := range services {
			target := labels.NewBuilder(series.Labels()).Set("job", service).Set("service", service).Del(without...)
			scraped = append(scraped, &storage.SeriesEntry{Lset: target.Labels(), SampleIteratorFn: series.Iterator})
		}
	}
	return scraped
}

// evaluate returns the result of a query for every tenth minute of a story, as text.
func evaluate(t *testing.T, all []storage.Series, expression string) string {
	t.Helper()
	engine := promql.NewEngine(promql.EngineOpts{MaxSamples: 1e7, Timeout: time.Minute, Parser: promQL})
	query, err := engine.NewRangeQuery(t.Context(), queryable(all), nil, expression, time.Unix(0, 0), time.Unix(wholeStory*60, 0), 10*time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	defer query.Close()

	matrix, err := query.Exec(t.Context()).Matrix()
	if err != nil {
		t.Fatalf("%s: %v", expression, err)
	}

	// The order of a sum changes its last digits.
	var text strings.Builder
	for _, series := range matrix {
		fmt.Fprintln(&text, series.Metric)
		for _, point := range series.Floats {
			fmt.Fprintf(&text, "%.6g@%d ", point.F, point.T)
		}
	}
	return text.String()
}

var once, twice = []string{"client"}, []string{"client", "nodes"}

func TestAlertsAreTheSameIfNodesAreScrapedTwice(t *testing.T) {
	story := readSeries(t, "testdata/alerts.txt")
	for _, a := range alerts(t) {
		if evaluate(t, scrapedThrough(story, once), a.Expr) != evaluate(t, scrapedThrough(story, twice), a.Expr) {
			t.Errorf("%s depends on the number of scrapes", a.Alert)
		}
	}
}

// Without podTargetLabels, nothing but their names tells the pods of two clusters in one namespace apart.
func TestOnlyAPartitionedClusterIsReportedUnderAnyServiceMonitor(t *testing.T) {
	story := scrapedThrough(readSeries(t, "testdata/alerts.txt"), twice, labelOfCluster)
	for _, a := range alerts(t) {
		if a.Alert != "RabbitMQNodesAreNotConnected" {
			continue
		}
		got := evaluate(t, story, a.Expr)
		if !strings.Contains(got, "orders") || strings.Contains(got, "calm") || strings.Contains(got, "@0 ") {
			t.Errorf("the alert is true for\n%s", got)
		}
	}
}

// recordedNode returns the metrics of a real node as series that grow.
func recordedNode(t *testing.T, pod string) (all []storage.Series) {
	t.Helper()
	text, err := os.ReadFile("../internal/bench/testdata/metrics/4.3.6.txt")
	if err != nil {
		t.Fatal(err)
	}

	growing := make([]parser.SequenceValue, 30)
	for minute := range growing {
		growing[minute].Value = math.Pow(2, float64(minute))
	}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") || !strings.Contains(line, " ") {
			continue
		}
		metric, err := promQL.ParseMetric(line[:strings.LastIndex(line, " ")])
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		target := labels.NewBuilder(metric).Set("namespace", "shop").Set(labelOfCluster, "orders").Set("pod", pod)
		all = append(all, seriesOf(t, target.Labels(), growing))
	}
	return all
}

func TestTheDashboardCountsEachSeriesOfANodeOnce(t *testing.T) {
	nodes := slices.Concat(recordedNode(t, "orders-0"), recordedNode(t, "orders-1"))
	selected := strings.NewReplacer("$namespace", "shop", "$cluster", "orders", "$__rate_interval", "5m")

	for _, query := range queries(t, "../charts/warren/dashboards/cluster.json") {
		if strings.HasPrefix(query, "label_values(") {
			continue
		}
		query = selected.Replace(query)

		// The reference is the plain aggregate of one scrape, so that a query cannot pass by merging series that differ.
		plain := query
		if aggregate, rest, merges := strings.Cut(query, "(max by ("); merges {
			_, inner, _ := strings.Cut(rest, ") ")
			plain = aggregate + "(" + inner
		}
		if evaluate(t, scrapedThrough(nodes, once), plain) != evaluate(t, scrapedThrough(nodes, twice), query) {
			t.Errorf("%s is wrong if nodes are scraped twice", query)
		}
	}
}
