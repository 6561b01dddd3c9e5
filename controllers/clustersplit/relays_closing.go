package clustersplit

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/client-go/util/workqueue"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

const (
	// fewConnections may be closed after each decision whatever the pace is, because it has just checked that this is safe.
	fewConnections = 50
	waveInterval   = time.Second
	// closesAtOnce leaves some of the operator's connections to a broker for its readings.
	closesAtOnce = 6
	// mostFailedWaves in a row end the closing until the next decision.
	mostFailedWaves = 3
)

// closer executes the Close of a decision. It continues after the reconcile, so that its speed does not depend on that of the readings,
// and so that the relays are maintained meanwhile. The next decision stops it, and checks again that closing is safe.
type closer struct {
	// clusters are those that respond, by key.
	clusters map[string]broker.Client
	reason   string
	now      func() time.Time
	// wanted reports whether the spec is still that of the decision.
	wanted func(context.Context) bool

	// stopping is closed to end the waves, and stopped when they have ended. Until then, only they use the fields below.
	stopping, stopped chan struct{}

	progress relay.Closing
	pace     relay.Pace
	failure  error
}

// closeConnections returns the write that begins to close those of a decision. It also fails with what has interrupted the closing of
// the previous decision.
func (r *Reconciler) closeConnections(w *relayWrites) *writes.Write {
	s, byCluster := w.split, w.decision.Close
	between := r.intervalOf(s)
	previous := cmp.Or(between.closer, &closer{})
	between.closer = nil
	if len(byCluster) == 0 {
		return w.Join()
	}

	decided := s.DeepCopy()
	c := &closer{
		clusters: map[string]broker.Client{},
		reason:   fmt.Sprintf("Warren is moving queues to another cluster, please reconnect (ClusterSplit %s/%s)", s.Namespace, s.Name),
		now:      r.Now,
		wanted:   func(ctx context.Context) bool { return r.unedited(ctx, decided) },
		progress: relay.Closing{Left: maps.Clone(byCluster)},
		pace:     previous.pace,
	}
	between.closer = c
	for _, m := range w.members {
		if m.seen.Unreadable == "" {
			c.clusters[m.seen.Key] = m.Client
		}
	}

	keys := slices.Collect(maps.Keys(byCluster))
	if slices.ContainsFunc(keys, func(key string) bool { return c.clusters[key] == nil }) {
		return w.Join()
	}

	begin := func(ctx context.Context) error {
		if c.left() <= fewConnections {
			err := c.closeWave(ctx, fewConnections, 1)
			return cmp.Or(err, previous.failure)
		}
		c.start(ctx, waveInterval)
		return previous.failure
	}
	return w.add("the class has another home", begin).To(keys...)
}

// start closes the connections in waves. The context of a reconcile lasts until the operator stops.
func (c *closer) start(ctx context.Context, interval time.Duration) {
	c.stopping = make(chan struct{})
	c.stopped = make(chan struct{})
	go func() {
		defer close(c.stopped)
		c.failure = c.closeInWaves(ctx, interval)
	}()
}

// stop waits for the requests under way, and returns the progress. A nil closer has closed nothing.
func (c *closer) stop() relay.Closing {
	if c == nil {
		return relay.Closing{}
	}
	if c.stopping != nil {
		close(c.stopping)
		<-c.stopped
		c.stopping = nil
	}
	return c.progress
}

func (c *closer) left() (n int) {
	for _, names := range c.progress.Left {
		n += len(names)
	}
	return n
}

func (c *closer) closeInWaves(ctx context.Context, interval time.Duration) (err error) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()

	least := fewConnections
	failures := 0
	for c.left() > 0 && failures < mostFailedWaves && c.wanted(ctx) {
		err = c.nextWave(ctx, least)
		least = 0
		failures++
		if err == nil {
			failures = 0
		}

		select {
		case <-c.stopping:
			return err
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
	return err
}

// nextWave counts the connections of all clusters, because a client that does not use the Service returns to the previous home.
func (c *closer) nextWave(ctx context.Context, least int) error {
	open := 0
	known := true
	for _, api := range c.clusters {
		totals, err := api.Totals(ctx)
		if err != nil {
			return fmt.Errorf("the closing of connections waits for all clusters to respond: %w", err)
		}
		open += int(totals.Objects.Connections.Value)
		known = known && totals.Objects.Connections.Known
	}

	size := least
	if known {
		c.pace = c.pace.With(open, c.now())
		size = max(least, c.pace.Wave())
	}
	return c.closeWave(ctx, size, closesAtOnce)
}

// closeWave closes the next connections in their order.
func (c *closer) closeWave(ctx context.Context, size, workers int) error {
	for _, key := range slices.Sorted(maps.Keys(c.progress.Left)) {
		names := c.progress.Left[key]
		wave := names[:min(size, len(names))]
		size -= len(wave)

		untried, err := c.closeOn(ctx, c.clusters[key], wave, workers)
		c.progress.Left[key] = slices.Concat(untried, names[len(wave):])
		c.progress.At = c.now()
		c.pace = c.pace.After(len(wave) - len(untried))
		if err != nil {
			return err
		}
	}
	return nil
}

// closeOn returns the connections whose turn did not come, because the broker failed or the closer was stopped. One that the broker
// could not close is left to the next round, so that it cannot block the others.
func (c *closer) closeOn(ctx context.Context, api broker.Client, names []string, workers int) (untried []string, err error) {
	proceed, abort := context.WithCancel(ctx)
	defer abort()

	tried := make([]bool, len(names))
	failures := make([]error, len(names))
	workqueue.ParallelizeUntil(proceed, workers, len(names), func(i int) {
		tried[i] = true
		failures[i] = broker.UnlessGone(api.CloseConnectionWithReason(ctx, names[i], c.reason))
		if failures[i] != nil || c.isStopping() {
			abort()
		}
	})

	for i, name := range names {
		if !tried[i] {
			untried = append(untried, name)
		}
	}
	return untried, cmp.Or(failures...)
}

func (c *closer) isStopping() bool {
	select {
	case <-c.stopping:
		return true
	default:
		return false
	}
}
