package clustersplit_test

import (
	"context"
	"testing"
	"testing/synctest"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// laggingCache has an earlier version of the split.
type laggingCache struct {
	client.Reader
	split *v1alpha1.ClusterSplit
}

func (c laggingCache) Get(ctx context.Context, key client.ObjectKey, into client.Object, options ...client.GetOption) error {
	if s, isSplit := into.(*v1alpha1.ClusterSplit); isSplit {
		c.split.DeepCopyInto(s)
		return nil
	}
	return c.Reader.Get(ctx, key, into, options...)
}

func TestAReconcileWaitsUntilTheCacheHasItsLastStatus(t *testing.T) {
	brokers := startBrokers(t)
	synctest.Test(t, func(t *testing.T) {
		calls := &injector{seen: map[call]bool{}}
		w := newWorld(t, brokers, calls)
		w.finish(life[0])
		w.approve()

		earlier := w.split()
		w.reconcile(shortestStep)
		if w.split().ResourceVersion == earlier.ResourceVersion {
			t.Fatal("the approval has not changed the status")
		}

		current := w.controller.Reader.Cached
		w.controller.Reader.Cached = laggingCache{current, earlier}
		clear(calls.seen)
		w.reconcile(shortestStep)
		if len(calls.seen) > 0 {
			t.Errorf("the reconcile of an outdated split made the calls %v", calls.seen)
		}

		w.controller.Reader.Cached = current
		w.finish(life[1])
	})
}
