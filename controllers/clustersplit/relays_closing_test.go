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
}

func (c *crowded) Totals(context.Context) (totals broker.Totals, err error) {
	totals.Objects.Connections = broker.NumberOf(new(c.open.Load()))
	return totals, c.failure
}

func (c *crowded) CloseConnectionWithReason(context.Context, string, string) error {
	c.open.Add(-1)
	if c.next != nil {
		c.next.open.Add(1)
	}
	return nil
}

func TestConnectionsAreClosedWithoutAReading(t *testing.T) {
	const clients = 5000
	for name, c := range map[string]struct {
		accepts        bool
		failure        error
		wavesUntilEdit int
		closed         int
	}{
		"the target accepts them":   {true, nil, 30, clients},
		"the target accepts none":   {false, nil, 30, 400},
		"the target is unreachable": {true, errors.New("connection refused"), 30, 0},
		"the split is paused":       {true, nil, 1, 200},
	} {
		source := &crowded{}
		target := &crowded{failure: c.failure}
		source.open.Store(clients)
		if c.accepts {
			source.next = target
		}

		waves := 0
		closing := &closer{
			clusters: map[string]broker.Client{relay.Source: source, "target": target},
			progress: relay.Closing{Left: map[string][]string{relay.Source: make([]string, clients)}},
			now:      func() time.Time { return time.Unix(0, 0) },
			wanted: func(context.Context) bool {
				waves++
				return waves <= c.wavesUntilEdit
			},
		}
		closing.start(t.Context(), time.Microsecond)
		<-closing.stopped

		left := len(closing.stop().Left[relay.Source])
		if left != clients-c.closed || left != int(source.open.Load()) || !errors.Is(closing.failure, c.failure) {
			t.Errorf("%s: %d are left, %d are open, and the failure is %v", name, left, source.open.Load(), closing.failure)
		}
	}
}
