package reconciler

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Passes come up to a tenth of the interval sooner or later, and no interval is too short for that.
func TestJitter(t *testing.T) {
	least, most := time.Minute, time.Minute
	for range 1000 {
		d := Jitter(time.Minute)
		least, most = min(least, d), max(most, d)
	}
	if least < 54*time.Second || least > 55*time.Second || most < 65*time.Second || most > 66*time.Second {
		t.Errorf("a minute becomes %s to %s", least, most)
	}
	for _, d := range []time.Duration{0, time.Nanosecond} {
		if got := Jitter(d); got != d {
			t.Errorf("%s becomes %s", d, got)
		}
	}
}

// Three pods that appear, become ready and go within a moment are one pass, and a pass that is asked for otherwise comes at once.
func TestEventsInARowAreOnePass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
		defer queue.ShutDown()
		h := Together{EventHandler: handler.EnqueueRequestsFromMapFunc(ClusterOf)}
		pod := func(name string) *corev1.Pod {
			return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name, Labels: map[string]string{v1alpha1.LabelCluster: "runtime"}}}
		}
		for _, name := range []string{"runtime-0", "runtime-1", "runtime-2"} {
			h.Create(t.Context(), event.CreateEvent{Object: pod(name)}, queue)
			h.Update(t.Context(), event.UpdateEvent{ObjectOld: pod(name), ObjectNew: pod(name)}, queue)
			h.Delete(t.Context(), event.DeleteEvent{Object: pod(name)}, queue)
		}
		h.Create(t.Context(), event.CreateEvent{Object: &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "other"}}}, queue)
		if n := queue.Len(); n != 0 {
			t.Errorf("%d passes before anything could be put together", n)
		}
		time.Sleep(2 * togetherness)
		synctest.Wait()
		if n := queue.Len(); n != 1 {
			t.Fatalf("%d passes for nine events in a row", n)
		}
		request, _ := queue.Get()
		if request.String() != "prod/runtime" {
			t.Errorf("the pass is over %s", request)
		}
		queue.Done(request)
		h.Create(t.Context(), event.CreateEvent{Object: pod("runtime-0")}, queue)
		queue.Add(request)
		if n := queue.Len(); n != 1 {
			t.Errorf("an edit waits for events of pods: %d passes", n)
		}
	})
}

// A hundred objects that are looked at every second, by a worker who manages ten in that time: one that Warren found when it
// started, which the queue puts behind what changes, gets its turn all the same.
func TestObjectsThatArePolledLeaveRoomForOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		found := reconcile.Request{NamespacedName: types.NamespacedName{Name: "found"}}
		looked := make(chan struct{}, 1)
		c, err := controller.NewUnmanaged("polls", controller.Options{
			MaxConcurrentReconciles: 1,
			Reconciler: queued{reconcile.Func(func(_ context.Context, request ctrl.Request) (ctrl.Result, error) {
				time.Sleep(100 * time.Millisecond) // of synctest's clock: what a pass takes
				if request == found {
					looked <- struct{}{}
					return ctrl.Result{}, nil
				}
				return ctrl.Result{RequeueAfter: time.Second}, nil
			})},
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Watch(source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			for i := range 100 {
				queue.Add(reconcile.Request{NamespacedName: types.NamespacedName{Name: fmt.Sprint("polled-", i)}})
			}
			queue.(priorityqueue.PriorityQueue[reconcile.Request]).AddWithOpts(priorityqueue.AddOpts{Priority: new(handler.LowPriority)}, found)
			return nil
		})); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- c.Start(ctx) }()
		select {
		case <-looked:
		case <-time.After(time.Minute):
			t.Error("nobody looked at it in a minute")
		}
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
