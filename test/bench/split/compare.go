package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/test/bench/figures"
)

const warmUp = time.Second

// side is the control or the split.
type side struct {
	name      string
	clusters  map[string]*node
	places    placement
	generator generator
	turns     []turn
}

// turn lasts from the first publish to the last delivery.
type turn struct {
	rate float64
	cpus cpuTimes
	// waiting is the share of the sending time in which the generator waited for the brokers.
	waiting float64
}

func (t turn) busiest() float64 { return slices.Max(slices.Collect(maps.Values(t.cpus.brokers))) }

// cost is the CPU time of the busiest broker for one published message, in microseconds.
func (t turn) cost() float64 { return 1e6 * t.busiest() / t.rate }

// compare connects each application as the plan lists it, and lets the split and the control take turns.
func (b *bench) compare(ctx context.Context, w workload, a *advice, running *runningSplit) (err error) {
	control := &side{name: "control", clusters: map[string]*node{"control": b.pool.control()}, places: allOn(b.pool.control(), w)}
	divided := &side{name: "split", clusters: running.clusters, places: placement{}}

	var unadvised []string
	for _, application := range w.applications() {
		service, printed := a.service(application)
		if !printed {
			unadvised = append(unadvised, application)
		}
		divided.places[application], err = running.resolve(ctx, service)
		if err != nil {
			return err
		}
	}

	sides := []*side{control, divided}
	for _, s := range sides {
		defer s.generator.close()
		if err := s.generator.connect(w, s.places, b.size); err != nil {
			return err
		}
		if _, err := s.measure(ctx, warmUp); err != nil {
			return err
		}
	}

	for range b.rounds {
		for _, s := range sides {
			t, err := s.measure(ctx, b.turn)
			if err != nil {
				return err
			}
			s.turns = append(s.turns, t)
			progress.Say("%s, %s: %.0f messages per second with %.2f CPUs on the busiest broker", w.name, s.name, t.rate, t.busiest())
		}
		slices.Reverse(sides)
	}

	b.reportGain(w, a, control, divided)
	b.report.Add(w.name+": applications without a Service", float64(len(unadvised)), "", figures.AtMost(0), strings.Join(unadvised, ", "))
	b.reportSide(w, control)
	b.reportSide(w, divided)
	return nil
}

func (s *side) measure(ctx context.Context, length time.Duration) (turn, error) {
	before, err := readCPUTimes(s.clusters)
	if err != nil {
		return turn{}, err
	}

	sending, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	began := time.Now()
	result, err := s.generator.send(ctx, sending.Done(), 0)
	if err != nil {
		return turn{}, err
	}
	elapsed := time.Since(began).Seconds()

	after, err := readCPUTimes(s.clusters)
	return turn{
		rate: float64(result.messages) / elapsed, cpus: after.since(before, elapsed),
		waiting: min(1, result.waited.Seconds()/length.Seconds()),
	}, err
}

func (s *side) series(value func(turn) float64) (values figures.Series) {
	for _, t := range s.turns {
		values = append(values, value(t))
	}
	return values
}

func (b *bench) reportGain(w workload, a *advice, control, divided *side) {
	var gains, byCPU figures.Series
	for i, t := range divided.turns {
		gains = append(gains, t.rate/control.turns[i].rate)
		byCPU = append(byCPU, control.turns[i].cost()/t.cost())
	}

	goal := figures.AtLeast(1)
	if w.badLayout {
		goal = figures.Goal{}
	}
	b.report.AddSeries(w.name+": gain", gains, "times", goal, fmt.Sprintf("%d clusters, %s queues, %d bytes; %.2f by CPU time per message",
		len(a.split.Spec.Classes), b.queueType, b.size, byCPU.Median()))
	if w.divisible > 0 {
		b.report.Add(w.name+": gain per cluster", gains.Median()/float64(w.divisible), "times", figures.AtLeast(0.9), "")
	}

	forecast := a.plan.Load.Forecast
	b.report.Add(w.name+": predicted by measured gain", forecast.Gain/gains.Median(), "ratio", figures.Within(0.25),
		fmt.Sprintf("the plan printed %.2f, with %.0f%% crossing", forecast.Gain, 100*forecast.Crossing))
}

// reportNoSplit has nothing to measure: the user keeps the one broker.
func (b *bench) reportNoSplit(w workload) {
	b.report.Add(w.name+": suggested clusters", 1, "", figures.AtLeast(float64(max(1, w.divisible))), "--suggest advises against a split")
}

// reportSide also shows whether the gain is valid: a broker's CPU limit must have been the bottleneck, and not the generator or the machine.
func (b *bench) reportSide(w workload, s *side) {
	name := w.name + ", " + s.name
	var used []string
	for _, cluster := range slices.Sorted(maps.Keys(s.clusters)) {
		cpus := s.series(func(t turn) float64 { return t.cpus.brokers[cluster] })
		used = append(used, fmt.Sprintf("%s %.2f", cluster, cpus.Median()))
	}

	b.report.AddSeries(name+": rate", s.series(func(t turn) float64 { return t.rate }), "messages/s", figures.Goal{},
		fmt.Sprintf("%.0f µs of the busiest broker's CPU for each", s.series(turn.cost).Median()))
	b.report.AddSeries(name+": busiest broker", s.series(func(t turn) float64 { return t.busiest() / b.cpus }), "of its limit",
		figures.AtLeast(0.9), "CPUs: "+strings.Join(used, ", "))

	generator := s.series(func(t turn) float64 { return t.cpus.generator })
	idle := s.series(func(t turn) float64 { return t.cpus.idle })
	b.report.AddSeries(name+": generator waits for brokers", s.series(func(t turn) float64 { return t.waiting }), "of the time",
		figures.AtLeast(0.25), fmt.Sprintf("CPUs: generator %.2f, idle %.2f", generator.Median(), idle.Median()))
}
