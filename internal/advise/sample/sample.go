// Package sample reads what the rules of package advise need from a broker. It sends GET requests only, one at a time.
package sample

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Kernel reads the cgroups of nodes that run on this machine.
type Kernel interface {
	Sample(ctx context.Context) ([]bench.Sample, error)
}

// Sampler reads a cluster twice.
type Sampler struct {
	API broker.Client
	// Prometheus has the endpoints of the nodes, which Scraper reads. It and Kernel are optional.
	Prometheus []string
	Scraper    broker.Scraper
	Kernel     Kernel
	// Now is the clock, and Wait passes the time between the readings.
	Now  func() time.Time
	Wait func(context.Context, time.Duration) error
}

// Sleep is the Wait of a real clock.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// session is one call of Observe.
type session struct {
	Sampler
	advise.Observation
}

// Observe takes two readings, with a pause of duration between them, and a small one halfway. It fails if the overview, the nodes or the
// queues cannot be read. Any other failure is recorded in Observation.Inputs.
func (s Sampler) Observe(ctx context.Context, duration time.Duration) (*advise.Observation, error) {
	o := &session{Sampler: s, Observation: advise.Observation{Inputs: map[advise.Input]advise.Coverage{}}}
	if err := o.reading(ctx, &o.Before); err != nil {
		return nil, err
	}
	o.earlierBindings(ctx, &o.Before)
	if err := s.Wait(ctx, duration/2); err != nil {
		return nil, err
	}
	o.midpoint(ctx)
	if err := s.Wait(ctx, duration/2); err != nil {
		return nil, err
	}
	if err := o.reading(ctx, &o.After); err != nil {
		return nil, err
	}
	// The overview counts all queues, but the listing omits the vhosts that the user has no access to.
	listed := max(len(o.Before.Queues), len(o.After.Queues))
	if all := min(o.Before.Totals.Objects.Queues.Value, o.After.Totals.Objects.Queues.Value); float64(listed) < all {
		o.cover(advise.Queues, true,
			fmt.Sprintf("the broker listed %d of %.0f queues: check that the user has access to every vhost", listed, all))
	}
	o.consumers(ctx)
	o.policies(ctx)
	o.settings(ctx)
	o.histories(ctx)
	return &o.Observation, ctx.Err()
}

// cover records how much of an input was read. The worse of two readings counts.
func (o *session) cover(input advise.Input, read bool, gap string) {
	if old, seen := o.Inputs[input]; !seen || (old.Read && (!read || old.Gap == "")) {
		o.Inputs[input] = advise.Coverage{Read: read, Gap: gap}
	}
}

const noStatistics = "the broker's management statistics are disabled"

func (o *session) reading(ctx context.Context, r *advise.Reading) error {
	err := o.totals(ctx, r)
	switch {
	case broker.KindOf(err) == broker.Unauthorized:
		return fmt.Errorf("%w; check the user name and the password, and that the user has the monitoring or administrator tag", err)
	case err != nil && ctx.Err() == nil:
		return fmt.Errorf("%w; check that the URL is that of RabbitMQ's management API", err)
	case err != nil:
		return err
	}
	if err := o.nodesAndQueues(ctx, r, MaxQueues); err != nil {
		return err
	}
	r.Exchanges, _ = paged(o, advise.Exchanges, MaxExchanges, o.API.ExchangeStatistics(ctx)) // paged records failures
	if r.Totals.StatisticsOff {
		o.cover(advise.Connections, false, noStatistics)
		o.cover(advise.Channels, false, noStatistics)
	} else {
		r.Connections, _ = paged(o, advise.Connections, MaxConnections, o.API.ConnectionStatistics(ctx))
		r.Channels, _ = paged(o, advise.Channels, MaxChannels, o.API.ChannelStatistics(ctx))
	}
	o.links(ctx, r)
	r.StoppedVHosts, err = o.API.StoppedVHosts(ctx)
	o.covered(advise.VHosts, err)
	return ctx.Err()
}

// midpoint reads what tells a steady rise from a step, and current statistics from old ones.
func (o *session) midpoint(ctx context.Context) {
	err := o.totals(ctx, &o.Middle)
	if err == nil {
		err = o.nodes(ctx, &o.Middle)
	}
	o.covered(advise.Midpoint, err)
	o.links(ctx, &o.Middle)
	o.earlierBindings(ctx, &o.Middle)
}

func (o *session) earlierBindings(ctx context.Context, r *advise.Reading) {
	if len(o.Before.Queues) > MaxQueuesForBindings {
		o.cover(advise.EarlierBindings, false, fmt.Sprintf("the growth of bindings is checked only up to %d queues", MaxQueuesForBindings))
		return
	}
	var err error
	r.Bindings, err = o.API.AllBindings(ctx)
	o.covered(advise.EarlierBindings, err)
}

func (o *session) nodesAndQueues(ctx context.Context, r *advise.Reading, maxQueues int) error {
	err := o.nodes(ctx, r)
	if err != nil {
		return err
	}
	o.metrics(ctx, r.Nodes)
	o.kernel(ctx, r.Nodes)
	r.Queues, err = paged(o, advise.Queues, maxQueues, o.API.QueueStatistics(ctx))
	return err
}

