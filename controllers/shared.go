package controllers

import (
	"context"
	"math/rand/v2"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// controllerOptions bound how many objects are worked on at once, and how long one waits that failed: what was in the way
// may be gone long before the quarter of an hour that is the usual end of the back-off.
func (o Options) controllerOptions() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: o.Concurrency,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](cacheDelay, max(o.PollInterval, unreadyInterval)),
	}
}

// wrapped applies Wrap, if it is set.
func (o Options) wrapped(r reconcile.Reconciler) reconcile.Reconciler {
	if o.Wrap == nil {
		return r
	}
	return o.Wrap(r)
}

// jitter spreads passes over a fifth of the interval, so that objects that started together do not stay together.
func jitter(d time.Duration) time.Duration {
	return d - d/10 + rand.N(d/5+1)
}

// cacheDelay is how soon a pass that read an outdated object is repeated.
const cacheDelay = 200 * time.Millisecond

// queued sends objects that are looked at again later to the end of the queue. They would otherwise come before those that
// Warren found when it started, which have that priority too: with more objects than passes in a poll interval, some of
// these would never be looked at. What is repeated in a moment belongs to the same change, and keeps its place.
type queued struct{ reconcile.Reconciler }

// Reconcile implements reconcile.Reconciler.
func (q queued) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	result, err := q.Reconciler.Reconcile(ctx, request)
	if err != nil || result.RequeueAfter > 2*cacheDelay {
		result.Priority = new(handler.LowPriority)
	}
	return result, err
}

// together makes one pass of events that come in a row: pods that appear at once, and what Warren itself just wrote.
type together struct{ handler.EventHandler }

// togetherness is how long the first of them waits for the others.
const togetherness = 100 * time.Millisecond

func (h together) Create(ctx context.Context, e event.CreateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	h.EventHandler.Create(ctx, e, patient{q})
}

func (h together) Update(ctx context.Context, e event.UpdateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	h.EventHandler.Update(ctx, e, patient{q})
}

func (h together) Delete(ctx context.Context, e event.DeleteEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	h.EventHandler.Delete(ctx, e, patient{q})
}

// patient is a queue that adds a little later; one that is asked for meanwhile by others is not held up.
type patient struct {
	workqueue.TypedRateLimitingInterface[reconcile.Request]
}

// Add implements workqueue.TypedInterface.
func (q patient) Add(request reconcile.Request) { q.AddAfter(request, togetherness) }

// afterWrite is the end of a pass whose last write went as err says. A write that lost against a newer version of the
// object is no error: the informer has that version in a moment, and the pass is repeated with it.
func afterWrite(err error) (ctrl.Result, error) {
	if apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: jitter(cacheDelay)}, nil
	}
	return ctrl.Result{}, err
}

// soon ends a pass that changed what it had seen: the informers have it in a moment.
func soon(err error) (ctrl.Result, error) {
	if err != nil {
		return afterWrite(err)
	}
	return ctrl.Result{RequeueAfter: jitter(cacheDelay)}, nil
}

// announce says in an event that an object became ready, stopped being so, or is unready for another reason.
func announce(recorder events.EventRecorder, object client.Object, before, after []metav1.Condition) {
	was, is := meta.FindStatusCondition(before, v1alpha1.ConditionReady), meta.FindStatusCondition(after, v1alpha1.ConditionReady)
	if is == nil || was != nil && was.Status == is.Status && was.Reason == is.Reason {
		return
	}
	recorder.Eventf(object, nil, eventType(*is), is.Reason, "Observe", "%s", note(is.Message))
}

// noteMost is how long an event's text may be; the API server refuses longer ones, and the event is lost.
const noteMost = 1024

// note is text, cut so that an event may carry it.
func note(text string) string {
	if len(text) <= noteMost {
		return text
	}
	const more = "…"
	return strings.ToValidUTF8(text[:noteMost-len(more)], "") + more
}
