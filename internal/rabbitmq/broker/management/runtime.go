package management

import (
	"context"
	"crypto/x509"
	"net/http"
	"net/url"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Runtime implements broker.Connector: GET URL/metrics, as text.
func (c *connector) Runtime(ctx context.Context, address, caBundle string) (broker.Runtime, error) {
	metrics, certificate, err := c.scrapeWith(ctx, address, caBundle, "/metrics", "")
	if err != nil {
		return broker.Runtime{}, err
	}
	figures := metrics.Runtime()
	figures.Certificate = certificate
	return figures, nil
}

// RaftMembers implements broker.Connector. A version that refills its queues itself needs only the short page, which has no line for a queue.
func (c *connector) RaftMembers(ctx context.Context, address, caBundle string, of broker.Capabilities) (broker.RaftMembers, error) {
	path, query := "/metrics/detailed", "family=ra_metrics"
	if of.RefillsMembers {
		path, query = "/metrics", ""
	}
	metrics, _, err := c.scrapeWith(ctx, address, caBundle, path, query)
	return metrics.RaftMembers(of), err
}

// scrapeWith reads a page with a CA bundle, and also returns the hash of the certificate that was served.
func (c *connector) scrapeWith(ctx context.Context, address, caBundle, path, query string) (broker.Metrics, string, error) {
	const op = "read the Prometheus endpoint"
	through := c.runtime
	if caBundle != "" {
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM([]byte(caBundle)) {
			return broker.Metrics{}, "", refused(op, "the CA bundle contains no PEM certificate")
		}
		// A connection of its own each time: one that is kept says for ever what was served when it was made.
		through = newPool(c.options, roots)
		defer through.retire()
	}
	got, err := c.scrapePage(ctx, through, op, address, path, query)
	if err != nil {
		return broker.Metrics{}, "", err
	}
	metrics, err := parseMetrics(op, got)
	return metrics, got.served, err
}

// scrapePage reads one page of a Prometheus endpoint.
func (c *connector) scrapePage(ctx context.Context, through *pool, op, address, path, query string) (answer, error) {
	base, err := url.Parse(address)
	if err != nil || base.Host == "" || (base.Scheme != "http" && base.Scheme != "https") || base.User != nil {
		return answer{}, refused(op, "the address must be http://HOST:PORT or https://HOST:PORT")
	}
	ctx, cancel := within(ctx, c.options.CallTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://node/", nil)
	if err != nil {
		return answer{}, refused(op, err.Error())
	}
	request.URL = &url.URL{Scheme: base.Scheme, Host: base.Host, Path: path, RawQuery: query}
	request.Host = base.Host
	request.Header.Set("Accept", "text/plain; version=0.0.4")
	if path == "/metrics" { // compressing this short page would cost a node half as much CPU time as writing it
		request.Header.Set("Accept-Encoding", "identity")
	}
	c.options.OnRequest(http.MethodGet, "")
	got, err := exchange(through.http, call{op: op}, request, c.options.MaxResponse)
	if err != nil {
		return answer{}, err
	}
	if got.status != http.StatusOK {
		return answer{}, failure(op, got)
	}
	return got, nil
}

// Scrape implements broker.Scraper.
func (c *connector) Scrape(ctx context.Context, address, path, query string) (broker.Metrics, error) {
	const op = "read the Prometheus endpoint"
	got, err := c.scrapePage(ctx, c.runtime, op, address, path, query)
	if err != nil {
		return broker.Metrics{}, err
	}
	return parseMetrics(op, got)
}

func parseMetrics(op string, got answer) (broker.Metrics, error) {
	metrics, err := broker.ParseMetrics(got.body)
	if err != nil {
		return metrics, &broker.Error{Kind: broker.Unavailable, Op: op, Reason: err.Error(), Err: err}
	}
	return metrics, nil
}
