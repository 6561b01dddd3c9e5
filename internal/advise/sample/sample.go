// Package sample reads what the rules of package advise need from a broker. It sends GET requests only, one at a time.
package sample

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/broker"
)

// API is a management API.
type API interface {
	// Read returns the answer to GET /api/RESOURCE/NAMES….
	Read(ctx context.Context, resource string, names []string, query url.Values) (json.RawMessage, error)
}

// Kernel reads the cgroups of nodes that run on this machine.
type Kernel interface {
	Sample(ctx context.Context) ([]bench.Sample, error)
}

// Sampler reads a cluster twice.
type Sampler struct {
	API API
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
	statisticsOff bool
}

// Observe takes two readings, with a pause of duration between them. It fails if the overview, the nodes or the queues cannot be
// read. Any other failure is recorded in Observation.Inputs.
func (s Sampler) Observe(ctx context.Context, duration time.Duration) (*advise.Observation, error) {
	o := &session{Sampler: s, Observation: advise.Observation{Inputs: map[advise.Input]advise.Coverage{}}}
	if err := o.reading(ctx, &o.Before); err != nil {
		return nil, err
	}
	if err := s.Wait(ctx, duration); err != nil {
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
	o.bindings(ctx)
	o.Limits = whole[advise.VHostLimits](ctx, o, advise.Limits, "vhost-limits", "")
	o.deprecated(ctx)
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
	overview, err := o.overview(ctx, &r.Totals)
	switch {
	case broker.KindOf(err) == broker.Unauthorized:
		return fmt.Errorf("%w; check the user name and the password, and that the user has the monitoring or administrator tag", err)
	case err != nil && ctx.Err() == nil:
		return fmt.Errorf("%w; check that the URL is that of RabbitMQ's management API", err)
	case err != nil:
		return err
	}
	if r.Nodes, err = o.nodes(ctx, overview); err != nil {
		return err
	}
	if r.Queues, err = paged[advise.Queue](ctx, o, queues); err != nil {
		return err
	}
	r.Exchanges, _ = paged[advise.Exchange](ctx, o, exchanges) // paged records failures
	if o.statisticsOff {
		o.cover(advise.Connections, false, noStatistics)
		o.cover(advise.Channels, false, noStatistics)
	} else {
		r.Connections, _ = paged[advise.Connection](ctx, o, connections)
		r.Channels, _ = paged[advise.Channel](ctx, o, channels)
	}
	return ctx.Err()
}

func (o *session) nodes(ctx context.Context, overview overview) ([]advise.Node, error) {
	nodes, err := unpaged[advise.Node](ctx, o, "nodes", nodeColumns)
	switch {
	case broker.KindOf(err) == broker.Unauthorized:
		return nil, fmt.Errorf("%w; the user needs the monitoring or administrator tag", err)
	case err != nil:
		return nil, err
	case len(nodes) == 0:
		return nil, errors.New("read /api/nodes: the answer has no node")
	}
	o.cover(advise.Nodes, true, "")
	for i := range nodes {
		if n := &nodes[i]; !n.Running {
			o.cover(advise.Nodes, true, "node "+n.Name+" is not running")
		} else if n.Name == overview.Node {
			n.Metrics.Schedulers = overview.schedulers()
		}
	}
	o.metrics(ctx, nodes)
	o.kernel(ctx, nodes)
	return nodes, nil
}

type overview struct {
	advise.Totals
	Cluster       string `json:"cluster_name"`
	Node          string `json:"node"`
	Version       string `json:"rabbitmq_version"`
	Erlang        string `json:"erlang_full_version"`
	RatesMode     string `json:"rates_mode"`
	StatisticsOff bool   `json:"disable_stats"`
}

var smp = regexp.MustCompile(`\[smp:\d+:(\d+)\]`)

// schedulers that are online on the node that answered.
func (v overview) schedulers() advise.Number {
	if found := smp.FindStringSubmatch(v.Erlang); found != nil {
		if online, err := strconv.Atoi(found[1]); err == nil {
			return advise.Known(float64(online))
		}
	}
	return advise.Number{}
}

func (o *session) overview(ctx context.Context, totals *advise.Totals) (v overview, err error) {
	body, err := o.API.Read(ctx, "overview", nil, nil)
	if err != nil {
		return v, err
	}
	if decode(body, &v) != nil || v.Version == "" {
		return v, errors.New("the answer to /api/overview has no RabbitMQ version: check that the URL is that of the management API")
	}
	v.At = o.Now()
	*totals, o.Cluster, o.Version, o.statisticsOff = v.Totals, v.Cluster, v.Version, v.StatisticsOff
	switch {
	case v.StatisticsOff:
		o.cover(advise.Rates, false, noStatistics)
	case v.RatesMode == "none":
		o.cover(advise.Rates, false, "the broker does not count messages: management.rates_mode is none")
	default:
		o.cover(advise.Rates, true, "")
	}
	o.Capabilities, err = capabilitiesOf(v.Version)
	return v, err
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
	case o.statisticsOff:
		o.cover(advise.Consumers, false, noStatistics)
	case total > MaxConsumers:
		o.cover(advise.Consumers, false, fmt.Sprintf("the cluster has %.0f consumers, and the limit is %d", total, MaxConsumers))
	default:
		o.Consumers = whole[advise.Consumer](ctx, o, advise.Consumers, "consumers", consumerColumns)
	}
}

