package clustersplit

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// crowded is a cluster that only has connections.
type crowded struct {
	broker.Client
	open atomic.Int64
	// next is where closed clients go; nil if they stay away.
	next    *crowded
	failure error
	// uncounted: it does not report its connections. flaky: the answer to every 1,000th closing is lost.
	uncounted, flaky bool
}

func (c *crowded) Totals(context.Context) (totals broker.Totals, err error) {
	totals.Objects.Connections = broker.NumberOf(new(c.open.Load()))
	totals.Objects.Connections.Known = !c.uncounted
	return totals, c.failure
}

func (c *crowded) CloseConnectionWithReason(context.Context, string, string) error {
	open := c.open.Add(-1)
	if c.next != nil {
		c.next.open.Add(1)
	}
	if c.flaky && open%1000 == 500 {
		return errors.New("timeout")
	}
	return nil
}

func TestConnectionsAreClosedWithoutAReading(t *testing.T) {
	const clients = 5000
	for name, c := range map[string]struct {
		fault                  func(source, target *crowded)
		wavesUntilEdit, closed int
	}{
		"the target accepts them":   {func(_, _ *crowded) {}, 40, clients},
		"some requests fail":        {func(source, _ *crowded) { source.flaky = true }, 40, clients},
		"the target accepts none":   {func(source, _ *crowded) { source.next = nil }, 40, 400},
		"a count is unknown":        {func(source, _ *crowded) { source.uncounted = true }, 40, fewConnections},
		"the target is unreachable": {func(_, target *crowded) { target.failure = errors.New("connection refused") }, 40, 0},
		"the split is paused":       {func(_, _ *crowded) {}, 1, 200},
	} {
		target := &crowded{}
		source := &crowded{next: target}
		source.open.Store(clients)
		c.fault(source, target)

		waves := 0
		closing := &closer{
			clusters: map[string]broker.Client{relay.Source: source, "target": target},
			progress: relay.Closing{Left: map[string][]string{relay.Source: make([]string, clients)}},
			now:      func() time.Time { return time.Unix(int64(waves), 0) },
			wanted: func(context.Context) bool {
				waves++
				return waves <= c.wavesUntilEdit
			},
		}
		closing.start(t.Context(), time.Microsecond)
		<-closing.stopped

		left := len(closing.stop().Left[relay.Source])
		if left != clients-c.closed || left != int(source.open.Load()) || !errors.Is(closing.failure, target.failure) {
			t.Errorf("%s: %d are left, %d are open, and the failure is %v", name, left, source.open.Load(), closing.failure)
		}
	}
}

func TestTheConnectionsOfADecisionAreClosed(t *testing.T) {
	for name, c := range map[string]struct {
		clients    int
		unreadable string
		// atOnce are closed within the reconcile.
		atOnce  int
		inWaves bool
	}{
		"none":                  {},
		"a few":                 {clients: fewConnections, atOnce: fewConnections},
		"many":                  {clients: fewConnections + 1, inWaves: true},
		"an unreadable cluster": {clients: 1, unreadable: "no route to host"},
	} {
		source := &crowded{}
		m := &member{seen: &relay.Cluster{Key: relay.Source, Unreadable: c.unreadable}}
		m.Client = source

		// The split is not stored, so it counts as edited, and the waves end before their first.
		r := newStorage(t).operator()
		w := &relayWrites{split: someSplit(), members: members{m}, decision: &relay.Decision{}}
		if c.clients > 0 {
			w.decision.Close = map[string][]string{relay.Source: make([]string, c.clients)}
		}
		r.closeConnections(w)
		check(t, w.run(t.Context(), time.Now))

		closing := r.intervalOf(w.split).closer
		inWaves := closing != nil && closing.stopping != nil
		closing.stop()
		if closed := -source.open.Load(); int(closed) != c.atOnce || inWaves != c.inWaves || (closing != nil) != (c.clients > 0) {
			t.Errorf("%s: %d connections are closed, and the closer is %+v", name, closed, closing)
		}
	}
}

func TestAFailedClosingEndsItsWave(t *testing.T) {
	first, second := &crowded{flaky: true}, &crowded{}
	first.open.Store(501)
	second.open.Store(1)
	closing := &closer{
		clusters: map[string]broker.Client{"a": first, "b": second},
		progress: relay.Closing{Left: map[string][]string{"a": {"one"}, "b": {"two"}}},
		now:      time.Now,
	}

	if err := closing.closeWave(t.Context(), 2, 1); err == nil || second.open.Load() != 1 {
		t.Errorf("the failure is %v, and the other cluster has %d connections", err, second.open.Load())
	}
}
