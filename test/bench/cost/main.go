// Command cost measures what Warren itself costs its brokers: requests with many vhosts, progress with a slow management API, the time
// to close many connections, and the CPU time of idle nodes.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/operator"
)

const allRows = "vhosts,slow,closing,idle-target,idle-nodes"

// bench is one run.
type bench struct {
	out, only, source        string
	vhosts, connections      int
	delay, idleFor, patience time.Duration

	lab *operator.Lab

	// mu guards the report and the lab, which the slow row uses beside the others.
	mu     sync.Mutex
	report figures.Report
}

func main() {
	var b bench
	flag.StringVar(&b.out, "out", "out/bench/bench-cost.json", "file for the figures")
	flag.StringVar(&b.only, "only", allRows, "rows to measure, with commas between them")
	flag.StringVar(&b.source, "source", "4.3.6", "RabbitMQ version of the source in the rows vhosts, slow and closing")
	flag.IntVar(&b.vhosts, "vhosts", 500, "vhosts of the source, each with one queue")
	flag.IntVar(&b.connections, "connections", 5000, "connections that a cutover closes")
	flag.DurationVar(&b.delay, "delay", 2600*time.Millisecond, "how long the slow management API takes for each request")
	flag.DurationVar(&b.idleFor, "idle", 40*time.Second, "how long the CPU time of idle nodes is measured")
	flag.DurationVar(&b.patience, "patience", 15*time.Minute, "how long one step may take")
	flag.Parse()
	figures.Main("bench-cost", b.run)
}

func (b *bench) run(ctx context.Context) (err error) {
	for row := range strings.SplitSeq(b.only, ",") {
		if !slices.Contains(strings.Split(allRows, ","), row) {
			return fmt.Errorf("--only: there is no row %q; use %s", row, allRows)
		}
	}

	if b.wants("vhosts", "slow", "closing") {
		b.lab, err = operator.NewLab()
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, b.lab.Close()) }()
	}

	// The slow row mostly waits, so it runs beside the others.
	slow := make(chan error, 1)
	go func() { slow <- b.onPair(ctx, "slow", (*pair).slowSource) }()

	vhostsErr := b.onPair(ctx, "vhosts", (*pair).manyVHosts)
	closingErr := b.onPair(ctx, "closing", (*pair).manyConnections)
	idleErr := b.idle(ctx)
	slowErr := <-slow

	return errors.Join(vhostsErr, closingErr, idleErr, slowErr, b.report.Write(os.Stdout, b.out))
}

// wants reports whether any of these rows is measured.
func (b *bench) wants(rows ...string) bool {
	return slices.ContainsFunc(strings.Split(b.only, ","), func(row string) bool { return slices.Contains(rows, row) })
}

func (b *bench) add(name string, value float64, unit string, goal figures.Goal, note string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.report.Add(name, value, unit, goal, note)
}

// pause lets the time of a measurement pass.
func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