func (o *session) nodes(ctx context.Context, r *advise.Reading) error {
	nodes, err := o.API.NodeStatistics(ctx)
	switch {
	case broker.KindOf(err) == broker.Unauthorized:
		return fmt.Errorf("%w; the user needs the monitoring or administrator tag", err)
	case err != nil:
		return err
	case len(nodes) == 0:
		return errors.New("read /api/nodes: the answer has no node")
	}
	o.cover(advise.Nodes, true, "")
	r.Nodes = make([]advise.Node, len(nodes))
	for i, n := range nodes {
		if r.Nodes[i].NodeStatistics, r.Nodes[i].At = n, o.Now(); !n.Running {
			o.cover(advise.Nodes, true, "node "+n.Name+" is not running")
		} else if n.Name == r.Totals.Node {
			r.Nodes[i].Metrics.Schedulers = r.Totals.Schedulers
		}
	}
	return nil
}

func (o *session) totals(ctx context.Context, r *advise.Reading) (err error) {
	if r.Totals, err = o.API.Totals(ctx); err != nil {
		return err
	}
	r.Totals.At, o.Cluster, o.Version = o.Now(), r.Totals.ClusterName, r.Totals.RabbitMQVersion
	switch {
	case r.Totals.StatisticsOff:
		o.cover(advise.Rates, false, noStatistics)
	case r.Totals.RatesMode == "none":
		o.cover(advise.Rates, false, "the broker does not count messages: management.rates_mode is none")
	default:
		o.cover(advise.Rates, true, "")
	}
	o.Capabilities, err = capabilitiesOf(o.Version)
	return err
}

// capabilitiesOf treats a release series that is newer than Warren as the newest one that it knows.
func capabilitiesOf(text string) (broker.Capabilities, error) {
	version, err := broker.ParseVersion(text)
	if err != nil {
		return broker.Capabilities{}, err
	}
	newest, err := broker.ParseVersion(broker.NewestLine)
	if err == nil && cmp.Or(cmp.Compare(version.Major, newest.Major), cmp.Compare(version.Minor, newest.Minor)) > 0 {
		version = newest
	}
	return broker.CapabilitiesOf(version)
}

func (o *session) consumers(ctx context.Context) {
	switch total := o.After.Totals.Objects.Consumers.Value; {
	case o.After.Totals.StatisticsOff:
		o.cover(advise.Consumers, false, noStatistics)
	case total > MaxConsumers:
		o.cover(advise.Consumers, false, fmt.Sprintf("the cluster has %.0f consumers, and the limit is %d", total, MaxConsumers))
	default:
		var err error
		o.Consumers, err = o.API.Subscriptions(ctx)
		o.covered(advise.Consumers, err)
	}
}

func (o *session) policies(ctx context.Context) {
	var err error
	o.Policies, err = o.API.AllPolicies(ctx)
	if o.covered(advise.Policies, err); err != nil || !o.After.Totals.StatisticsOff {
		return
	}
	// Without statistics, versions before 4.2 report only the name of a queue's policy. That is enough where no operator policy exists.
	if operator, err := o.API.AllOperatorPolicies(ctx); err != nil || len(operator) > 0 {
		return
	}
	definitions := map[[2]string]broker.Table{}
	for _, p := range o.Policies {
		definitions[[2]string{p.VHost, p.Name}] = p.Definition
	}
	for i := range o.After.Queues {
		switch q := &o.After.Queues[i]; {
		case q.Definition != nil || q.State == "down":
		case q.Policy == "" && q.State == "minority": // the name is also omitted while the leader is down
		case q.Policy == "":
			q.Definition = broker.Table{}
		default:
			q.Definition = definitions[[2]string{q.VHost, q.Policy}]
		}
	}
}

// settings reads the bindings, the limits of vhosts and the deprecated features in use.
func (o *session) settings(ctx context.Context) {
	var err error
	o.Bindings, err = o.API.AllBindings(ctx)
	o.covered(advise.Bindings, err)
	o.Limits, err = o.API.VHostLimits(ctx)
	o.covered(advise.Limits, err)
	if !o.Capabilities.DeprecatedFeatures {
		o.cover(advise.Deprecated, false, "RabbitMQ reports deprecated features from 3.13: only transient queues were checked")
		return
	}
	o.Deprecated, err = o.API.DeprecatedInUse(ctx)
	o.covered(advise.Deprecated, err)
}

// histories reads the last ten minutes of the queues that have received the most messages.
func (o *session) histories(ctx context.Context) {
	rates := o.Inputs[advise.Rates]
	o.cover(advise.Histories, rates.Read, cmp.Or(rates.Gap, o.Inputs[advise.Queues].Gap))
	busiest := slices.DeleteFunc(slices.Clone(o.After.Queues), func(q advise.Queue) bool {
		return q.Exclusive || q.Stats.Published.Value == 0
	})
	if !slices.ContainsFunc(busiest, func(q advise.Queue) bool { return advise.ClassOf(q.Name) != advise.ClassOf(busiest[0].Name) }) {
		return
	}
	slices.SortStableFunc(busiest, func(a, b advise.Queue) int { return cmp.Compare(b.Stats.Published.Value, a.Stats.Published.Value) })
	if len(busiest) > MaxHistories {
		o.cover(advise.Histories, true,
			fmt.Sprintf("only the %d busiest of %d queues with traffic were compared", MaxHistories, len(busiest)))
		busiest = busiest[:MaxHistories]
	}
	deadline := o.Now().Add(MaxListingTime)
	for _, q := range busiest {
		if points, err := o.API.PublishHistory(ctx, q.VHost, q.Name); err == nil && len(points) > 0 {
			o.Histories = append(o.Histories, advise.History{VHost: q.VHost, Queue: q.Name, Points: points})
		} else if !broker.IsNotFound(err) {
			o.cover(advise.Histories, true, "the broker did not report the history of some queues")
		}
		if o.Now().After(deadline) {
			o.cover(advise.Histories, true, fmt.Sprintf("only %d queue histories were read in %s", len(o.Histories), MaxListingTime))
			return
		}
	}
}
