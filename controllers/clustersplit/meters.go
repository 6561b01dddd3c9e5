package clustersplit

import (
	"context"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/flow/sample"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// meters read the traffic of each split's clusters in the background, so that no reconcile waits for a reading.
type meters struct {
	mu sync.Mutex
	// ctx is the controller's.
	ctx context.Context
	all map[meterKey]*meter
}

type meterKey struct {
	split   client.ObjectKey
	cluster string
}

// meterOrder is what the last reconcile has asked a meter for.
type meterOrder struct {
	api broker.TrafficReader
	// uid identifies the broker. The counters of another one begin a new history.
	uid  string
	pace sample.Pace
	// until is when the meter stops, unless it gets another order.
	until time.Time
}

type meter struct {
	order   meterOrder
	history *flow.History
	stop    context.CancelFunc
}

// Start implements source.Source.
func (m *meters) Start(ctx context.Context, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ctx = ctx
	m.all = map[meterKey]*meter{}
	return nil
}

// measure keeps the meter of a cluster running, and returns what it has read so far.
func (m *meters) measure(key meterKey, order meterOrder, now func() time.Time) *flow.History {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ctx == nil { // the controller has not started its sources
		return nil
	}

	if running := m.all[key]; running != nil && running.order.uid == order.uid {
		running.order = order
		return running.history
	}

	m.remove(key)
	ctx, stop := context.WithCancel(m.ctx)
	started := &meter{order: order, history: &flow.History{}, stop: stop}
	m.all[key] = started
	go m.run(ctx, key, started, &sample.Meter{Now: now})
	return started.history
}

// stop ends the meters of a split, except those of some clusters.
func (m *meters) stop(split client.ObjectKey, except map[string]bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key := range m.all {
		if key.split == split && !except[key.cluster] {
			m.remove(key)
		}
	}
}

// remove needs the lock.
func (m *meters) remove(key meterKey) {
	if running := m.all[key]; running != nil {
		running.stop()
		delete(m.all, key)
	}
}

func (m *meters) run(ctx context.Context, key meterKey, running *meter, reader *sample.Meter) {
	for {
		m.mu.Lock()
		order := running.order
		if ctx.Err() == nil && reader.Now().After(order.until) {
			m.remove(key)
		}
		m.mu.Unlock()
		if ctx.Err() != nil {
			return
		}

		history := reader.Poll(ctx, order.api, order.pace)
		m.mu.Lock()
		running.history = history
		m.mu.Unlock()

		select {
		case <-ctx.Done():
		case <-time.After(sample.Tick):
		}
	}
}
