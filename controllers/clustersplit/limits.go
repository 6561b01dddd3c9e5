package clustersplit

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// observeLimits reads the limits of a cluster. c is nil for an external one. Connections are listed if they count, or with always.
func observeLimits(ctx context.Context, api broker.Client, c *v1alpha1.WorkloadCluster, nodes []broker.Node, always bool,
) (split.Limits, error) {
	out := split.LimitsOf(c)
	out.Nodes = nodes
	reported, err := api.VHostLimits(ctx)
	if out.Add(reported); err == nil && (always || out.CountsConnections()) {
		out.Connections, err = api.Connections(ctx)
	}
	if err == nil && out.ClusterQueues > 0 {
		var totals broker.Totals
		totals, err = api.Totals(ctx)
		out.AllQueues = int(totals.Objects.Queues.Value)
	}
	return out, err
}

// observeArrivals lists the connections of the source if only a target limits them.
func observeArrivals(ctx context.Context, source broker.Client, in *split.Input) (err error) {
	for _, t := range in.Targets {
		if t.Limits.CountsConnections() && !in.Source.Limits.CountsConnections() && in.Source.Reader == "" {
			in.Source.Limits.Connections, err = source.Connections(ctx)
			break
		}
	}
	return err
}

// carryLimits sets the limits that a target still lacks.
func carryLimits(ctx context.Context, api broker.Client, limits []broker.Limit) error {
	if len(limits) == 0 {
		return nil
	}
	has, err := api.VHostLimits(ctx)
	for _, limit := range limits {
		if err == nil && !(&split.Limits{VHosts: has}).Has(limit) {
			err = api.PutLimit(ctx, limit)
		}
	}
	return err
}

// checkLimits reports the limits that refuse applications while links or relays use a part of them.
func checkLimits(ctx context.Context, all members, retiring map[string]bool, out *Relayed) {
	for _, m := range all {
		if m.seen.Unreadable != "" || m.seen.Former || (retiring[m.seen.Key] && out.LeftOn[m.seen.Key] == 0) {
			continue
		}
		limits, err := observeLimits(ctx, m.Client, m.At.Cluster, m.seen.Nodes, false)
		if err != nil {
			out.Warnings = append(out.Warnings, fmt.Sprintf("the limits of %s are unknown: %v", m.seen.Name, err))
			continue
		}
		limits.VHosts = withoutHolds(limits.VHosts, out.Holds.Close[m.seen.Key])
		if m.seen.Key == relay.Source {
			limits.VHosts = withoutHolds(limits.VHosts, slices.Collect(maps.Keys(out.Retirement.Closures)))
		}
		var queues []broker.Queue
		for _, v := range m.seen.VHosts {
			queues = append(queues, v.Queues...)
		}
		// They come first, since they also explain a link that is down.
		out.Problems = append(limits.Exhausted(m.seen.Name, queues, m.seen.Key != relay.Source), out.Problems...)
	}
}
