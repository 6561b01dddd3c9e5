// Command migration measures how fast Warren moves queues from one RabbitMQ to another, against a shovel that somebody puts there by hand, what it asks of
// both for a queue, and its memory with 10,000 queues in migrations: its own program against a real API server, with real brokers, and with fake ones
// that are checked against them. It also measures the rate, latency and memory of the relays of a ClusterSplit.
package main

import (
	"context"
	"errors"
	"flag"
	"os"
	"time"

	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/operator"
)

// options of a run.
type options struct {
	out            string
	rounds         int
	messages, size int
	moved          int
	many           int
	relays, probes int
	few            int
	onlyRelays     bool
	loopback       bool
	poll, patience time.Duration
}

func main() {
	var o options
	flag.StringVar(&o.out, "out", "out/bench/bench-migration.json", "file for the figures")
	flag.IntVar(&o.rounds, "rounds", 3, "backlogs for Warren, and as many for a bare shovel; three times as many for a relay; 0 for none")
	flag.IntVar(&o.messages, "messages", 100_000, "messages of a backlog")
	flag.IntVar(&o.size, "size", 256, "bytes of a message")
	flag.IntVar(&o.moved, "queues", 20, "empty queues that are moved from a real broker to another, to count requests; 0 for none")
	flag.IntVar(&o.many, "many", 10_000, "queues of a fake broker that are in migrations, for memory; 0 for none")
	flag.IntVar(&o.relays, "relays", 1000, "idle relays on real brokers, for memory, time and requests; 0 for none")
	flag.IntVar(&o.few, "few-relays", 100, "idle relays of a smaller split, for requests; 0 for none")
	flag.BoolVar(&o.loopback, "loopback", false, "connect links over loopback, whose MTU makes RabbitMQ 3.10 allocate large buffers")
	flag.IntVar(&o.probes, "probes", 1000, "single messages through a relay, and as many without, for latency; 0 for none")
	flag.BoolVar(&o.onlyRelays, "only-relays", false, "measure relays, and no QueueMigrations")
	flag.DurationVar(&o.poll, "poll", 30*time.Second, "Warren's --poll-interval")
	flag.DurationVar(&o.patience, "patience", 10*time.Minute, "how long one scene may take")
	flag.Parse()
	figures.Main("bench-migration", func(ctx context.Context) error { return run(ctx, o) })
}

func run(ctx context.Context, o options) (err error) {
	at, err := operator.NewLab()
	if err != nil {
		return err
	}
	l := &lab{options: o, Lab: at}
	defer func() { err = errors.Join(err, l.report.Write(os.Stdout, o.out), at.Close()) }()
	if err := l.relayScenes(ctx); err != nil || o.onlyRelays {
		return err
	}
	if o.rounds > 0 || o.moved > 0 {
		if err := l.realBrokers(ctx); err != nil {
			return err
		}
	}
	if o.many > 0 {
		return l.memory(ctx)
	}
	return nil
}

// lab is what all scenes use.
type lab struct {
	options
	*operator.Lab
	report figures.Report
}
