package reconciler

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Jitter spreads passes over a fifth of the interval, so that objects that started together do not stay together.
func Jitter(d time.Duration) time.Duration {
	return d - d/10 + rand.N(d/5+1)
}

// CacheDelay is how soon a pass that read an outdated object is repeated.
const CacheDelay = 200 * time.Millisecond

// queued sends objects that are looked at again later to the end of the queue. They would otherwise come before those that
// Warren found when it started, which have that priority too: with more objects than passes in a poll interval, some of
// these would never be looked at. What is repeated in a moment belongs to the same change, and keeps its place.
type queued struct{ reconcile.Reconciler }

// Reconcile implements reconcile.Reconciler.
func (q queued) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	result, err := q.Reconciler.Reconcile(ctx, request)
	if err != nil || result.RequeueAfter > 2*CacheDelay {
		result.Priority = new(handler.LowPriority)
	}
	return result, err
}

// Together makes one pass of events that come in a row: pods that appear at once, and what Warren itself just wrote.
type Together struct{ handler.EventHandler }

// togetherness is how long the first of them waits for the others.
const togetherness = 100 * time.Millisecond

// Create implements handler.EventHandler.
func (h Together) Create(ctx context.Context, e event.CreateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	h.EventHandler.Create(ctx, e, patient{q})
}

// Update implements handler.EventHandler.
func (h Together) Update(ctx context.Context, e event.UpdateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	h.EventHandler.Update(ctx, e, patient{q})
}

// Delete implements handler.EventHandler.
func (h Together) Delete(ctx context.Context, e event.DeleteEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	h.EventHandler.Delete(ctx, e, patient{q})
}

// patient is a queue that adds a little later; one that is asked for meanwhile by others is not held up.
type patient struct {
	workqueue.TypedRateLimitingInterface[reconcile.Request]
}

// Add implements workqueue.TypedInterface.
func (q patient) Add(request reconcile.Request) { q.AddAfter(request, togetherness) }

// AfterWrite is the end of a pass whose last write went as err says. A write that lost against a newer version of the
// object is no error: the informer has that version in a moment, and the pass is repeated with it.
func AfterWrite(err error) (ctrl.Result, error) {
	if apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: Jitter(CacheDelay)}, nil
	}
	return ctrl.Result{}, err
}

// Soon ends a pass that changed what it had seen: the informers have it in a moment.
func Soon(err error) (ctrl.Result, error) {
	if err != nil {
		return AfterWrite(err)
	}
	return ctrl.Result{RequeueAfter: Jitter(CacheDelay)}, nil
}

// Later adds up to a tenth, so that passes spread, and none comes before what it shares is old enough to be read anew.
func Later(d time.Duration) time.Duration { return d + rand.N(d/10+1) }

// UnreadyInterval is how soon a cluster that is not ready, whose queues move, or whose tuning has come a step further, is looked at again.
const UnreadyInterval = 3 * time.Second

// stop ends a reconcile before its remaining steps, without a status write.
type stop struct {
	result ctrl.Result
	err    error
}

func (*stop) Error() string { return "the reconcile stops" }

// Stop is the error by which a step ends the reconcile with this result.
func Stop(result ctrl.Result, err error) error { return &stop{result, err} }

// IsStop tells whether an error comes from Stop.
func IsStop(err error) bool { return errors.As(err, new(*stop)) }

// ResultOf returns what was given to Stop.
func ResultOf(err error) (ctrl.Result, error) {
	if s, ok := errors.AsType[*stop](err); ok {
		return s.result, s.err
	}
	return ctrl.Result{}, err
}
