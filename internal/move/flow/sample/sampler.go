// Package sample reads a broker's counters for a while, and returns them as a flow.Model. It sends only GET requests.
package sample

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The limits of a sample's length.
const (
	Shortest = 10 * time.Second
	Longest  = time.Hour
)

const (
	// Tick is how often RabbitMQ renews its statistics by default. Readings that are whole ticks apart are equally late.
	Tick = 5 * time.Second
	// mostIntervals between the readings of a sample.
	mostIntervals = 60
)

// Sampler takes samples of one cluster.
type Sampler struct {
	Broker interface {
		Traffic(context.Context) (broker.TrafficReading, error)
	}
	// Prometheus has the endpoint of each node, which Scraper reads. It may be empty.
	Prometheus []string
	Scraper    broker.Scraper

	Now  func() time.Time
	Wait func(context.Context, time.Duration) error
	// Progress is called before each wait.
	Progress func(elapsed time.Duration)
}

// Sample reads the counters until the length, rounded up to 5 s, has passed. The bindings are those of all vhosts.
func (s Sampler) Sample(ctx context.Context, length time.Duration, bindings []broker.Binding) (*flow.Model, error) {
	tally := flow.NewTally()
	start := s.Now()
	for {
		began := s.Now()
		reading, err := s.read(ctx)
		if err != nil {
			return nil, fmt.Errorf("sample the traffic: %w", err)
		}

		tally.Add(reading, began)
		elapsed := began.Sub(start)
		if elapsed >= length || tally.Unknown() != "" {
			return tally.Model(bindings), nil
		}

		// The broker may be overloaded, so it rests at least as long as a reading takes.
		rested := elapsed + 2*s.Now().Sub(began)
		due := min(length, elapsed.Truncate(Tick)+max(Tick, length/mostIntervals))
		if len(s.Prometheus) > 0 && elapsed < 3*Tick { // only consecutive readings show which process a channel is
			due = elapsed.Truncate(Tick) + Tick
		}
		next := (max(rested, due) + Tick - 1).Truncate(Tick)

		s.Progress(elapsed)
		if err := s.Wait(ctx, start.Add(next).Sub(s.Now())); err != nil {
			return nil, err
		}
	}
}

func (s Sampler) read(ctx context.Context) (broker.TrafficReading, error) {
	// These counters are live, so they are read first, closest to the time that the reading gets.
	processes := map[broker.Counter]float64{}
	for i, address := range s.Prometheus {
		page, err := s.Scraper.Scrape(ctx, address, "/metrics/detailed", broker.ProcessFamilies)
		if err != nil {
			return broker.TrafficReading{}, fmt.Errorf("endpoint %d of %d: %w", i+1, len(s.Prometheus), err)
		}
		maps.Copy(processes, page.ProcessCounters(cmp.Or(page.Node(), address)))
	}

	reading, err := s.Broker.Traffic(ctx)
	if reading.Counters != nil {
		maps.Copy(reading.Counters, processes)
	}
	return reading, err
}
