package workloadcluster

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// idlePolls is for how many poll intervals the metrics of an idle cluster are reused. They cost its nodes more CPU time than all other
// requests of a poll together.
const idlePolls = 3

// scrape is the last reading of a cluster's Prometheus endpoints.
type scrape struct {
	at    time.Time
	nodes map[string]broker.Runtime
	// starts identifies the running nodes.
	starts string
	// idle: no node has received or delivered a message since the scrape before.
	idle bool
}

// followedBy returns the scrape of this reconcile.
func (last scrape) followedBy(s *state, now time.Time) scrape {
	unchanged := func(before, after *int64) bool { return before != nil && after != nil && *before == *after }
	noTraffic := func(before, after broker.Runtime) bool {
		return unchanged(before.Published, after.Published) && unchanged(before.Delivered, after.Delivered)
	}

	next := scrape{at: now, nodes: s.Runtime, starts: startsOf(s)}
	next.idle = allResponded(s) && next.starts == last.starts && maps.EqualFunc(last.nodes, next.nodes, noTraffic)
	return next
}

// reusable reports whether a reconcile can do without new metrics.
func (last scrape) reusable(s *state, now time.Time, poll time.Duration) bool {
	age := now.Sub(last.at)
	recent := age >= 0 && age < idlePolls*poll
	sameNodes := last.starts == startsOf(s) && silent(s.Broker) == ""
	stillValid := last.idle && recent && sameNodes
	return stillValid && !needsMetrics(s)
}

// needsMetrics reports whether Warren acts on the metrics of a cluster, or waits for a change in them.
func needsMetrics(s *state) bool {
	c := s.Object
	ready := status.IsTrue(c.Status.Conditions, v1alpha1.ConditionReady, c.Generation)
	if !ready || s.Acts() || slices.ContainsFunc(s.Broker.Nodes, mayHaveAlarm) {
		return true
	}

	tunesSchedulers := c.Spec.Erlang.Schedulers.Mode == v1alpha1.SchedulersAuto
	_, limitsConnections := connectionLimit(c)
	rotatesCertificate := c.Status.TLS != nil && !c.Status.TLS.InForce
	return tunesSchedulers || limitsConnections || rotatesCertificate
}

// mayHaveAlarm also holds for a node without statistics, whose alarms only its metrics show.
func mayHaveAlarm(n broker.Node) bool {
	if n.MemoryAlarm == nil || n.DiskAlarm == nil {
		return true
	}
	return *n.MemoryAlarm || *n.DiskAlarm
}

func startsOf(s *state) string {
	starts := fmt.Sprint(s.Object.Generation)
	for i := range s.Pods {
		starts += " " + startOf(&s.Pods[i])
	}
	return starts
}
