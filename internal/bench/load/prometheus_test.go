package load

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

var errNodeDown = errors.New("the node is down")

// togetherScraper answers only when each node has been asked. The node at the address down then fails.
type togetherScraper struct {
	missing atomic.Int32
	all     chan struct{}
	down    string
}

func (s *togetherScraper) Scrape(ctx context.Context, address, _, _ string) (broker.Metrics, error) {
	if s.missing.Add(-1) == 0 {
		close(s.all)
	}
	select {
	case <-ctx.Done():
		return broker.Metrics{}, ctx.Err()
	case <-s.all:
	}
	if address == s.down {
		return broker.Metrics{}, errNodeDown
	}
	return broker.ParseMetrics(fmt.Appendf(nil, "rabbitmq_identity_info{rabbitmq_node=%q} 1\n", address))
}

func TestPrometheusSamplesAllNodesAtOnce(t *testing.T) {
	const nodes = 32
	scraper := &togetherScraper{all: make(chan struct{}), down: "node-0"}
	scraper.missing.Store(nodes)
	source := Prometheus{Scraper: scraper}
	for i := range nodes {
		source.URLs = append(source.URLs, fmt.Sprintf("node-%d", i))
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	samples, err := source.Sample(ctx)
	if !errors.Is(err, errNodeDown) || len(samples) != nodes-1 {
		t.Fatalf("%d samples, error %v", len(samples), err)
	}
	for i, s := range samples {
		if s.Node != source.URLs[i+1] {
			t.Errorf("sample %d is of %q", i, s.Node)
		}
	}
}
