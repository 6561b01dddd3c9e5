package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
)

const warmUpSeconds = 5

// loads are closed loops of persistent, confirmed messages of 256 bytes.
var loads = map[string]func(*bench.Scenario){
	// A few clients keep the schedulers busy.
	"classic": func(s *bench.Scenario) {
		s.Publishers, s.Queues.Count = bench.Publishers{Count: 4, ConfirmWindow: 100}, 4
		s.Consumers.Count, s.Consumers.AckEvery = 4, 50
	},
	// Many clients wait for the disk after each message.
	"quorum": func(s *bench.Scenario) {
		s.Publishers, s.Queues = bench.Publishers{Count: 64, ConfirmWindow: 1}, bench.Queues{Count: 8, Type: bench.QuorumQueue}
		s.Consumers.Count = 8
	},
}

// traffic delivers each second of a running load to a receiver that waits for it.
type traffic chan bench.Second

// under runs do under a load. If the load ends first, so does the context of do.
func (n node) under(ctx context.Context, name string, do func(context.Context, traffic) error) error {
	endpoint, err := load.ParseEndpoint(n.AMQP)
	if err != nil {
		return err
	}
	s := bench.Defaults()
	s.Name, s.WarmUp, s.Duration = name, bench.Duration(time.Second), bench.Duration(time.Hour)
	loads[name](&s)
	seconds := make(traffic)
	plan := load.Plan{Scenario: s, Endpoint: endpoint, Prefix: "load", Mark: 1, Number: 1, Keep: true, Progress: func(p load.Progress) {
		select {
		case seconds <- p.Second:
		default:
		}
	}}
	ctx, stop := context.WithCancelCause(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop(nil)
	running.Go(func() {
		_, err := plan.Do(ctx)
		stop(errors.Join(errors.New("the load ended"), err))
	})
	return do(ctx, seconds)
}

// rate is the number of consumed messages per second, from the next whole second on.
func (t traffic) rate(ctx context.Context, seconds int) (float64, error) {
	var consumed int64
	for i := range seconds + 1 {
		select {
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		case second := <-t:
			if second.BlockedSeconds > 0 {
				return 0, errors.New("the broker blocked the publishers")
			}
			if i > 0 {
				consumed += second.Consumed
			}
		}
	}
	if consumed == 0 {
		return 0, fmt.Errorf("no message was consumed in %d seconds", seconds)
	}
	return float64(consumed) / float64(seconds), nil
}
