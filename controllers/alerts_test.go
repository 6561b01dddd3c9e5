package controllers

import (
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/util/annotations"
)

var promQL = parser.NewParser(parser.Options{})

// alerts are those of the chart, as Prometheus reads them: it checks expressions, labels and templates.
func alerts(t *testing.T) []rulefmt.Rule {
	t.Helper()
	text, err := os.ReadFile("../charts/warren/alerts.yaml")
	if err != nil {
		t.Fatal(err)
	}
	group := "groups:\n- name: warren\n  rules:\n  " + strings.ReplaceAll(string(text), "\n", "\n  ")
	read, failures := rulefmt.Parse([]byte(group), false, model.UTF8Validation, promQL, slog.Default())
	if len(failures) > 0 || len(read.Groups[0].Rules) == 0 {
		t.Fatal("the alerts are not what Prometheus reads: ", failures)
	}
	return read.Groups[0].Rules
}

// The chart's alerts ask for metrics that there are, in every version of RabbitMQ, and say what they mean.
func TestAlertsAreAboutMetricsThatThereAre(t *testing.T) {
	own := registered(t)
	own["leader_election_master_status"] = true // of controller-runtime
	var nodes []string
	for _, version := range []string{"3.10.8", "4.3.6"} {
		told := ""
		const alone = "../internal/bench/testdata/metrics/"
		for _, file := range []string{alone + version, alone + version + "-detailed", "testdata/peers-" + version} {
			text, err := os.ReadFile(file + ".txt")
			if err != nil {
				t.Fatal(err)
			}
			told += "\n" + string(text)
		}
		nodes = append(nodes, told)
	}
	for _, a := range alerts(t) {
		if a.Labels["severity"] == "" || a.Annotations["summary"] == "" || a.Annotations["description"] == "" {
			t.Errorf("%s lacks something: %+v", a.Alert, a)
		}
		expression, err := promQL.ParseExpr(a.Expr)
		if err != nil {
			t.Fatal(err)
		}
		parser.Inspect(expression, func(node parser.Node, _ []parser.Node) error {
			if asked, ok := node.(*parser.VectorSelector); ok && !own[asked.Name] {
				series := regexp.MustCompile(`\n` + asked.Name + `[ {]`)
				if slices.ContainsFunc(nodes, func(told string) bool { return !series.MatchString(told) }) {
					t.Errorf("%s asks for %s, and there is no such metric", a.Alert, asked.Name)
				}
			}
			return nil
		})
	}
}

// Two clusters in 14 hours, minute by minute. The one called orders is ill from the end of the second hour to that of the sixth.
const (
	illness    = 120
	recovery   = 360
	wholeStory = 840
)

// Each alert fires for what is ill, while it is, and for nothing else.
func TestAlertsFireWhenTheyShould(t *testing.T) {
	story := queryable(readSeries(t, "testdata/alerts.txt"))
	engine := promql.NewEngine(promql.EngineOpts{MaxSamples: 1e7, Timeout: time.Minute, EnableNegativeOffset: true, Parser: promQL})
	for _, a := range alerts(t) {
		query, err := engine.NewRangeQuery(t.Context(), story, nil, a.Expr, time.Unix(0, 0), time.Unix(wholeStory*60, 0), time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		matrix, err := query.Exec(t.Context()).Matrix()
		if err != nil {
			t.Fatalf("%s: %v", a.Alert, err)
		}
		fired := false
		for _, series := range matrix {
			first, last := firing(series.Floats, time.Duration(a.For))
			if first < 0 {
				continue
			}
			fired = true
			// What looks back for hours rests as much later.
			if strings.Contains(series.Metric.String(), "calm") || first < illness || first > recovery || last > recovery+120 {
				t.Errorf("%s fires for %s in the minutes %d to %d", a.Alert, series.Metric, first, last)
			}
		}
		if !fired {
			t.Errorf("%s does not fire", a.Alert)
		}
		query.Close()
	}
}

// firing says in which minutes, the first and the last, the points were there without a gap for long enough; -1 if in none.
func firing(points []promql.FPoint, wait time.Duration) (first, last int) {
	first, last = -1, -1
	since := int64(0)
	for i, p := range points {
		if i == 0 || p.T-points[i-1].T > time.Minute.Milliseconds() {
			since = p.T
		}
		if p.T-since < wait.Milliseconds() {
			continue
		}
		last = int(p.T / time.Minute.Milliseconds())
		if first < 0 {
			first = last
		}
	}
	return first, last
}

// readSeries reads series in the notation of Prometheus' own tests of rules, a value for each minute.
func readSeries(t *testing.T, file string) []storage.Series {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var all []storage.Series
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		metric, values, err := promQL.ParseSeriesDesc(line)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		if len(values) != wholeStory {
			t.Fatalf("%d values instead of %d: %s", len(values), wholeStory, line)
		}
		all = append(all, seriesOf(t, metric, values))
	}
	return all
}

func queryable(all []storage.Series) storage.Queryable {
	return &storage.MockQueryable{MockQuerier: &storage.MockQuerier{
		SelectMockFunction: func(_ bool, _ *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
			return &seriesSet{rest: slices.DeleteFunc(slices.Clone(all), func(s storage.Series) bool { return !labels.Selector(matchers).Matches(s.Labels()) })}
		},
	}}
}

func seriesOf(t *testing.T, metric labels.Labels, values []parser.SequenceValue) storage.Series {
	t.Helper()
	chunk := chunkenc.NewXORChunk()
	samples, err := chunk.Appender()
	if err != nil {
		t.Fatal(err)
	}
	for minute, v := range values {
		samples.Append(0, int64(minute)*time.Minute.Milliseconds(), v.Value)
	}
	return &storage.SeriesEntry{Lset: metric, SampleIteratorFn: chunk.Iterator}
}

// seriesSet implements storage.SeriesSet.
type seriesSet struct {
	at   storage.Series
	rest []storage.Series
}

func (s *seriesSet) Next() bool {
	if len(s.rest) == 0 {
		return false
	}
	s.at, s.rest = s.rest[0], s.rest[1:]
	return true
}
func (s *seriesSet) At() storage.Series              { return s.at }
func (*seriesSet) Err() error                        { return nil }
func (*seriesSet) Warnings() annotations.Annotations { return nil }
