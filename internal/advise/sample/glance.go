package sample

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/internal/advise"
)

// The limits of a Glance.
const (
	GlanceQueues    = 2000
	GlanceConsumers = 2000
	GlanceExchanges = 2000
)

// Glance is the cheap part of Observe, for a caller that reads a cluster periodically: one reading of the overview, the nodes, the first
// GlanceQueues queues, the policies, the links, the consumers if they are few, and the first GlanceExchanges exchanges if the broker has
// ever dropped an unroutable message. That is 15 requests at most. The Observation starts at before.
func (s Sampler) Glance(ctx context.Context, before advise.Reading) (*advise.Observation, error) {
	o := &session{Sampler: s, Observation: advise.Observation{Inputs: map[advise.Input]advise.Coverage{}, Before: before}}
	if err := o.totals(ctx, &o.After); err != nil {
		return nil, err
	}
	if err := o.nodesAndQueues(ctx, &o.After, GlanceQueues); err != nil {
		return nil, err
	}
	if total := o.After.Totals.Objects.Consumers; total.Known && total.Value <= GlanceConsumers {
		o.consumers(ctx)
	}
	if o.After.Totals.Stats.Dropped.Value > 0 {
		o.After.Exchanges, _ = paged(o, advise.Exchanges, GlanceExchanges, o.API.ExchangeStatistics(ctx)) // paged records failures
	}
	o.policies(ctx)
	o.links(ctx, &o.After)
	return &o.Observation, ctx.Err()
}

// Counters reduces a reading to what the next Glance needs of it.
func Counters(r advise.Reading) advise.Reading {
	r.Queues = slices.Clone(r.Queues)
	for i, q := range r.Queues {
		r.Queues[i] = advise.Queue{Stamp: q.Stamp, VHost: q.VHost, Name: q.Name, Messages: q.Messages, Ready: q.Ready,
			ReadyBytes: q.ReadyBytes, Online: q.Online,
			Consumers: q.Consumers, Stats: q.Stats, State: q.State, Mirrors: q.Mirrors, SynchronisedMirrors: q.SynchronisedMirrors}
	}
	r.Exchanges = slices.DeleteFunc(slices.Clone(r.Exchanges), func(e advise.Exchange) bool { return !e.Stats.In.Known })
	return r
}
