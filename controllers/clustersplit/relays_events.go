package clustersplit

import (
	"context"
	"fmt"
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
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

const (
	// listenFor is how long a cluster's events are followed after the last reconcile that asked for them, beside the time of readings.
	listenFor = 3 * longestPoll
)

// listeners act as soon as a cluster of a split reports a declaration. An event is only a reason to read the clusters, so
// one that is lost costs a poll interval.
type listeners struct {
	mu sync.Mutex
	// ctx and queue are the controller's.
	ctx   context.Context
	queue workqueue.TypedDelayingInterface[reconcile.Request]
	// all by the name of their queue, which is different for each split and cluster.
	all map[string]*listener
}

type listener struct {
	api broker.Client
	// eventVHost has the queue of events; "" if the cluster's bindings have to be listed instead. vhosts are those of the split.
	eventVHost string
	vhosts     []string
	until      time.Time
	// clustered: the cluster has several nodes.
	clustered bool
	// pause is how long the last reconcile read the clusters. Events start reconciles at least twice that apart, so that
	// complete readings take at most half of the time.
	pause time.Duration
	// copyIn copies the declarations of some vhosts, and reports whether that leaves nothing for a reconcile.
	copyIn func(ctx context.Context, vhosts []string) (done bool)
}

// Start implements source.Source.
func (f *listeners) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ctx, f.queue, f.all = ctx, queue, map[string]*listener{}
	return nil
}

// readEvents reads where the split can follow the events of a member, and whether they would disclose the password of a link.
func (m *member) readEvents(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	events, err := m.Events(ctx)
	if err != nil {
		return err
	}

	m.eventVHost = events.VHostFor(relay.EventQueue(s, m.seen.Key))
	m.seen.Discloses = events.Refusal(m.seen.Name)
	return nil
}

// followed are the members on which applications may declare something. One that retires is followed only while they are connected,
// and never by its events: fetching those can open a connection, which would keep it from retiring.
func (m members) followed(retiring map[string]bool) (followed members) {
	for _, one := range m {
		switch {
		case one.seen.Unreadable != "":
		case !retiring[one.seen.Key]:
			followed = append(followed, one)
		case slices.ContainsFunc(one.seen.Connections, broker.Connection.OfApplication):
			withoutEvents := *one
			withoutEvents.eventVHost = ""
			followed = append(followed, &withoutEvents)
		}
	}
	return followed
}

// follow follows the events of these members for another followFor.
func (r *Reconciler) follow(s *v1alpha1.ClusterSplit, all members, vhosts []string, pause time.Duration) {
	between := r.intervalOf(s)
	copyIn := func(ctx context.Context, vhosts []string) bool { return r.copyDeclarations(ctx, between, vhosts) }

	// The next reconcile may read the clusters for a plan, and then for the relays.
	until := time.Now().Add(listenFor + 3*pause)

	f := &r.listeners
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
		f.all[name] = &listener{api: m.Client, eventVHost: m.eventVHost, vhosts: vhosts, until: until, pause: pause, copyIn: copyIn,
			clustered: len(m.seen.Nodes) > 1}
	}
}

// current returns nil when a follower is to end.
func (f *listeners) current(name string) *listener {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ctx.Err() != nil || time.Now().After(f.all[name].until) {
		delete(f.all, name)
	}
	return f.all[name]
}

func (f *listeners) run(name string, request reconcile.Request) {
	log := ctrl.LoggerFrom(f.ctx).WithValues("ClusterSplit", request)
	ctx := writelog.WithReason(ctrl.LoggerInto(f.ctx, log), "following the declarations of applications")
	events, bindings := &subscription{queue: name}, &comparison{}
	var reconciles pace
	failed := false

	for is := f.current(name); is != nil; is = f.current(name) {
		var from feed = events
		if is.eventVHost == "" {
			from = bindings
		}

		declared, err := from.fetch(ctx, is)
		if err != nil && !failed && ctx.Err() == nil {
			log.Error(err, "cannot follow the declarations on a cluster; changes are found by polling")
		}
		failed = err != nil

		if vhosts := is.vhostsOf(declared); len(vhosts) > 0 {
			events.lastEvent = time.Now()
			overflowed := len(declared) >= broker.MostEvents
			if overflowed || !is.tryCopy(ctx, vhosts) {
				f.queue.AddAfter(request, reconciles.next(2*is.pause))
			}
		}

		wait := from.wait()
		if failed {
			wait = longestPoll
		}
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
	}
}

// vhostsOf returns those of the split in which an application has declared something.
func (f *listener) vhostsOf(declared []broker.Declaration) (vhosts []string) {
	for _, d := range declared {
		if slices.Contains(f.vhosts, d.VHost) && ownership.OfName(d.Name) != ownership.Split {
			vhosts = append(vhosts, d.VHost)
		}
	}
	slices.Sort(vhosts)
	return slices.Compact(vhosts)
}

// tryCopy recovers a panic as controller-runtime does for a reconcile, so that one split cannot end the operator.
func (f *listener) tryCopy(ctx context.Context, vhosts []string) (done bool) {
	defer func() {
		if cause := recover(); cause != nil {
			ctrl.LoggerFrom(ctx).Error(fmt.Errorf("panic: %v", cause), "cannot copy a declaration; a reconcile follows")
		}
	}()
	return f.copyIn(ctx, vhosts)
}

// pace spaces the reconciles that the declarations of one cluster ask for.
type pace struct{ due time.Time }

// next returns the delay of a reconcile, so that they begin so far apart.
func (p *pace) next(apart time.Duration) time.Duration {
	if sinceLast := time.Since(p.due); sinceLast > 0 {
		p.due = time.Now().Add(max(0, apart-sinceLast))
	}
	return time.Until(p.due)
}
