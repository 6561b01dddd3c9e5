package load

import (
	"cmp"
	"context"
	"net/url"
	"sync"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Prometheus samples the Prometheus endpoints of broker nodes.
type Prometheus struct {
	Scraper broker.Scraper
	URLs    []string // http://HOST:15692, one for each node
	VHost   string   // whose queues are looked at one by one
}

// Sample implements Source. It reads all nodes at once, because their samples get one timestamp.
func (p Prometheus) Sample(ctx context.Context) (samples []bench.Sample, err error) {
	found, failures := make([]*bench.Sample, len(p.URLs)), make([]error, len(p.URLs))
	var all sync.WaitGroup
	for i, address := range p.URLs {
		all.Go(func() { found[i], failures[i] = p.node(ctx, address) })
	}
	all.Wait()
	for _, s := range found {
		if s != nil {
			samples = append(samples, *s)
		}
	}
	return samples, cmp.Or(failures...)
}

// node returns a sample with the error if only the page of the queues is missing.
func (p Prometheus) node(ctx context.Context, address string) (*bench.Sample, error) {
	node, err := p.page(ctx, address, "/metrics", "")
	if err != nil {
		return nil, err
	}
	detailed, err := p.page(ctx, address, "/metrics/detailed", url.Values{"vhost": {p.VHost}, "family": broker.DetailedFamilies}.Encode())
	// The queues of the vhost alone, where both say something of queues.
	s := bench.Join(detailed, node)
	s.Node = cmp.Or(s.Node, node.Node)
	return &s, err
}

func (p Prometheus) page(ctx context.Context, address, path, query string) (bench.Sample, error) {
	metrics, err := p.Scraper.Scrape(ctx, address, path, query)
	return bench.SampleOf(metrics), err
}
