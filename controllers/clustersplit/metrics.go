package clustersplit

import (
	"errors"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// Metrics are gauges of each relay, and of the relay budget of each cluster.
type Metrics struct {
	up, backlog, rate, idle *prometheus.GaugeVec
	budget, used, lasts     *prometheus.GaugeVec
	crossing                *prometheus.GaugeVec
	rejected                *prometheus.CounterVec
	replacing               sync.Mutex
}

// guarded is collected only while no series are being replaced. A scrape that missed a series would reset its pending alert.
type guarded struct {
	prometheus.Collector
	lock *sync.Mutex
}

func (g guarded) Collect(out chan<- prometheus.Metric) {
	g.lock.Lock()
	defer g.lock.Unlock()
	g.Collector.Collect(out)
}

// NewMetrics registers the gauges.
func NewMetrics(registry prometheus.Registerer) (*Metrics, error) {
	var failures error
	m := &Metrics{}
	labels := []string{"namespace", "name", "from", "to", "vhost", "queue"}
	gauge := func(name, help string) *prometheus.GaugeVec {
		out := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "warren_clustersplit_relay_" + name, Help: help}, labels)
		failures = errors.Join(failures, registry.Register(guarded{out, &m.replacing}))
		return out
	}
	m.up = gauge("up", "1 if the link of a relay runs, and 0 if it does not; absent if the cluster that runs it cannot be read.")
	m.backlog = gauge("backlog_messages", "Messages in a relay; absent if the broker does not report them.")
	m.rate = gauge("messages_per_second", "Messages per second that leave a relay; absent until measured.")
	m.idle = gauge("idle_seconds", "How long the running operator has seen a relay empty and unused.")
	labels = []string{"namespace", "name", "from"}
	m.budget = gauge("budget_bytes", "What a cluster may hold for the queues of other clusters; absent if it cannot be read.")
	m.used = gauge("budget_used_bytes", "The use of a cluster's relay budget; absent if a relay's length is unknown and the others take under 70%.")
	m.lasts = gauge("budget_left_seconds", "The time until the relays of a cluster overflow; absent while their backlog does not grow.")
	labels = []string{"namespace", "name", "from", "to", "publisher", "queues", "remedy"}
	m.crossing = gauge("crossing_messages_per_second", "The five heaviest flows from a publisher to another cluster, each with its remedy.")
	m.rejected = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "warren_clustersplit_relay_rejected_messages_total",
		Help: "A lower bound for the messages that the relays of a cluster have rejected, dropped or expired; absent until the broker counts a publish to one."},
		[]string{"namespace", "name", "from"})
	failures = errors.Join(failures, registry.Register(guarded{m.rejected, &m.replacing}))
	return m, failures
}

func (m *Metrics) show(s *v1alpha1.ClusterSplit, links []relay.LinkState, budgets ...split.Budget) {
	if m == nil {
		return
	}
	m.replacing.Lock()
	defer m.replacing.Unlock()
	for _, gauge := range []*prometheus.GaugeVec{m.up, m.backlog, m.rate, m.idle, m.budget, m.used, m.lasts} {
		gauge.DeletePartialMatch(prometheus.Labels{"namespace": s.Namespace, "name": s.Name})
	}
	m.rejected.DeletePartialMatch(prometheus.Labels{"namespace": s.Namespace, "name": s.Name})
	for _, b := range budgets {
		if b.Rejected != nil {
			m.rejected.WithLabelValues(s.Namespace, s.Name, b.Cluster).Add(float64(*b.Rejected))
		}
		for gauge, bytes := range map[*prometheus.GaugeVec]*int64{m.budget: b.Bytes, m.used: b.Used} {
			if bytes != nil {
				gauge.WithLabelValues(s.Namespace, s.Name, b.Cluster).Set(float64(*bytes))
			}
		}
		if b.Seconds != nil {
			m.lasts.WithLabelValues(s.Namespace, s.Name, b.Cluster).Set(*b.Seconds)
		}
	}
	for _, l := range links {
		labels := []string{s.Namespace, s.Name, l.From, l.To, l.VHost, l.Queue}
		set := func(gauge *prometheus.GaugeVec, value float64) {
			if one, err := gauge.GetMetricWithLabelValues(labels...); err == nil { // a queue's name need not be UTF-8
				one.Set(value)
			}
		}
		if set(m.idle, l.Unused.Seconds()); l.Running != nil {
			set(m.up, map[bool]float64{true: 1}[*l.Running])
		}
		if l.Backlog != nil {
			set(m.backlog, float64(*l.Backlog))
		}
		if l.Rate != nil {
			set(m.rate, *l.Rate)
		}
	}
}

func (m *Metrics) showCrossings(s *v1alpha1.ClusterSplit, crossings []v1alpha1.SplitCrossing) {
	if m == nil {
		return
	}
	m.replacing.Lock()
	defer m.replacing.Unlock()

	m.crossing.DeletePartialMatch(prometheus.Labels{"namespace": s.Namespace, "name": s.Name})
	for _, c := range shortened(crossings) {
		gauge, err := m.crossing.GetMetricWithLabelValues(s.Namespace, s.Name, c.From, c.To, c.Publisher, c.Queues, c.Remedy)
		if err == nil { // a queue's name need not be UTF-8
			gauge.Add(c.Rate)
		}
	}
}

func (m *Metrics) forget(s *v1alpha1.ClusterSplit) {
	m.show(s, nil)
	m.showCrossings(s, nil)
}
