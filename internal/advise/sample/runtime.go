package sample

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/broker"
)

func nodeNamed(nodes []advise.Node, name string) *advise.Node {
	if i := slices.IndexFunc(nodes, func(n advise.Node) bool { return n.Name == name }); i >= 0 {
		return &nodes[i]
	}
	return nil
}

func (o *session) metrics(ctx context.Context, nodes []advise.Node) {
	o.cover(advise.Runtime, true, "")
	for i, address := range o.Prometheus {
		name, metrics, err := o.scrape(ctx, address)
		if n := nodeNamed(nodes, name); err == nil && n != nil {
			n.Metrics = metrics
			continue
		}
		if err == nil {
			err = fmt.Errorf("it belongs to node %q, which is not in this cluster", name)
		}
		o.cover(advise.Runtime, true, fmt.Sprintf("Prometheus endpoint %d of %d: %v", i+1, len(o.Prometheus), err))
	}
}

// Series are the prefixes of the Prometheus series that are used.
var Series = []string{
	"rabbitmq_identity_info", "rabbitmq_message_size_bytes_", "erlang_vm_schedulers_online", "erlang_vm_logical_processors_available",
	"erlang_vm_statistics_runtime_", "erlang_vm_statistics_wallclock_time_",
}

// Relevant keeps the lines of Series. Without their TYPE lines, they are parsed as untyped.
func Relevant(page []byte) (kept []byte) {
	for line := range bytes.Lines(page) {
		if slices.ContainsFunc(Series, func(prefix string) bool { return bytes.HasPrefix(line, []byte(prefix)) }) {
			kept = append(kept, line...)
		}
	}
	return kept
}

func (o *session) scrape(ctx context.Context, address string) (node string, m advise.Metrics, err error) {
	text, err := o.Scraper.Scrape(ctx, address, "/metrics", "")
	if err != nil {
		return "", m, err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(Relevant(text)))
	identity := families["rabbitmq_identity_info"].GetMetric()
	if err != nil || len(identity) == 0 {
		return "", m, errors.New("the answer does not have RabbitMQ's metrics")
	}
	// sum adds the series of these families that have no bucket bound, or this one.
	sum := func(bound string, names ...string) (n advise.Number) {
		for _, name := range names {
			for _, series := range families[name].GetMetric() {
				if value := series.GetUntyped().GetValue(); label(series, "le") == bound && value >= 0 && value < 1<<63 {
					n = broker.Known(n.Value + value)
				}
			}
		}
		return n
	}
	return label(identity[0], "rabbitmq_node"), advise.Metrics{
		Schedulers:          sum("", "erlang_vm_schedulers_online"),
		ProcessorsAvailable: sum("", "erlang_vm_logical_processors_available"),
		CPUTime:             sum("", "erlang_vm_statistics_runtime_milliseconds", "erlang_vm_statistics_runtime_seconds_total"),
		WallTime: sum("", "erlang_vm_statistics_wallclock_time_milliseconds",
			"erlang_vm_statistics_wallclock_time_seconds_total"),
		Messages:      sum("", "rabbitmq_message_size_bytes_count"),
		SmallMessages: sum("1000000", "rabbitmq_message_size_bytes_bucket"),
	}, nil
}

func label(series *dto.Metric, name string) string {
	for _, pair := range series.GetLabel() {
		if pair.GetName() == name {
			return pair.GetValue()
		}
	}
	return ""
}

func (o *session) kernel(ctx context.Context, nodes []advise.Node) {
	if o.Kernel == nil {
		return
	}
	samples, err := o.Kernel.Sample(ctx)
	if err != nil {
		o.cover(advise.Runtime, true, err.Error())
	}
	for _, s := range samples {
		n := nodeNamed(nodes, s.Node)
		if n == nil {
			o.cover(advise.Runtime, true, fmt.Sprintf("--pid or --cgroup names node %q, which is not in this cluster", s.Node))
			continue
		}
		n.Kernel = advise.Kernel{
			At: o.Now(), CPULimit: number(s.CPULimitCores), CPUSeconds: number(s.CPUSecondsTotal),
			Periods: number(s.CPUPeriodsTotal), ThrottledPeriods: number(s.CPUThrottledPeriodsTotal),
		}
	}
}

func number(value *float64) advise.Number {
	if value == nil {
		return advise.Number{}
	}
	return broker.Known(*value)
}
