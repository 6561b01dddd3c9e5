package clustersplit

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mostEventVHosts is how many vhosts the events of one fetch may name. A complete reading is cheaper than reading more, each by itself.
const mostEventVHosts = 8

// interval is the work on a split between two decisions of its reconciles: copying declarations, and closing connections. Both continue
// while a reconcile reads the clusters, however long that takes.
type interval struct {
	// mu is held from before a decision until its writes are done, by a reconcile and by an event alike.
	mu sync.Mutex
	// input and members are those of the last reconcile. input is nil if an event cannot build on them.
	input   *relay.Input
	members members
	// copied is when an event last changed the record or the brokers, by vhost.
	copied map[string]time.Time
	closer *closer

	// turn is held by an event from before its rest, which lasts until rested. So events read for at most half of the time.
	turn   sync.Mutex
	rested time.Time
}

// intervalOf is only for reconciles, of which one runs at a time.
func (r *Reconciler) intervalOf(s *v1alpha1.ClusterSplit) *interval {
	between := r.intervals.Get(s.UID)
	if between == nil {
		between = &interval{copied: map[string]time.Time{}}
		r.intervals.Set(s.UID, between)
	}
	return between
}

// endInterval makes a reading that began at some time fit for a decision. Events wait until the caller calls unlock.
func (r *Reconciler) endInterval(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, all members, began time.Time) (unlock func()) {
	between := r.intervalOf(s)
	between.mu.Lock()
	r.suspend(s, between)

	// A reading that is older than the record lacks the new objects, which would count as removed.
	maps.DeleteFunc(between.copied, func(_ string, at time.Time) bool { return at.Before(began) })
	if len(between.copied) > 0 {
		r.readAgain(ctx, s, plan, all, slices.Sorted(maps.Keys(between.copied)))
	}
	return between.mu.Unlock
}

// suspend ends the work of a locked interval, and remembers which connections are left to close.
func (r *Reconciler) suspend(s *v1alpha1.ClusterSplit, between *interval) {
	between.input = nil
	between.members = nil

	closing := between.closer.stop()
	if is, known := r.relays.Lookup(s.UID); known {
		is.memory = is.memory.After(closing)
		r.relays.Set(s.UID, is)
	}
}

// abandonInterval ends the work on a split that may no longer use its clusters.
func (r *Reconciler) abandonInterval(s *v1alpha1.ClusterSplit) {
	between := r.intervalOf(s)
	between.mu.Lock()
	defer between.mu.Unlock()

	r.suspend(s, between)
	r.intervals.Delete(s.UID)
}

// beginInterval lets events build on a decision. With few vhosts, a complete reading is about as fast.
func (r *Reconciler) beginInterval(in relay.Input, all members, d relay.Decision) {
	samePhase := func(a, b v1alpha1.SplitClassStatus) bool { return a.Home == b.Home && a.Phase == b.Phase }
	classesStay := len(d.Classes) > 0 && slices.EqualFunc(in.Split.Status.Classes, d.Classes, samePhase)
	if !classesStay || !in.Split.DeletionTimestamp.IsZero() || len(in.Plan.VHosts()) < broker.ManyVHosts {
		return
	}

	between := r.intervalOf(in.Split)
	in.Split = in.Split.DeepCopy() // the reconcile goes on to write its status
	between.input = &in
	between.members = all
}

// unedited reports whether a split still exists with the same spec. A deletion also changes its generation.
func (r *Reconciler) unedited(ctx context.Context, s *v1alpha1.ClusterSplit) bool {
	var current v1alpha1.ClusterSplit
	err := r.Reader.Cached.Get(ctx, client.ObjectKeyFromObject(s), &current)
	return err == nil && current.UID == s.UID && current.Generation == s.Generation
}

// copyDeclarations reads only the vhosts that events name, and copies what is new in them. Unless it is done, a reconcile has to
// follow, which also reports any failure.
func (r *Reconciler) copyDeclarations(ctx context.Context, between *interval, vhosts []string) (done bool) {
	between.turn.Lock()
	defer between.turn.Unlock()
	select {
	case <-ctx.Done():
		return false
	case <-time.After(time.Until(between.rested)):
	}

	between.mu.Lock()
	defer between.mu.Unlock()
	if between.input == nil || len(vhosts) > mostEventVHosts || !r.unedited(ctx, between.input.Split) {
		return false
	}

	record := r.relays.Get(between.input.Split.UID).record
	worthReading := slices.DeleteFunc(slices.Clone(vhosts), func(vhost string) bool { return !relay.MayCopy(record, vhost) })
	if len(worthReading) == 0 {
		return false
	}

	began := time.Now()
	done = r.copyIn(ctx, between, worthReading)
	between.rested = time.Now().Add(time.Since(began))
	return done && len(worthReading) == len(vhosts)
}

// copyIn reads, decides and writes for some vhosts of a locked interval.
func (r *Reconciler) copyIn(ctx context.Context, between *interval, vhosts []string) (done bool) {
	in := *between.input
	if complete := r.readAgain(ctx, in.Split, in.Plan, between.members, vhosts); !complete {
		between.input = nil
		return false
	}

	previous := r.relays.Get(in.Split.UID)
	in.Record = previous.record
	in.Memory = previous.memory
	in.Now = r.Now()
	d, done := relay.CopyDeclarations(in, vhosts)

	touched := slices.DeleteFunc(slices.Clone(vhosts), func(vhost string) bool { return !d.Touches(in.Record, vhost) })
	if len(touched) == 0 {
		return done
	}

	r.rememberRelays(in.Split, previous, d)
	w := &relayWrites{split: in.Split, members: between.members, decision: &d, writeFor: shortestWriting}
	w.writeTopology(prerequisites{recorded: r.storeRecord(w)})
	failure := w.run(ctx, r.Now)
	for _, vhost := range touched {
		between.copied[vhost] = r.Now()
	}
	return done && failure == nil
}
