package observe

import (
	"context"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/policy"
)

// clockReadInterval is the least time between two reads of a broker's nodes for its statistics interval.
const clockReadInterval = 2 * time.Second

// clockLifetime is the least time for which an unused broker's measurement is kept, however short the poll interval.
const clockLifetime = time.Minute

// statisticsInto measures how stale the statistics in a vhost may be.
func (b Broker) statisticsInto(ctx context.Context, v *policy.Vhost, notOlderThan time.Time) error {
	s, shared := b.snapshots, &b.shared.clock
	if recent := s.now().Add(-clockReadInterval); recent.Before(notOlderThan) {
		notOlderThan = recent
	}
	clock, _, err := shared.Get(ctx, s, notOlderThan, anything, func(ctx context.Context) (broker.StatisticsClock, error) {
		nodes, err := b.Nodes(ctx)
		return shared.last().Observe(nodes, s.now()), err
	})
	interval, measured := clock.Interval()
	v.SlowStatistics, v.StatisticsUnmeasured = interval, !measured
	return err
}
