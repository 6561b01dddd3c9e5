package queuemigration

import (
	"maps"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// The gauges are what the status says, and go with the migration.
func TestMigrationMetrics(t *testing.T) {
	registry := prometheus.NewRegistry()
	metrics, err := NewMetrics(registry)
	if err != nil {
		t.Fatal(err)
	}
	have := func() map[string]float64 {
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		out := map[string]float64{}
		for _, family := range families {
			for _, one := range family.Metric {
				key := family.GetName()
				for _, label := range one.Label {
					key += " " + label.GetValue()
				}
				out[key] = one.Gauge.GetValue()
			}
		}
		return out
	}
	m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: "messaging", Name: "worker"}}
	m.Spec.Queues = make([]v1alpha1.MigratedQueue, 5)
	m.Status = v1alpha1.QueueMigrationStatus{Ledger: "MMF..", InFlightCount: 1, BlockedCount: 1, Left: &v1alpha1.MessagesLeft{Messages: 70}}
	metrics.show(m)
	want := map[string]float64{
		"warren_queuemigration_messages_left worker messaging":  70,
		"warren_queuemigration_queues worker messaging moved":   2,
		"warren_queuemigration_queues worker messaging moving":  1,
		"warren_queuemigration_queues worker messaging blocked": 1,
		"warren_queuemigration_queues worker messaging total":   5,
	}
	if got := have(); !maps.Equal(got, want) {
		t.Errorf("the gauges are %v, want %v", got, want)
	}
	m.Status.Left = nil
	metrics.show(m)
	delete(want, "warren_queuemigration_messages_left worker messaging")
	if got := have(); !maps.Equal(got, want) {
		t.Errorf("with nothing left the gauges are %v, want %v", got, want)
	}
	metrics.forget(m.Namespace, m.Name)
	if got := have(); len(got) > 0 {
		t.Errorf("of a migration that is gone there are %v", got)
	}
}
