package observe

import (
	"cmp"
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// clockReadInterval is the least time between two reads of a broker's nodes for its statistics interval.
const clockReadInterval = 2 * time.Second

// clockLifetime is the least time for which an unused broker's measurement is kept, however short the poll interval.
const clockLifetime = time.Minute

// statisticsInto measures how stale the statistics in a vhost may be.
func (b Broker) statisticsInto(ctx context.Context, v *topology.Vhost, notOlderThan time.Time) error {
	if recent := b.snapshots.now().Add(-clockReadInterval); recent.Before(notOlderThan) {
		notOlderThan = recent
	}
	interval, measured, err := b.statisticsInterval(ctx, notOlderThan)
	v.SlowStatistics, v.StatisticsUnmeasured = interval, !measured
	return err
}

func (b Broker) statisticsInterval(ctx context.Context, notOlderThan time.Time) (slow time.Duration, measured bool, err error) {
	s, shared := b.snapshots, &b.shared.clock
	clock, _, err := shared.Get(ctx, s, notOlderThan, anything, func(ctx context.Context) (broker.StatisticsClock, error) {
		nodes, err := b.Nodes(ctx)
		return shared.last().Observe(nodes, s.now()), err
	})
	slow, measured = clock.Interval()
	if bound, known := clock.AtMost(); known && !measured {
		return bound, true, err
	}
	return slow, measured, err
}

// measureReads are a second apart. They span two collections at RabbitMQ's default interval, or prove that the interval is longer.
const measureReads = 10

// MeasureStatistics waits until the statistics interval is measured, which reads that are a poll interval apart never achieve.
func (b Broker) MeasureStatistics(ctx context.Context) error {
	var notOlderThan time.Time
	var failure error
	reads := wait.Backoff{Duration: time.Second, Steps: measureReads}

	// An interval that is still unknown after the last read is no failure.
	_ = wait.ExponentialBackoffWithContext(ctx, reads, func(ctx context.Context) (bool, error) {
		slow, measured, err := b.statisticsInterval(ctx, notOlderThan)
		failure = err
		notOlderThan = b.snapshots.now()
		return measured || slow > 0, err
	})
	return cmp.Or(failure, ctx.Err())
}
