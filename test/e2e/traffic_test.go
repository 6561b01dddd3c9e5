//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// traffic publishes confirmed messages to a queue and consumes them, over as many connections as the cluster's restarts
// make necessary, and counts what was confirmed and what arrived.
type traffic struct {
	rabbit *cluster.Rabbit
	queue  string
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

	stopPublishing, stopConsuming context.CancelFunc
	publishing, consuming         sync.WaitGroup
}

const (
	// batch messages are in flight at once, pace apart.
	batch = 10
	pace  = 100 * time.Millisecond
)

func startTraffic(t *testing.T, r *cluster.Rabbit, queue string) *traffic {
	t.Helper()
	f := &traffic{rabbit: r, queue: queue, confirmed: map[int]bool{}, returned: map[int]bool{}, arrived: map[int]int{}}
	var publishing, consuming context.Context
	publishing, f.stopPublishing = context.WithCancel(t.Context())
	consuming, f.stopConsuming = context.WithCancel(t.Context())
	f.publishing.Go(func() { f.repeat(publishing, f.publish) })
	f.consuming.Go(func() { f.repeat(consuming, f.consume) })
	f.flows(t)
	return f
}

// flows waits until a message that is published from now on has been confirmed and has arrived.
func (f *traffic) flows(t *testing.T) {
	t.Helper()
	f.mu.Lock()
	before := f.published
	f.mu.Unlock()
	eventually(t, 3*time.Minute, "traffic flows through "+f.queue, func(context.Context) (string, error) {
		f.mu.Lock()
		defer f.mu.Unlock()
		for n := before + 1; n <= f.published; n++ {
			if f.confirmed[n] && f.arrived[n] > 0 {
				return "", nil
			}
		}
		return fmt.Sprintf("none of %d messages got through: %v", f.published-before, f.lastError), nil
	})
}

