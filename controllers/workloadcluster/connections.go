package workloadcluster

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// connectionsPerPoll is how many connections may be listed for each poll interval. A longer list is reused for up to lookEvery intervals,
// because it costs the broker seconds of CPU time.
const connectionsPerPoll = 5000

// listenerCount is the last listing of a cluster's connections.
type listenerCount struct {
	at     time.Time
	listed int
	// busiest are the connections of the busiest limited listener, by node name.
	busiest map[string]int64
}

func (last listenerCount) reusable(now time.Time, poll time.Duration) bool {
	polls := min(last.listed/connectionsPerPoll, lookEvery)
	return now.Sub(last.at) < time.Duration(polls)*poll
}

// connections counts the connections that connections.maxPerNode limits. The metrics have only each node's total, so the connections are
// listed once a total has reached the limit.
func (r *Reconciler) connections(ctx context.Context, s *state) error {
	h := r.histories.of(s.Object)
	limit, limited := connectionLimit(s.Object)
	mayBeFull := func(node broker.Runtime) bool { return node.Connections != nil && *node.Connections >= limit }
	if !limited || !slices.ContainsFunc(slices.Collect(maps.Values(s.Runtime)), mayBeFull) {
		h.listeners = listenerCount{}
		return nil
	}

	if !h.listeners.reusable(r.Now(), r.PollInterval) {
		// A failure is no error of the reconcile: the condition reports the totals instead.
		h.listeners, _ = r.countListeners(ctx, s)
	}
	s.BusiestListeners = h.listeners.busiest
	return nil
}

func (r *Reconciler) countListeners(ctx context.Context, s *state) (listenerCount, error) {
	version, err := broker.ParseVersion(s.Broker.Overview.RabbitMQVersion)
	if err != nil {
		return listenerCount{}, err
	}
	can, err := broker.CapabilitiesOf(version)
	if err != nil {
		return listenerCount{}, err
	}
	api, err := r.Reader.Connect(ctx, s.Object)
	if err != nil {
		return listenerCount{}, err
	}

	connections, err := api.ConnectionNames(ctx)
	if err != nil {
		return listenerCount{}, err
	}
	return listenerCount{at: r.Now(), listed: len(connections), busiest: can.BusiestListeners(connections)}, nil
}
