package writes

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// atOnce is how many writes are under way at most.
const atOnce = 8

// run is the state of one execution. Only the goroutine of Run uses it.
type run struct {
	now   func() time.Time
	began time.Time
	// lanes have the writes that wait for no other, by their first broker.
	lanes []*lane
	// failed are the brokers that get no further write.
	failed map[string]bool
}

// lane is the writes of one broker that may begin, in their order.
type lane struct {
	broker   string
	ready    []*Write
	underWay int
}

func (r *run) laneOf(w *Write) *lane {
	name := ""
	if len(w.brokers) > 0 {
		name = w.brokers[0]
	}

	if at := slices.IndexFunc(r.lanes, func(l *lane) bool { return l.broker == name }); at >= 0 {
		return r.lanes[at]
	}
	r.lanes = append(r.lanes, &lane{broker: name})
	return r.lanes[len(r.lanes)-1]
}

func (r *run) release(w *Write) {
	l := r.laneOf(w)
	l.ready = append(l.ready, w)
}

// nextLane returns the least busy one with a write, so that thousands of writes to one broker do not hold up the others; nil for none.
func (r *run) nextLane() (next *lane) {
	for _, l := range r.lanes {
		if len(l.ready) > 0 && (next == nil || l.underWay < next.underWay) {
			next = l
		}
	}
	return next
}

// Run executes the list once. It returns the failure of the earliest write that has one. A write that is left out is no failure.
func (l *List) Run(ctx context.Context, now func() time.Time) error {
	r := &run{now: now, began: now(), failed: map[string]bool{}}
	for _, w := range l.all {
		if w.waitsFor == 0 {
			r.release(w)
		}
	}

	ended := make(chan *Write)
	underWay := 0
	for underWay > 0 || r.nextLane() != nil {
		next := r.nextLane()
		if underWay == atOnce || next == nil {
			w := <-ended
			r.laneOf(w).underWay--
			underWay--
			r.end(w)
			continue
		}

		w := next.ready[0]
		next.ready = next.ready[1:]
		if !r.mayBegin(w) {
			r.end(w)
			continue
		}

		underWay++
		next.underWay++
		go func() {
			w.execute(ctx)
			ended <- w
		}()
	}

	for _, w := range l.all {
		if w.failure != nil {
			return w.failure
		}
	}
	return nil
}

func (r *run) mayBegin(w *Write) bool {
	lacksPrerequisite := slices.ContainsFunc(w.needs, func(needed *Write) bool { return !needed.succeeded })
	brokerHasFailed := slices.ContainsFunc(w.brokers, func(name string) bool { return r.failed[name] })
	late := w.budget > 0 && r.now().Sub(r.began) > w.budget
	return !lacksPrerequisite && !brokerHasFailed && !late
}

// end notes the outcome of a write, and releases those that have waited for it.
func (r *run) end(w *Write) {
	rejected := broker.IsInvalid(w.failure) || broker.IsNotFound(w.failure)
	if w.failure != nil && !rejected {
		for _, name := range w.brokers {
			r.failed[name] = true
		}
	}

	for _, next := range w.next {
		next.waitsFor--
		if next.waitsFor == 0 {
			r.release(next)
		}
	}
}

// execute turns a panic into a failure. controller-runtime recovers only those on the goroutine of the reconcile.
func (w *Write) execute(ctx context.Context) {
	defer func() {
		if cause := recover(); cause != nil {
			w.failure = fmt.Errorf("panic: %v", cause)
			ctrl.LoggerFrom(ctx).Error(w.failure, "a write has panicked", "stacktrace", string(debug.Stack()))
		}
	}()

	w.failure = w.send(ctx)
	w.succeeded = w.failure == nil
}
