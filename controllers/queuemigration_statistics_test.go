//go:build api

package controllers_test

import (
	"fmt"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAQueueIsNotQuietWhileTheStatisticsStandStill(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old, target := twoOutside(t, namespace)
	old.AddQueue(broker.Queue{VHost: "/", Name: "jobs", Durable: true, Ready: new(int64(0)), Consumers: new(int64(1))})
	old.StallStatistics(true)
	m := newMigration(namespace, func(m *v1alpha1.QueueMigration) {
		m.Spec.Strategy, m.Spec.Queues = v1alpha1.StrategyDrain, m.Spec.Queues[:1]
	})
	must(t, kube.Create(t.Context(), m))
	movesTo(t, m, "W", "consumers of")
	target.SetCounts("/", "jobs", 0, 0, 1)
	movesTo(t, m, "F", "collect_statistics_interval")
	throughout(t, "the queue has not moved", func() error {
		if must(t, get(t, namespace, m.Name, m)); m.Status.Ledger != "F" {
			return fmt.Errorf("the ledger is %s", m.Status.Ledger)
		}
		return nil
	})
	old.StallStatistics(false)
	movesTo(t, m, "M", "")
}