// repeat does something over a connection of its own, and again over another one when it fails.
func (f *traffic) repeat(ctx context.Context, do func(context.Context, *amqp.Channel) error) {
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for ctx.Err() == nil {
		err := f.once(ctx, do)
		f.mu.Lock()
		f.lastError = err
		f.mu.Unlock()
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}

func (f *traffic) once(ctx context.Context, do func(context.Context, *amqp.Channel) error) error {
	connection, err := f.rabbit.AMQP(ctx)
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

func (f *traffic) publish(ctx context.Context, channel *amqp.Channel) error {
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

func (f *traffic) publishBatch(channel *amqp.Channel, returns <-chan amqp.Return) error {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	pending := map[int]*amqp.DeferredConfirmation{}
	for range batch {
		f.mu.Lock()
		f.published++
		n := f.published
		f.mu.Unlock()
		confirm, err := channel.PublishWithDeferredConfirmWithContext(ctx, "", f.queue, true, false, amqp.Publishing{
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

func (f *traffic) confirm(n int, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.confirmed[n] = true
	if !f.lastConfirm.IsZero() {
		f.pause = max(f.pause, now.Sub(f.lastConfirm))
		f.longest = max(f.longest, f.pause)
	}
	f.lastConfirm = now
}

// longestPause is the longest time between two confirms so far; the next one begins anew.
func (f *traffic) longestPause() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	longest := max(f.pause, time.Since(f.lastConfirm))
	f.pause = 0
	return longest
}

func (f *traffic) consume(ctx context.Context, channel *amqp.Channel) error {
	if err := channel.Qos(100, 0, false); err != nil {
		return err
	}
	deliveries, err := channel.ConsumeWithContext(ctx, f.queue, "", false, false, false, false, nil)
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

// finish sees that traffic still flows, stops publishing, waits for what was confirmed, and fails when a message is lost that was confirmed, or came twice without a word of it.
func (f *traffic) finish(t *testing.T) {
	t.Helper()
	f.flows(t)
	f.stopPublishing()
	f.publishing.Wait()
	err := cluster.Wait(t.Context(), time.Minute, func(context.Context) (string, error) { return f.lost(), nil })
	f.stopConsuming()
	f.consuming.Wait()
	t.Logf("%s: %d published, %d confirmed, %d returned, %d arrived, %d more than once, over %d connections, the longest pause %.1f s",
		f.queue, f.published, len(f.confirmed), len(f.returned), len(f.arrived), f.repeated(), f.connections, f.longest.Seconds())
	f.marked(t)
	if err != nil {
		t.Errorf("confirmed messages of %s are lost: %v (last error of a client: %v)", f.queue, err, f.lastError)
	}
}

// marked fails when messages came again since the last look and were not marked as redelivered.
func (f *traffic) marked(t *testing.T) {
	t.Helper()
	if n := f.forgetUnmarked(); n > 0 {
		t.Errorf("%d messages of %s came again and were not marked as redelivered", n, f.queue)
	}
}

// forgetUnmarked answers how many that were, for who knows why: a message that was in another queue meanwhile has lost its mark.
func (f *traffic) forgetUnmarked() (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n, f.unmarked = f.unmarked, 0
	return n
}

func (f *traffic) lost() string {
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

func (f *traffic) repeated() (n int) {
	for _, times := range f.arrived {
		if times > 1 {
			n++
		}
	}
	return n
}

// podWatch sees every change of a cluster's pods.
type podWatch struct {
	mu       sync.Mutex
	pods     map[string]*corev1.Pod
	fewest   int // ready at any time
	replaced []string
	stop     context.CancelFunc
	running  sync.WaitGroup
}

func watchPods(t *testing.T, r *cluster.Rabbit) *podWatch {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	w := &podWatch{pods: map[string]*corev1.Pod{}, stop: stop}
	pods, err := r.Pods(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for i := range pods {
		w.pods[pods[i].Name] = &pods[i]
	}
	w.fewest = w.ready()
	w.running.Go(func() {
		for ctx.Err() == nil {
			if err := w.follow(ctx, r); err != nil && ctx.Err() == nil {
				t.Logf("watching pods again: %v", err)
			}
		}
	})
	t.Cleanup(func() { stop(); w.running.Wait() })
	return w
}

func (w *podWatch) follow(ctx context.Context, r *cluster.Rabbit) error {
	changes, err := k.Client.Watch(ctx, &corev1.PodList{}, client.InNamespace(r.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: r.Name})
	if err != nil {
		return err
	}
	defer changes.Stop()
	for change := range changes.ResultChan() {
		pod, ok := change.Object.(*corev1.Pod)
		if !ok {
			return fmt.Errorf("%v", change.Object)
		}
		w.saw(change.Type, pod)
	}
	return nil
}

func (w *podWatch) saw(what watch.EventType, pod *corev1.Pod) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if before := w.pods[pod.Name]; before != nil && before.UID != pod.UID {
		w.replaced = append(w.replaced, pod.Name)
	}
	if what == watch.Deleted {
		pod.Status.Conditions = nil
	}
	w.pods[pod.Name] = pod
	w.fewest = min(w.fewest, w.ready())
}

func (w *podWatch) ready() (n int) {
	for _, pod := range w.pods {
		if cluster.PodReady(pod) {
			n++
		}
	}
	return n
}

// seen stops watching and answers the fewest pods that were ready at any time, and which were replaced, in order.
func (w *podWatch) seen() (fewest int, replaced []string) {
	w.stop()
	w.running.Wait()
	return w.fewest, w.replaced
}

// begin waits until the first pod is replaced.
func (w *podWatch) begin(t *testing.T) {
	t.Helper()
	eventually(t, patience, "the first pod is replaced", func(context.Context) (string, error) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if len(w.replaced) == 0 {
			return "no pod is replaced yet", nil
		}
		return "", nil
	})
}

// oneByOne stops watching and checks that each of three pods was replaced once, and that two were ready at any time.
func (w *podWatch) oneByOne(t *testing.T) {
	t.Helper()
	fewest, replaced := w.seen()
	if fewest < 2 {
		t.Errorf("at some time only %d of 3 nodes were ready", fewest)
	}
	if slices.Sort(replaced); len(replaced) != 3 || len(slices.Compact(replaced)) != 3 {
		t.Errorf("replaced pods: %v, wanted each of three once", replaced)
	}
}
