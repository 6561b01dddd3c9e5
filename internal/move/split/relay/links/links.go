// Package links decides which shovels and federation upstreams are created, restarted and removed.
//
// Every decision names the links that it wants with Keep. RemoveUnwanted removes all others.
package links

import (
	"cmp"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/budget"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/expiry"
	"github.com/warren-mq/warren/internal/move/split/relay/retirement"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
)

// Memory is what earlier decisions saw of the links. Without it, each link gets its time to start again.
type Memory struct {
	// Health of each link, by name.
	Health map[string]link.Health
	// portions is when the link of a relay last began to deliver one.
	portions map[snapshot.Place]time.Time
}

// Input is the results of the earlier parts.
type Input struct {
	Leases     *expiry.Result
	Copies     *copies.Result
	Traffic    *traffic.Result
	Budgets    *budget.Result
	Retirement retirement.Result
}

// Result is what to do with the links, and what is known of them.
type Result struct {
	Memory         Memory
	Create, Remove []snapshot.Link
	// States are those of the links of relays.
	States []State
	// Left counts the relays and outboxes that are yet to be removed, by cluster key.
	Left map[string]int

	snap         *snapshot.Snapshot
	previous     Memory
	in           Input
	kept         map[split.Object]bool
	keptOutboxes map[snapshot.Place]bool
	// unlinked are the clusters from which a link of a class is not running.
	unlinked map[classOnCluster]bool
	// declared counts the links that are complete and need no restart. outdated are those of them that are to be replaced.
	declared int
	outdated []snapshot.Link
	// disclosing are the keys of the clusters whose events have been reported.
	disclosing map[string]bool
}

type classOnCluster struct {
	class   *snapshot.Class
	cluster string
}

// State is what is known of a link. A nil value is unknown.
type State struct {
	VHost, Queue string
	// From and To are cluster names.
	From, To string
	Running  *bool
	Backlog  *int64
	Rate     *float64
	// Unused is how long the relay has been seen empty and unused.
	Unused time.Duration
	// Doubtful: it may have stalled, or keep restarting.
	Doubtful bool
}

// New returns a Result that keeps no link yet.
func New(snap *snapshot.Snapshot, previous Memory, in Input) *Result {
	return &Result{
		Memory:       Memory{Health: map[string]link.Health{}, portions: map[snapshot.Place]time.Time{}},
		Left:         map[string]int{},
		snap:         snap,
		previous:     previous,
		in:           in,
		kept:         map[split.Object]bool{},
		keptOutboxes: map[snapshot.Place]bool{},
		unlinked:     map[classOnCluster]bool{},
		disclosing:   map[string]bool{},
	}
}

// Keep saves a link from RemoveUnwanted.
func (r *Result) Keep(v *snapshot.VHost, name string) {
	r.kept[split.Object{VHost: v.Name, Name: name}] = true
}

// RemoveUnwanted removes the links of a vhost that no step has kept, and the inlets that retries no longer need.
func (r *Result) RemoveUnwanted(v *snapshot.VHost, out *effects.List) {
	r.releaseInlets(v, out)

	byName := func(a, b snapshot.Link) int { return cmp.Compare(a.Name, b.Name) }
	for _, l := range slices.SortedFunc(v.Links(), byName) {
		if !r.kept[split.Object{VHost: v.Name, Name: l.Name}] && !r.mayBeKeptInlet(v, l) {
			l.KeepInlet = r.keepsInlet(v, l)
			r.Remove = append(r.Remove, l)
			out.Wait("the removal of link %s from %s", cmp.Or(l.Queue, l.Name), v.Site(l.From).Name)
		}
	}
}

// AllRun reports whether all links that a class is to have from a cluster are running.
func (r *Result) AllRun(c *snapshot.Class, cluster string) bool {
	return !r.unlinked[classOnCluster{c, cluster}]
}

func (r *Result) noteNotRunning(q *snapshot.Queue, s *snapshot.Site) {
	r.unlinked[classOnCluster{q.Class, s.Key}] = true
}
