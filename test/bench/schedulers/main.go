// Command schedulers lets mode Auto search on a real RabbitMQ under load, and measures its choice against every fixed count of its range.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/test/bench/figures"
)

type options struct {
	out, version, cases   string
	most, rounds, seconds int
}

// trial is one load on a node with one CPU limit.
type trial struct {
	name, load string
	spec       v1alpha1.WorkloadClusterSpec
}

func main() {
	var o options
	flag.StringVar(&o.out, "out", "out/bench/bench-schedulers.json", "file for the figures")
	flag.StringVar(&o.version, "version", "4.3.6", "RabbitMQ version")
	flag.StringVar(&o.cases, "cases", "classic:1,quorum:1,classic:1500m", "LOAD:CPU-LIMIT, separated by commas")
	flag.IntVar(&o.most, "max", 4, "erlang.schedulers.max, from 2 to 64")
	flag.IntVar(&o.rounds, "rounds", 6, "turns of each fixed count")
	flag.IntVar(&o.seconds, "seconds", 3, "measured seconds of a turn")
	flag.Parse()
	figures.Main("bench-schedulers", func(ctx context.Context) error { return run(ctx, o) })
}

func (o options) trials() (all []trial, err error) {
	if o.most < 2 || o.most > 64 || o.rounds < 1 || o.seconds < 1 {
		return nil, errors.New("--max must be from 2 to 64, and --rounds and --seconds at least 1")
	}
	for text := range strings.SplitSeq(o.cases, ",") {
		load, cpu, _ := strings.Cut(text, ":")
		limit, err := resource.ParseQuantity(cpu)
		if err != nil || limit.MilliValue() < 100 || loads[load] == nil {
			return nil, fmt.Errorf("--cases: %q is not classic:LIMIT or quorum:LIMIT with a CPU limit of at least 100m", text)
		}
		t := trial{name: fmt.Sprintf("%s on %g CPUs", load, limit.AsApproximateFloat64()), load: load}
		t.spec.Resources.Limits.CPU = limit
		t.spec.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto, Max: new(int32(o.most))}
		all = append(all, t)
	}
	return all, nil
}

func run(ctx context.Context, o options) error {
	trials, err := o.trials()
	if err != nil {
		return err
	}
	var report figures.Report
	for _, t := range trials {
		progress.Say("%s", t.name)
		if failed := o.measure(ctx, t, &report); failed != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", t.name, failed))
		}
		if ctx.Err() != nil {
			break
		}
	}
	return errors.Join(err, report.Write(os.Stdout, o.out))
}

func (o options) measure(ctx context.Context, t trial, report *figures.Report) (err error) {
	n, err := start(o.version, t.spec)
	defer func() { err = errors.Join(err, n.Stop()) }()
	if err != nil {
		return err
	}
	return n.under(ctx, t.load, func(ctx context.Context, load traffic) error {
		if _, err := load.rate(ctx, warmUpSeconds); err != nil {
			return err
		}
		found, err := n.search(ctx, t.spec)
		if err != nil {
			return err
		}
		rates, err := o.fixedCounts(ctx, n, load)
		if err == nil {
			t.judge(report, found, rates)
		}
		return err
	})
}

// fixedCounts measures each count once in every round. The order is reversed in every second round, so that drift favours none.
func (o options) fixedCounts(ctx context.Context, n node, load traffic) (map[int32]figures.Series, error) {
	var counts []int32
	for count := range int32(o.most) {
		counts = append(counts, count+1)
	}
	rates := map[int32]figures.Series{}
	for range o.rounds {
		for _, count := range counts {
			if err := n.set(count); err != nil {
				return nil, err
			}
			rate, err := load.rate(ctx, o.seconds)
			if err != nil {
				return nil, err
			}
			rates[count] = append(rates[count], rate)
		}
		slices.Reverse(counts)
	}
	return rates, nil
}

// judge compares the count that the search found with the count of the highest median, and with that of mode FromCPULimit.
func (t trial) judge(report *figures.Report, found tuning.SearchStep, rates map[int32]figures.Series) {
	best := int32(1)
	for count := int32(1); rates[count] != nil; count++ {
		report.AddSeries(fmt.Sprintf("%s, %d schedulers", t.name, count), rates[count], "messages/s", figures.Goal{},
			fmt.Sprintf("turns %.0f", rates[count]))
		if rates[count].Median() > rates[best].Median() {
			best = count
		}
	}
	var steps []string
	for _, change := range slices.Backward(found.Changes) {
		steps = append(steps, fmt.Sprintf("%s -> %s %s: %s", change.From, change.To, change.Verdict, change.Reason))
	}
	report.Add(t.name+", comparisons", float64(found.Search.Steps), "comparisons", figures.AtMost(5), strings.Join(steps, "; "))
	against := func(name string, count int32, goal figures.Goal) {
		report.Add(t.name+", Auto / "+name, rates[found.Search.Count].Median()/rates[count].Median(), "×", goal,
			fmt.Sprintf("%d against %d schedulers", found.Search.Count, count))
	}
	against("best fixed count", best, figures.AtLeast(0.95))
	t.spec.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersFromCPULimit}
	if count := *tuning.Decide(t.spec).Schedulers; rates[count] != nil {
		against("FromCPULimit", count, figures.Goal{})
	}
}
