package clustersplit

import (
	"fmt"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

func TestAScrapeDuringAReconcileHasEveryRelay(t *testing.T) {
	registry, s, links := prometheus.NewRegistry(), &v1alpha1.ClusterSplit{}, make([]relay.LinkState, 100)
	m, err := NewMetrics(registry)
	if err != nil {
		t.Fatal(err)
	}
	for i := range links {
		links[i].Queue = fmt.Sprint(i)
	}
	m.show(s, links)
	var reconciles sync.WaitGroup
	defer reconciles.Wait()
	reconciles.Go(func() {
		for range 500 {
			m.show(s, links)
		}
	})
	for range 100 {
		if families, err := registry.Gather(); err != nil || len(families) != 1 || len(families[0].GetMetric()) != len(links) {
			t.Fatalf("a scrape lacks relays: %v", err)
		}
	}
}
