package management

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"math"
	"net/http"
	"net/url"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/warren-mq/warren/internal/broker"
)

// Runtime implements broker.Connector: GET URL/metrics, as text.
func (c *connector) Runtime(ctx context.Context, address, caBundle string) (broker.Runtime, error) {
	const op = "read the Prometheus endpoint"
	through := c.runtime
	if caBundle != "" {
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM([]byte(caBundle)) {
			return broker.Runtime{}, refused(op, "the CA bundle contains no PEM certificate")
		}
		// A connection of its own each time: one that is kept says for ever what was served when it was made.
		through = newPool(c.options, roots)
		defer through.retire()
	}
	got, err := c.scrapePage(ctx, through, op, address, "/metrics", "")
	if err != nil {
		return broker.Runtime{}, err
	}
	figures, err := parseRuntime(op, got.body)
	figures.Certificate = got.served
	return figures, err
}

// scrapePage reads one page of a Prometheus endpoint.
func (c *connector) scrapePage(ctx context.Context, through *pool, op, address, path, query string) (answer, error) {
	base, err := url.Parse(address)
	if err != nil || base.Host == "" || (base.Scheme != "http" && base.Scheme != "https") || base.User != nil {
		return answer{}, refused(op, "the address must be http://HOST:PORT or https://HOST:PORT")
	}
	ctx, cancel := context.WithTimeout(ctx, c.options.CallTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://node/", nil)
	if err != nil {
		return answer{}, refused(op, err.Error())
	}
	request.URL = &url.URL{Scheme: base.Scheme, Host: base.Host, Path: path, RawQuery: query}
	request.Host = base.Host
	request.Header.Set("Accept", "text/plain; version=0.0.4")
	c.options.OnRequest(http.MethodGet, "")
	got, err := exchange(through.http, op, request, c.options.CallTimeout, c.options.MaxResponse)
	if err != nil {
		return answer{}, err
	}
	if got.status != http.StatusOK {
		return answer{}, failure(op, got)
	}
	return got, nil
}

// Scrape implements broker.Scraper.
func (c *connector) Scrape(ctx context.Context, address, path, query string) ([]byte, error) {
	got, err := c.scrapePage(ctx, c.runtime, "read the Prometheus endpoint", address, path, query)
	return got.body, err
}

func parseRuntime(op string, body []byte) (broker.Runtime, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(body))
	if err != nil {
		return broker.Runtime{}, &broker.Error{Kind: broker.Unavailable, Op: op,
			Reason: "the response is not in the Prometheus text format: " + err.Error(), Err: err}
	}
	return broker.Runtime{
		Schedulers:       whole[int](families["erlang_vm_schedulers"]),
		SchedulersOnline: whole[int](families["erlang_vm_schedulers_online"]),
		MemoryUsed:       whole[int64](families["rabbitmq_process_resident_memory_bytes"]),
		MemoryLimit:      whole[int64](families["rabbitmq_resident_memory_limit_bytes"]),
		DiskFreeLimit:    whole[int64](families["rabbitmq_disk_space_available_limit_bytes"]),
		MemoryAlarm:      flag(families["rabbitmq_alarms_memory_used_watermark"]),
		DiskAlarm:        flag(families["rabbitmq_alarms_free_disk_space_watermark"]),
		Connections:      whole[int64](families["rabbitmq_connections"]),
		MaxOpenFiles:     whole[int64](families["rabbitmq_process_max_fds"]),
		CPUTime:          cmp.Or(whole[int64](families["erlang_vm_statistics_runtime_milliseconds"]), whole[int64](families["erlang_vm_statistics_runtime_seconds_total"])),
		WallTime:         cmp.Or(whole[int64](families["erlang_vm_statistics_wallclock_time_milliseconds"]), whole[int64](families["erlang_vm_statistics_wallclock_time_seconds_total"])),
		Published:        total(families["rabbitmq_global_messages_received_total"]),
		Delivered:        total(families["rabbitmq_global_messages_delivered_total"]),
		RunQueue:         whole[int64](families["erlang_vm_statistics_run_queues_length"]),
		Backlog:          total(families["rabbitmq_queue_messages_ready"]),
		SentToPeers:      byLabel(families["erlang_vm_dist_send_bytes"], "peer"),
	}, nil
}

// total is the sum of a family's series; nil when it has none, or one that is no number.
func total(family *dto.MetricFamily) *int64 {
	if sum, found := byLabel(family, "")[""]; found {
		return &sum
	}
	return nil
}

// byLabel sums the series of a family by the values of a label; nil when it has none, or one that is no number.
func byLabel(family *dto.MetricFamily, label string) (sums map[string]int64) {
	for _, metric := range family.GetMetric() {
		value, key := whole[int64](&dto.MetricFamily{Metric: []*dto.Metric{metric}}), ""
		if value == nil {
			return nil
		}
		for _, pair := range metric.GetLabel() {
			if pair.GetName() == label {
				key = pair.GetValue()
			}
		}
		if sums == nil {
			sums = map[string]int64{}
		}
		sums[key] += *value
	}
	return sums
}

// flag is whether a family's value is not 0; nil when it is absent.
func flag(family *dto.MetricFamily) *bool {
	n := whole[int](family)
	if n == nil {
		return nil
	}
	raised := *n != 0
	return &raised
}

// whole is the value of a family with one series without labels; nil when it is absent or no number.
func whole[T int | int64](family *dto.MetricFamily) *T {
	if family == nil || len(family.GetMetric()) != 1 {
		return nil
	}
	metric := family.GetMetric()[0]
	value := metric.GetUntyped().GetValue()
	switch {
	case metric.GetGauge() != nil:
		value = metric.GetGauge().GetValue()
	case metric.GetCounter() != nil:
		value = metric.GetCounter().GetValue()
	}
	if math.IsNaN(value) || math.IsInf(value, 0) {
		return nil
	}
	n := T(value)
	return &n
}
