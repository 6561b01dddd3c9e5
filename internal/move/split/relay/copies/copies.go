// Package copies gives every cluster the exchanges, queues and bindings that applications have declared on any of them.
//
// Read finds out what applications want, from the difference between the Record and the snapshot. Write then brings one site in line,
// and announces each write in the next Record.
package copies

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/expiry"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Memory is since when each removed object is missing on a cluster. Without it, a removal waits again.
type Memory struct{ missing map[snapshot.Place]time.Time }

// Confirming reports whether a removal waits for another reading.
func (m Memory) Confirming() bool { return len(m.missing) > 0 }

// Result is what applications want, and what each cluster has after the writes so far.
type Result struct {
	Memory Memory
	// Entries are those of the next Record, by vhost and ID.
	Entries map[string]map[string]*record.Entry

	snap   *snapshot.Snapshot
	leases *expiry.Result
	graphs map[*snapshot.VHost]*graph
}

// graph is the topology of one vhost on all clusters together.
type graph struct {
	vhost  *snapshot.VHost
	leases *expiry.Result
	// recorded are the entries of the previous Record, nil without one, and entries those of the next.
	recorded, entries map[string]*record.Entry

	queues    map[*snapshot.Queue]*record.Entry
	exchanges map[string]*exchange
	bindings  []*binding
	// attached are the bindings of each queue and exchange.
	attached map[*record.Entry][]*binding
	// written are the copies that this decision creates (true) or deletes.
	written map[copyKey]bool
	// lost are the queues of which each site has lost the copy or a binding.
	lost map[*snapshot.Site][]string
	// replaced are the sites on which an application has deleted a queue, and declared it with other arguments, since the last reading.
	replaced map[*snapshot.Queue][]*snapshot.Site
}

// binding is a binding that some cluster has, to an exchange or to a queue of the split.
type binding struct {
	broker.Binding
	*record.Entry
	id string
	// ends are its source and its destination. The broker's own exchanges have no entry.
	ends []*record.Entry
}

// exchange is an exchange that some cluster has.
type exchange struct {
	*record.Entry
	name string
	// bindings lead from it.
	bindings []*binding
}

// Unread returns the Result for a split that has yet to begin. It only tells how the copies and outboxes of queues would be declared.
func Unread(snap *snapshot.Snapshot, leases *expiry.Result) *Result {
	r := &Result{
		Memory:  Memory{missing: map[snapshot.Place]time.Time{}},
		Entries: map[string]map[string]*record.Entry{},
		snap:    snap,
		leases:  leases,
		graphs:  map[*snapshot.VHost]*graph{},
	}

	for _, v := range snap.VHosts {
		r.Entries[v.Name] = map[string]*record.Entry{}
		r.graphs[v] = &graph{
			vhost:     v,
			leases:    leases,
			recorded:  snap.Record.VHosts[v.Name],
			entries:   r.Entries[v.Name],
			queues:    map[*snapshot.Queue]*record.Entry{},
			exchanges: map[string]*exchange{},
			attached:  map[*record.Entry][]*binding{},
			written:   map[copyKey]bool{},
			lost:      map[*snapshot.Site][]string{},
			replaced:  map[*snapshot.Queue][]*snapshot.Site{},
		}
	}
	return r
}

// Read compares each cluster with its last reading, and decides which declarations and removals the other clusters follow.
func Read(snap *snapshot.Snapshot, previous Memory, leases *expiry.Result, out *effects.List) *Result {
	r := Unread(snap, leases)
	for _, v := range snap.VHosts {
		g := r.graphs[v]
		g.readChanges()
		g.reportLapses(out)
		judge{graph: g, result: r, previous: previous}.decideRemovals(out)
		warnOfLeftovers(v, out)
	}
	return r
}

func (r *Result) entry(q *snapshot.Queue) *record.Entry { return r.graphs[q.VHost].queues[q] }

// Deleted reports whether an application has deleted a queue.
func (r *Result) Deleted(q *snapshot.Queue) bool { return r.entry(q).Removed() }

// Outdated reports whether a site has a copy of a queue that was deleted, or declared again with other arguments.
func (r *Result) Outdated(q *snapshot.Queue, s *snapshot.Site) bool {
	if q.On(s) == nil || s.Former {
		return false
	}
	return !r.entry(q).FitsOn(s.Key)
}

// Droppable reports whether an outdated copy can be deleted: it is unused, and another cluster shows what replaces it.
func (r *Result) Droppable(q *snapshot.Queue, s *snapshot.Site, use *traffic.Result) bool {
	if !r.Outdated(q, s) || !use.Unused(q, s) {
		return false
	}
	return r.Deleted(q) || r.hasModel(q)
}

// hasModel reports whether a site shows a queue in the shape that is wanted.
func (r *Result) hasModel(q *snapshot.Queue) bool {
	return slices.ContainsFunc(q.VHost.Observed(), func(s *snapshot.Site) bool { return r.entry(q).Fits(queueShape(q, s)) })
}

// Tracks reports whether the next Record has an entry for a queue.
func (r *Result) Tracks(v *snapshot.VHost, queue string) bool {
	return r.Entries[v.Name][record.QueueID(queue)] != nil
}

// Bindings returns the bindings that are copied to every cluster.
func (r *Result) Bindings(v *snapshot.VHost) (all []broker.Binding) {
	for _, b := range r.graphs[v].bindings {
		all = append(all, b.Binding)
	}
	return all
}

// WillHaveQueue reports whether a site has a queue once the writes so far are done.
func (r *Result) WillHaveQueue(q *snapshot.Queue, s *snapshot.Site) bool {
	return r.graphs[q.VHost].willHave(s, r.entry(q))
}

// WillHaveExchange reports whether a site has another site's exchange once the writes so far are done.
func (r *Result) WillHaveExchange(name string, s *snapshot.Site) bool {
	g := r.graphs[s.Parent]
	x := g.exchanges[name]
	builtIn := x == nil
	return builtIn || g.willHave(s, x.Entry)
}
