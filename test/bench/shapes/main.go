// Command shapes measures how the CPU time and the memory of every command and reconciler grow with their input. It runs the warren
// binary against generated brokers, at a usual size and at ten times that.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/operator"
	"github.com/warren-mq/warren/test/shapes"
)

const (
	growth = 10
	// mostGrowth is the goal for the cost of the larger input.
	mostGrowth = 12
)

type bench struct {
	*operator.Lab
	out, binary, dir string
	services         int
	seed             uint64
	random, operated int
	known            bool
	only             *regexp.Regexp
	patience         time.Duration
	report           figures.Report
}

func main() {
	b := &bench{}
	flag.StringVar(&b.out, "out", "out/bench/bench-shapes.json", "file for the figures")
	flag.StringVar(&b.binary, "binary", "", "warren binary to measure (default: that of this checkout)")
	flag.IntVar(&b.services, "services", 400, "usual size: services, each with one to four queues")
	flag.Uint64Var(&b.seed, "seed", 2, "seed of the first random shape")
	flag.IntVar(&b.random, "random", 8, "random shapes")
	flag.IntVar(&b.operated, "operated", 1, "how many of the random shapes the reconcilers get too")
	flag.BoolVar(&b.known, "known", true, "also measure the known shapes, and what does not depend on a shape")
	flag.DurationVar(&b.patience, "patience", 3*time.Minute, "how long one command or reconciler may take")
	only := flag.String("only", "", "regular expression for the commands and Kinds to measure")
	flag.Parse()

	figures.Main("bench-shapes", func(ctx context.Context) (err error) {
		if b.only, err = regexp.Compile(*only); err != nil {
			return err
		}
		return b.run(ctx)
	})
}

func (b *bench) run(ctx context.Context) (err error) {
	if b.dir, err = os.MkdirTemp("", "warren-shapes-"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(b.dir) }()

	if b.Lab, err = operator.NewLab(); err != nil {
		return err
	}
	defer func() { _ = b.Close() }()
	if b.binary != "" {
		b.UseBinary(b.binary)
	}

	var failures []error
	if b.known {
		for _, name := range slices.Sorted(maps.Keys(shapes.Known)) {
			failures = append(failures, b.measureCommands(ctx, name, shapes.Known[name]))
		}
		failures = append(failures, b.measureFiles(ctx), b.measureScenes(ctx, "objects", shapes.Shape{}, objectScenes))
	}
	for i := range b.random {
		seed := b.seed + uint64(i)
		name, shape := fmt.Sprint("seed ", seed), shapes.Random(seed)
		fmt.Fprintf(os.Stderr, "%s is %s\n", name, shape)

		failures = append(failures, b.measureCommands(ctx, name, shape))
		if i < b.operated {
			failures = append(failures, b.measureScenes(ctx, name, shape, brokerScenes))
		}
	}
	return errors.Join(b.report.Write(os.Stdout, b.out), errors.Join(failures...))
}

// cost of one run. Its memory is the peak of the resident set, in MiB.
type cost struct {
	cpu    time.Duration
	memory float64
}

func (b *bench) sizes() [2]int { return [2]int{b.services, growth * b.services} }

func (b *bench) add(what, shape string, costs [2]cost) {
	usual, large := costs[0], costs[1]
	name := what + ", " + shape
	fmt.Fprintf(os.Stderr, "%s: %.2f s and %.0f MiB, then %.2f s and %.0f MiB\n", name, usual.cpu.Seconds(), usual.memory, large.cpu.Seconds(), large.memory)

	b.report.Add(name+": CPU time", large.cpu.Seconds()/usual.cpu.Seconds(), "times", figures.AtMost(mostGrowth),
		fmt.Sprintf("%.2f s, then %.2f s", usual.cpu.Seconds(), large.cpu.Seconds()))
	b.report.Add(name+": memory", large.memory/usual.memory, "times", figures.AtMost(mostGrowth),
		fmt.Sprintf("%.0f MiB, then %.0f MiB", usual.memory, large.memory))
}
