//go:build api

package controllers_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

var reconciles = reconcileLog{byNamespace: map[string]*namespaceReconciles{}}

// reconcileLog follows the reconciles in the namespaces of running tests, so that a test can wait for work instead of time.
type reconcileLog struct {
	mu          sync.Mutex
	byNamespace map[string]*namespaceReconciles
}

type namespaceReconciles struct {
	test    string
	objects map[string]progress // by reconciler and request
}

// progress is how far the reconciles of one object have come.
type progress struct {
	running bool
	// requeue is the delay that the last reconcile asked for; zero for none.
	requeue time.Duration
	// covered is the sum of these delays: the time that the reconciles so far take on an idle machine. A reconcile that takes longer than
	// its delay counts with its duration, up to one poll.
	covered time.Duration
}

// follow records the reconciles in a namespace until the test ends.
func (l *reconcileLog) follow(t *testing.T, namespace string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.byNamespace[namespace] = &namespaceReconciles{test: t.Name(), objects: map[string]progress{}}
	t.Cleanup(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.byNamespace, namespace)
	})
}

func (l *reconcileLog) record(r reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
		object := fmt.Sprintf("%T %s", r, request)
		l.change(request.Namespace, object, func(p progress) progress { p.running = true; return p })
		began := time.Now()
		result, err := r.Reconcile(ctx, request)
		requeue := result.RequeueAfter
		if err != nil {
			requeue = pollInterval // the rate limiter chooses the delay
		}
		covers := max(requeue, min(time.Since(began), pollInterval))
		l.change(request.Namespace, object, func(p progress) progress { return progress{requeue: requeue, covered: p.covered + covers} })
		return result, err
	})
}

func (l *reconcileLog) change(namespace, object string, change func(progress) progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if in := l.byNamespace[namespace]; in != nil {
		in.objects[object] = change(in.objects[object])
	}
}

// of is the progress of all objects in the namespaces of a test and of its parents.
func (l *reconcileLog) of(t *testing.T) map[string]progress {
	l.mu.Lock()
	defer l.mu.Unlock()
	out := map[string]progress{}
	for _, in := range l.byNamespace {
		if strings.HasPrefix(t.Name()+"/", in.test+"/") {
			maps.Copy(out, in.objects)
		}
	}
	return out
}

// lagging returns a function that names the objects of a test that have not yet had the reconciles that an idle machine does in
// span from now. An object that is not requeued, or only long after span, has none to wait for.
func (l *reconcileLog) lagging(t *testing.T, span time.Duration) func() []string {
	before := l.of(t)
	return func() (objects []string) {
		for object, p := range l.of(t) {
			due := p.running || (p.requeue > 0 && p.requeue < 2*span)
			if due && p.covered-before[object].covered < span-pollInterval { // the first reconcile may be a poll away
				objects = append(objects, object)
			}
		}
		return objects
	}
}
