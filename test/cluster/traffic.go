package cluster

import (
	"context"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Traffic publishes confirmed messages to a queue and consumes them, over as many connections as restarts and moves
// make necessary, and counts what was confirmed and what arrived.
type Traffic struct {
	Queue string
	// returned is the publisher's alone until it has stopped.
	returned map[int]bool

	mu             sync.Mutex
	published      int
	confirmed      map[int]bool
	arrived        map[int]int
	unmarked       int // arrived again without being marked as redelivered
	connections    int
	lastError      error
	lastConfirm    time.Time
	pause, longest time.Duration // between two confirms, since the last question and ever

	// publisher and consumers belong to the caller of Route, which is the goroutine of Follow while that runs.
	publisher, follower *worker
	consumers           map[string]*worker
}

const (
	// batch messages are in flight at once, pace apart.
	batch = 10
	pace  = 100 * time.Millisecond
)

// worker is a goroutine that works on one cluster.
type worker struct {
	cluster string
	// stop ends it and waits until it has ended.
	stop func()
}

func startWorker(ctx context.Context, cluster string, work func(context.Context)) *worker {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { work(ctx) })
	return &worker{cluster: cluster, stop: func() { cancel(); running.Wait() }}
}

// NewTraffic returns traffic for a queue. It starts with the first call of Route or Follow.
func NewTraffic(queue string) *Traffic {
	return &Traffic{
		Queue: queue, confirmed: map[int]bool{}, returned: map[int]bool{}, arrived: map[int]int{}, consumers: map[string]*worker{},
	}
}

// Route publishes to one cluster and consumes from the others that are given, until ctx ends or the next call.
func (f *Traffic) Route(ctx context.Context, publish *Rabbit, consume ...*Rabbit) {
	obsolete := maps.Clone(f.consumers)
	for _, r := range consume {
		delete(obsolete, r.Name)
		if f.consumers[r.Name] == nil {
			f.consumers[r.Name] = startWorker(ctx, r.Name, func(ctx context.Context) { f.repeat(ctx, r, f.consume) })
		}
	}
	for name, consumer := range obsolete {
		consumer.stop()
		delete(f.consumers, name)
	}
	if f.publisher != nil && f.publisher.cluster == publish.Name {
		return
	}
	if f.publisher != nil {
		f.publisher.stop()
	}
	f.publisher = startWorker(ctx, publish.Name, func(ctx context.Context) { f.repeat(ctx, publish, f.publish) })
}

// Flows waits until a message that is published from now on has been confirmed and has arrived.
func (f *Traffic) Flows(ctx context.Context) error {
	f.mu.Lock()
	before := f.published
	f.mu.Unlock()
	return Wait(ctx, 3*time.Minute, func(context.Context) (string, error) {
		f.mu.Lock()
		defer f.mu.Unlock()
		for n := before + 1; n <= f.published; n++ {
			if f.confirmed[n] && f.arrived[n] > 0 {
				return "", nil
			}
		}
		return fmt.Sprintf("none of %d messages got through %s: %v", f.published-before, f.Queue, f.lastError), nil
	})
}

// Counts are the totals of finished traffic. Consumed counts each confirmed message once; Repeated those that arrived more than once.
type Counts struct {
	Published, Confirmed, Returned, Consumed, Repeated, Connections int
	LongestPause                                                    time.Duration
}

// Finish stops publishing, waits for the confirmed messages, and stops consuming. It fails if a confirmed message is lost.
func (f *Traffic) Finish(ctx context.Context) (Counts, error) {
	for _, w := range []*worker{f.follower, f.publisher} {
		if w != nil {
			w.stop()
		}
	}
	err := Wait(ctx, time.Minute, func(context.Context) (string, error) { return f.lost(), nil })
	for _, consumer := range f.consumers {
		consumer.stop()
	}
	counts := Counts{
		Published: f.published, Confirmed: len(f.confirmed), Returned: len(f.returned), Repeated: f.repeated(),
		Connections: f.connections, LongestPause: f.longest,
	}
	for n := range f.confirmed {
		counts.Consumed += min(1, f.arrived[n])
	}
	if err != nil {
		return counts, fmt.Errorf("confirmed messages of %s are lost: %w (last error of a client: %w)", f.Queue, err, f.lastError)
	}
	return counts, nil
}

