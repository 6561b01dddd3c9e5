// Command split measures how much capacity a ClusterSplit adds, and compares that with the gain that warren plan predicts.
//
// The operator runs against a real API server, and real single brokers with equal CPU limits stand for its clusters. The split and an
// unsplit control take turns under the same load. docs/design/traffic.md describes the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/operator"
)

type options struct {
	out, only          string
	version, queueType string
	cpus, sampleRate   float64
	size, rounds       int
	turn, sample       time.Duration
	poll, patience     time.Duration
}

// bench is what all workloads share.
type bench struct {
	options
	lab    *operator.Lab
	pool   *pool
	report figures.Report
}

func main() {
	var o options
	flag.StringVar(&o.out, "out", "out/bench/bench-split.json", "file for the results; the manifests and plans are written beside it")
	flag.StringVar(&o.only, "only", strings.Join(workloadNames(), ","), "workloads to run")
	flag.StringVar(&o.version, "version", "4.3.6", "RabbitMQ version of all brokers")
	flag.StringVar(&o.queueType, "queue-type", "quorum", "quorum or classic")
	flag.Float64Var(&o.cpus, "cpus", 0.25, "CPU limit of each broker; four of them and the load generator must fit on the machine")
	flag.IntVar(&o.size, "size", 1024, "bytes of a message")
	flag.IntVar(&o.rounds, "rounds", 3, "turns of the split, and as many of the control")
	flag.DurationVar(&o.turn, "turn", 6*time.Second, "how long the publishers send in a turn")
	flag.DurationVar(&o.sample, "sample", 15*time.Second, "--sample of warren plan")
	flag.Float64Var(&o.sampleRate, "sample-rate", 300, "deliveries per second during the sample; 0 saturates the source")
	flag.DurationVar(&o.poll, "poll", 30*time.Second, "--poll-interval of the operator during the turns")
	flag.DurationVar(&o.patience, "patience", 10*time.Minute, "time limit of one split with its turns")
	flag.Parse()

	figures.Main("bench-split", func(ctx context.Context) error { return run(ctx, o) })
}

func run(ctx context.Context, o options) (err error) {
	selected, err := selectWorkloads(o.only)
	if err != nil {
		return err
	}
	if o.rounds < 1 || o.cpus <= 0 || o.size < 0 {
		return errors.New("--rounds and --cpus must be positive, and --size cannot be negative")
	}

	lab, err := operator.NewLab()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lab.Close()) }()

	network, err := operator.NewNetwork(0)
	if err != nil {
		return err
	}
	defer network.Close()

	b := &bench{options: o, lab: lab, pool: &pool{version: o.version, cpus: o.cpus, network: network}}
	defer func() { err = errors.Join(err, b.report.Write(os.Stdout, o.out)) }()

	for _, group := range byVHost(selected) {
		if err := b.run(ctx, group); err != nil {
			return fmt.Errorf("%s: %w", group[0].vhost(), err)
		}
	}
	return nil
}

// run plans and measures each of the workloads that share one split.
func (b *bench) run(ctx context.Context, group []workload) (err error) {
	ctx, cancel := context.WithTimeout(ctx, b.patience)
	defer cancel()

	// Each split gets new brokers, since the remains of one would block the next.
	defer func() { err = errors.Join(err, b.pool.stop()) }()
	if err := b.pool.grow(0); err != nil {
		return err
	}

	advised := make([]*advice, len(group))
	for i, w := range group {
		for _, n := range []*node{b.pool.control(), b.pool.source()} {
			if err := n.declare(ctx, w, b.queueType); err != nil {
				return err
			}
		}
		advised[i], err = b.plan(ctx, w)
		if err != nil {
			return err
		}
	}
	if len(advised[0].split.Spec.Classes) == 1 {
		b.reportNoSplit(group[0])
		return nil
	}

	running := &runningSplit{bench: b, object: advised[0].split}
	defer func() { err = errors.Join(err, running.stop()) }()
	if err := running.start(ctx); err != nil {
		return err
	}
	for i, w := range group {
		if err := b.compare(ctx, w, advised[i], running); err != nil {
			return err
		}
	}
	return nil
}