type policyReply struct {
	VHost      string         `json:"vhost"`
	Name       string         `json:"name"`
	Pattern    string         `json:"pattern"`
	ApplyTo    broker.ApplyTo `json:"apply-to"`
	Priority   int            `json:"priority"`
	Definition advise.Table   `json:"definition"`
}

func (o *session) policies(ctx context.Context) {
	definitions := map[[2]string]advise.Table{}
	for _, p := range whole[policyReply](ctx, o, advise.Policies, "policies", "") {
		definitions[[2]string{p.VHost, p.Name}] = p.Definition
		o.Policies = append(o.Policies, broker.Policy{
			VHost: p.VHost, Name: p.Name, Pattern: p.Pattern, ApplyTo: p.ApplyTo, Priority: p.Priority, Definition: p.Definition,
		})
	}
	if !o.statisticsOff || !o.Inputs[advise.Policies].Read {
		return
	}
	// Without statistics, versions before 4.2 report only the name of a queue's policy. That is enough where no operator policy exists.
	if operator, err := unpaged[policyReply](ctx, o, "operator-policies", ""); err != nil || len(operator) > 0 {
		return
	}
	for i := range o.After.Queues {
		switch q := &o.After.Queues[i]; {
		case q.Definition != nil || q.State == "down":
		case q.Policy == "":
			q.Definition = advise.Table{}
		default:
			q.Definition = definitions[[2]string{q.VHost, q.Policy}]
		}
	}
}

func (o *session) bindings(ctx context.Context) {
	type reply struct {
		VHost       string       `json:"vhost"`
		Source      string       `json:"source"`
		Destination string       `json:"destination"`
		Kind        string       `json:"destination_type"`
		Key         string       `json:"routing_key"`
		Arguments   advise.Table `json:"arguments"`
	}
	for _, b := range whole[reply](ctx, o, advise.Bindings, "bindings", "vhost,source,destination,destination_type,routing_key,arguments") {
		if b.Source != "" {
			o.Bindings = append(o.Bindings, broker.Binding{
				VHost: b.VHost, Source: b.Source, Destination: b.Destination, ToExchange: b.Kind == "exchange", RoutingKey: b.Key,
				Arguments: b.Arguments,
			})
		}
	}
}

func (o *session) deprecated(ctx context.Context) {
	if !o.Capabilities.DeprecatedFeatures {
		o.cover(advise.Deprecated, false, "RabbitMQ reports deprecated features from 3.13: only transient queues were checked")
		return
	}
	type reply struct {
		Name string `json:"name"`
	}
	for _, feature := range whole[reply](ctx, o, advise.Deprecated, "deprecated-features/used", "") {
		o.Deprecated = append(o.Deprecated, feature.Name)
	}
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
	query := url.Values{"msg_rates_age": {"600"}, "msg_rates_incr": {"5"}, "columns": {"message_stats.publish_details.samples"}}
	deadline := o.Now().Add(MaxListingTime)
	for _, q := range busiest {
		var reply struct {
			Stats struct {
				Details struct {
					Samples []advise.Point `json:"samples"`
				} `json:"publish_details"`
			} `json:"message_stats"`
		}
		body, err := o.API.Read(ctx, "queues", []string{q.VHost, q.Name}, query)
		if err == nil && decode(body, &reply) == nil && len(reply.Stats.Details.Samples) > 0 {
			o.Histories = append(o.Histories, advise.History{Queue: q.Name, Points: reply.Stats.Details.Samples})
		} else if !broker.IsNotFound(err) {
			o.cover(advise.Histories, true, "the broker did not report the history of some queues")
		}
		if o.Now().After(deadline) {
			o.cover(advise.Histories, true, fmt.Sprintf("only %d queue histories were read in %s", len(o.Histories), MaxListingTime))
			return
		}
	}
}
