package clustersplit

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// eventInterval is how often the events of a cluster are fetched. The operator can reach only the management API.
	eventInterval = 200 * time.Millisecond
	// followFor is how long a cluster's events are followed after the last reconcile that asked for them.
	followFor = 3 * longestPoll
)

// followers reconcile a split as soon as one of its clusters reports a declaration. An event is only a reason to read the clusters, so
// one that is lost costs a poll interval.
type followers struct {
	mu sync.Mutex
	// ctx and queue are the controller's.
	ctx   context.Context
	queue workqueue.TypedInterface[reconcile.Request]
	// all by the name of their queue, which is different for each split and cluster.
	all map[string]*follower
}

type follower struct {
	api    broker.Client
	vhosts []string
	until  time.Time
	// pause is how long the last reconcile read the clusters. Events wait for twice that, so that readings take at most half of the time.
	pause time.Duration
}

// Start implements source.Source.
func (f *followers) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ctx, f.queue, f.all = ctx, queue, map[string]*follower{}
	return nil
}

// followed are the members whose events are of use. Fetching them opens a connection, which would keep a cluster from retiring.
func (m members) followed(retiring map[string]bool) members {
	return slices.DeleteFunc(slices.Clone(m), func(one *member) bool {
		return !one.seen.Events || one.seen.Unreadable != "" || retiring[one.seen.Key]
	})
}

// follow follows the events of these members for another followFor.
func (f *followers) follow(s *v1alpha1.ClusterSplit, all members, vhosts []string, pause time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ctx == nil { // the controller has not started its sources
		return
	}
	for _, m := range all {
		name := relay.EventQueue(s, m.seen.Key)
		if f.all[name] == nil {
			go f.run(name, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(s)})
		}
		f.all[name] = &follower{api: m.Client, vhosts: vhosts, until: time.Now().Add(followFor), pause: pause}
	}
}

// current returns nil when a follower is to end.
func (f *followers) current(name string) *follower {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ctx.Err() != nil || time.Now().After(f.all[name].until) {
		delete(f.all, name)
	}
	return f.all[name]
}

func (f *followers) run(name string, request reconcile.Request) {
	ctx, failed := writelog.WithReason(f.ctx, "following the declarations of applications"), false
	for is, first := f.current(name), true; is != nil; is, first = f.current(name), false {
		wait := eventInterval
		declared, err := is.api.Declarations(ctx, name)
		if broker.IsNotFound(err) || (first && err == nil) { // the queue of an earlier release has fewer bindings
			err = broker.SendAll(ctx, is.api, broker.SubscribeToDeclarations(name))
		}
		switch {
		case err != nil:
			if wait = longestPoll; !failed && ctx.Err() == nil {
				ctrl.LoggerFrom(ctx).Error(err, "cannot follow the events of a cluster; changes are found by polling", "ClusterSplit", request)
			}
		case slices.ContainsFunc(declared, func(d broker.Declaration) bool {
			return slices.Contains(is.vhosts, d.VHost) && !broker.OfRelay(d.Name)
		}):
			f.queue.Add(request)
			wait = max(wait, 2*is.pause)
		}
		failed = err != nil
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
	}
}
