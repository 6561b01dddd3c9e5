package sample

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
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
		page, err := o.Scraper.Scrape(ctx, address, "/metrics", "")
		r := page.Runtime()
		switch n := nodeNamed(nodes, r.Node); {
		case err != nil:
		case r.Node == "":
			err = errors.New("the answer does not have RabbitMQ's metrics")
		case n == nil:
			err = fmt.Errorf("it belongs to node %q, which is not in this cluster", r.Node)
		default:
			n.Metrics = advise.Metrics{
				Schedulers: broker.NumberOf(r.SchedulersOnline), ProcessorsAvailable: broker.NumberOf(r.ProcessorsAvailable),
				CPUTime: broker.NumberOf(r.CPUTime), WallTime: broker.NumberOf(r.WallTime),
				Messages: broker.NumberOf(r.SizedMessages), SmallMessages: broker.NumberOf(r.SmallMessages),
				RaftWritten: broker.NumberOf(r.RaftWritten), RaftSnapshot: broker.NumberOf(r.RaftSnapshot), Losses: r.Losses,
			}
			continue
		}
		o.cover(advise.Runtime, true, fmt.Sprintf("Prometheus endpoint %d of %d: %v", i+1, len(o.Prometheus), err))
	}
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
			At: o.Now(), CPULimit: broker.NumberOf(s.CPULimitCores), CPUSeconds: broker.NumberOf(s.CPUSecondsTotal),
			Periods: broker.NumberOf(s.CPUPeriodsTotal), ThrottledPeriods: broker.NumberOf(s.CPUThrottledPeriodsTotal),
		}
	}
}