// repeat does something over a connection of its own, and again over another one when it fails.
func (f *Traffic) repeat(ctx context.Context, r *Rabbit, do func(context.Context, *amqp.Channel) error) {
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for ctx.Err() == nil {
		err := f.once(ctx, r, do)
		f.mu.Lock()
		f.lastError = err
		f.mu.Unlock()
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}

func (f *Traffic) once(ctx context.Context, r *Rabbit, do func(context.Context, *amqp.Channel) error) error {
	connection, err := r.AMQP(ctx)
	if err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, func() { _ = connection.Close() })
	defer stop()
	defer connection.Close()
	f.mu.Lock()
	f.connections++
	f.mu.Unlock()
	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	return do(ctx, channel)
}

func (f *Traffic) publish(ctx context.Context, channel *amqp.Channel) error {
	if err := channel.Confirm(false); err != nil {
		return err
	}
	returns := channel.NotifyReturn(make(chan amqp.Return, batch))
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for {
		if err := f.publishBatch(channel, returns); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

func (f *Traffic) publishBatch(channel *amqp.Channel, returns <-chan amqp.Return) error {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	pending := map[int]*amqp.DeferredConfirmation{}
	for range batch {
		f.mu.Lock()
		f.published++
		n := f.published
		f.mu.Unlock()
		confirm, err := channel.PublishWithDeferredConfirmWithContext(ctx, "", f.Queue, true, false, amqp.Publishing{
			DeliveryMode: amqp.Persistent, MessageId: strconv.Itoa(n), Body: fmt.Appendf(nil, "message %d", n),
		})
		if err != nil {
			return err
		}
		pending[n] = confirm
	}
	for n, confirm := range pending {
		ok, err := confirm.WaitContext(ctx)
		if err != nil {
			return err
		}
		for len(returns) > 0 { // before its confirm: the message reached no queue
			back, _ := strconv.Atoi((<-returns).MessageId)
			f.returned[back] = true
		}
		if ok && !f.returned[n] {
			f.confirm(n, time.Now())
		}
	}
	return nil
}

func (f *Traffic) confirm(n int, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.confirmed[n] = true
	if !f.lastConfirm.IsZero() {
		f.pause = max(f.pause, now.Sub(f.lastConfirm))
		f.longest = max(f.longest, f.pause)
	}
	f.lastConfirm = now
}

// LongestPause is the longest time between two confirms so far; the next call measures from this one.
func (f *Traffic) LongestPause() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	longest := max(f.pause, time.Since(f.lastConfirm))
	f.pause = 0
	return longest
}

func (f *Traffic) consume(ctx context.Context, channel *amqp.Channel) error {
	if err := channel.Qos(100, 0, false); err != nil {
		return err
	}
	deliveries, err := channel.ConsumeWithContext(ctx, f.Queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		n, err := strconv.Atoi(d.MessageId)
		if err != nil {
			return fmt.Errorf("message without a number: %q", d.MessageId)
		}
		f.mu.Lock()
		if f.arrived[n] > 0 && !d.Redelivered {
			f.unmarked++
		}
		f.arrived[n]++
		f.mu.Unlock()
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// ForgetUnmarked returns and resets the number of messages that arrived again without the redelivered flag. A message that was in
// another queue meanwhile has lost the flag.
func (f *Traffic) ForgetUnmarked() (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n, f.unmarked = f.unmarked, 0
	return n
}

func (f *Traffic) lost() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	var missing []int
	for n := range f.confirmed {
		if f.arrived[n] == 0 {
			missing = append(missing, n)
		}
	}
	if len(missing) == 0 {
		return ""
	}
	return fmt.Sprintf("%d of %d confirmed have not arrived, as %v", len(missing), len(f.confirmed), missing[:min(5, len(missing))])
}

func (f *Traffic) repeated() (n int) {
	for _, times := range f.arrived {
		if times > 1 {
			n++
		}
	}
	return n
}
