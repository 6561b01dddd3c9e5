package benchmark

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/bench"
)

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
		m, err := NewMetrics(prometheus.NewRegistry()) // as after a restart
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
