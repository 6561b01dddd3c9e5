package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/brokers"
)

// comparison runs the scenario Classic with Warren's generator and with PerfTest, in turns on one broker.
type comparison struct {
	jars           string
	runs           int
	warmUp, window time.Duration
	rate           float64
}

// reading is the result of one run. Rates are in messages per second, latencies in milliseconds.
type reading struct {
	published, consumed float64
	// p50 and p99 are what the tool reports; sentP50 and sentP99 count from the actual send.
	p50, p99, sentP50, sentP99 float64
}

// pair is two consecutive runs.
type pair struct{ warren, perfTest reading }

func (c comparison) measure(ctx context.Context, version string) (rows []figures.Row, err error) {
	// With one scheduler, the broker leaves a core of a two-core machine to the generator.
	node, err := brokers.Start(version, fmt.Sprintf("lg-perftest-%d", os.Getpid()),
		"--plugins", "rabbitmq_management,rabbitmq_prometheus", "--erl-args", "+S 1:1")
	defer func() { _ = node.Stop() }()
	if err != nil {
		return nil, err
	}
	s, err := bench.Builtin("Classic")
	if err != nil {
		return nil, err
	}
	s.WarmUp, s.Duration, s.Runs = bench.Duration(c.warmUp), bench.Duration(c.window), 1
	pairs, err := c.alternate(ctx, node, s)
	if err != nil {
		return nil, err
	}
	rows = closedLoopRows(pairs)
	if c.rate == 0 {
		return rows, nil
	}
	s.Load = bench.Load{Mode: bench.OpenLoop, Rate: c.rate}
	if pairs, err = c.alternate(ctx, node, s); err != nil {
		return rows, err
	}
	return append(rows, fixedRateRows(pairs, c.rate)...), nil
}

// alternate changes the order in every round, so that a drift of the machine favours neither tool.
func (c comparison) alternate(ctx context.Context, node *brokers.Broker, s bench.Scenario) (pairs []pair, err error) {
	pairs = make([]pair, c.runs)
	for turn := range 2 * c.runs {
		tool, into := "Warren", &pairs[turn/2].warren
		if turn%2 == turn/2%2 {
			*into, err = warren(ctx, node, s)
		} else {
			tool, into = "PerfTest", &pairs[turn/2].perfTest
			*into, err = perfTest(ctx, c.jars, node.AMQP, s)
		}
		if err != nil {
			return nil, err
		}
		if !(into.consumed > 0 && into.p50 > 0) {
			return nil, fmt.Errorf("%s consumed no message", tool)
		}
		fmt.Fprintf(os.Stderr, "%s loop, %s: %.0f published and %.0f consumed per second, P50 %.3g ms, P99 %.3g ms\n",
			s.Load.Mode, tool, into.published, into.consumed, into.p50, into.p99)
	}
	return pairs, nil
}

// warren runs a scenario as warren bench run --management does: in its own vhost, and sampling the broker.
func warren(ctx context.Context, node *brokers.Broker, s bench.Scenario) (reading, error) {
	endpoint, err := load.ParseEndpoint(node.AMQP)
	if err != nil {
		return reading{}, err
	}
	client, err := management.NewConnector(management.Options{}).Connect(node.Target())
	if err != nil {
		return reading{}, err
	}
	api := client.(load.API)
	results, err := load.Benchmark{
		API: api, Policies: client, Owner: node.Username, Endpoint: endpoint, Scenarios: []bench.Scenario{s},
		Sources: func(vhost string) []load.Source { return []load.Source{load.Management{API: api, VHost: vhost}} },
	}.Do(ctx)
	if err != nil {
		return reading{}, err
	}
	run := results[0].Runs[0]
	f := run.Figures
	if !run.Validity.Valid || f.Latency == nil || f.Latency.P99Seconds == nil {
		return reading{}, fmt.Errorf("the run is invalid, or too short for its P99: %v", run.Validity.Reasons)
	}
	return reading{
		published: f.PublishedPerSecond, consumed: f.ConsumedPerSecond, p50: 1000 * *f.Latency.P50Seconds, p99: 1000 * *f.Latency.P99Seconds,
		sentP50: 1000 * *f.Uncorrected.P50Seconds, sentP99: 1000 * *f.Uncorrected.P99Seconds,
	}, nil
}

func closedLoopRows(pairs []pair) []figures.Row {
	const name = "closed loop, "
	return slices.Concat(
		compared(pairs, name+"consumed", "messages/s", figures.Within(0.10), func(r reading) float64 { return r.consumed }),
		compared(pairs, name+"published", "messages/s", figures.Goal{}, func(r reading) float64 { return r.published }),
		compared(pairs, name+"P50", "ms", figures.Goal{}, func(r reading) float64 { return r.p50 }))
}

func fixedRateRows(pairs []pair, rate float64) []figures.Row {
	name := fmt.Sprintf("%.0f/s, ", rate)
	return slices.Concat(
		compared(pairs, name+"consumed", "messages/s", figures.Within(0.10), func(r reading) float64 { return r.consumed }),
		compared(pairs, name+"P50", "ms", figures.Within(0.25), func(r reading) float64 { return r.p50 }),
		compared(pairs, name+"P99", "ms", figures.Within(0.25), func(r reading) float64 { return r.p99 }),
		compared(pairs, name+"P50 from the actual send", "ms", figures.Goal{}, func(r reading) float64 { return r.sentP50 }),
		compared(pairs, name+"P99 from the actual send", "ms", figures.Goal{}, func(r reading) float64 { return r.sentP99 }))
}

// compared gives the median of each tool, and the median of the pairs' ratios with the goal.
func compared(pairs []pair, name, unit string, goal figures.Goal, of func(reading) float64) []figures.Row {
	var ours, theirs, ratios figures.Series
	for _, p := range pairs {
		ours, theirs, ratios = append(ours, of(p.warren)), append(theirs, of(p.perfTest)), append(ratios, of(p.warren)/of(p.perfTest))
	}
	return []figures.Row{
		rowOf(ours, name+", Warren", unit, figures.NoGoal, true), rowOf(theirs, name+", PerfTest", unit, figures.NoGoal, true),
		rowOf(ratios, name+", Warren / PerfTest", "×", figures.NoGoal, true).With(goal),
	}
}
