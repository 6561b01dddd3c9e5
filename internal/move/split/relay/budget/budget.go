// Package budget bounds the disk space that a cluster spends on the messages of other clusters, and makes a relay reject messages
// while its queue does at home.
package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
)

// Memory is what earlier decisions measured. Without it, the limits are read from the policies.
type Memory struct {
	holders map[snapshot.Place]*holder
	// growth is that of the use of each budget, by cluster key.
	growth map[string]gauge
	// pressure is that on each budget, by cluster key.
	pressure map[string]pressure
	// delayed are the copies that have kept delayed messages, and have not been empty since.
	delayed map[snapshot.Place]bool
	// full are the queues that reject messages at home.
	full map[split.Object]fullness
}

// Result is the limit of each queue that holds messages for another cluster.
type Result struct {
	Memory Memory
	// Budgets are those of the clusters that have relays.
	Budgets []split.Budget
	// Defaults are the default budgets to record, by cluster key.
	Defaults map[string]int64
	// Rejections are to be recorded, by cluster key.
	Rejections map[string]record.Rejections
	// Urgent are the warnings about rejections, and about budgets that are nearly used up.
	Urgent []string
	// Filling: a queue may soon need another limit.
	Filling bool

	snap     *snapshot.Snapshot
	previous Memory
	wanted   *copies.Result
	used     *traffic.Result
	health   map[string]link.Health
	// spent are the clusters that have only the reserve of their budget left, and reported those whose overflow is a problem already.
	spent, reported map[string]bool
	// accounts are those of the clusters that have a budget, by key.
	accounts map[string]account
	// visitors counts the visiting queues of each cluster.
	visitors map[string]int
	existing map[*snapshot.Site]ownPolicies
}

// Divide divides the budget of each cluster among its holders, and reports its use. health is that of the links at the previous decision.
func Divide(snap *snapshot.Snapshot, previous Memory, wanted *copies.Result, used *traffic.Result, health map[string]link.Health,
	out *effects.List,
) *Result {
	r := &Result{
		Memory: Memory{holders: map[snapshot.Place]*holder{}, growth: map[string]gauge{}, pressure: map[string]pressure{},
			delayed: map[snapshot.Place]bool{}, full: map[split.Object]fullness{}},
		Rejections: map[string]record.Rejections{},
		Defaults:   map[string]int64{},
		snap:       snap,
		previous:   previous,
		wanted:     wanted,
		used:       used,
		health:     health,
		accounts:   map[string]account{},
		visitors:   map[string]int{},
		spent:      map[string]bool{},
		reported:   map[string]bool{},
		existing:   map[*snapshot.Site]ownPolicies{},
	}

	maps.Copy(r.Memory.pressure, previous.pressure) // for the clusters that cannot be read

	for _, v := range snap.VHosts {
		for _, q := range v.Queues {
			r.watchHome(q)
			if q.Visiting() {
				r.visitors[q.Home.Key]++
			}
		}
	}

	specified := split.OwnBudgets(snap.Split.Spec, snap.Split.Namespace)
	for _, c := range snap.Clusters {
		r.divideCluster(c, specified[c.Key], out)
	}
	return r
}

// account is the budget of one cluster.
type account struct {
	cluster *snapshot.Cluster
	room    split.Target
	holders []*holder
	bytes   int64
	// rejected is nil if it is unknown.
	rejected *int64
}

func (r *Result) divideCluster(c *snapshot.Cluster, specified int64, out *effects.List) {
	a := account{cluster: c}
	split.Room(&a.room, c.Nodes)
	for _, v := range r.snap.VHosts {
		if s := v.Site(c.Key); s.Readable() {
			a.room.Capabilities = s.Capabilities
			a.holders = append(a.holders, r.addHolders(s)...)
		}
	}

	a.rejected = r.countRejections(c)

	byDefault := steadyDefault(a.room.DefaultBudget(a.messageBytes()), r.snap.Record.Budgets[c.Key])
	if byDefault > 0 {
		r.Defaults[c.Key] = byDefault
	}
	a.bytes = cmp.Or(specified, byDefault)

	if a.bytes > 0 {
		r.accounts[c.Key] = a
	}
	if len(a.holders) == 0 {
		return
	}
	if a.bytes == 0 {
		out.Warn("the relays on %s have no budget, because it does not report its disk space: set one in the spec", c.Name)
		return
	}

	r.limitHolders(a, out)
	r.recordUse(a)
	r.reportSmallShares(a, out)
	reportInFlight(a, out)
}

// steadyDefault keeps the recorded default until the free disk space has changed by a quarter. measured is 0 if that is unknown.
func steadyDefault(measured, recorded int64) int64 {
	similar := 4*measured > 3*recorded && 3*measured < 4*recorded
	if measured == 0 || similar {
		return recorded
	}
	return measured
}

// messageBytes is the size of the messages that the holders report.
func (a account) messageBytes() (sum int64) {
	for _, h := range a.holders {
		if h.queue != nil {
			sum += snapshot.OrZero(h.queue.MessageBytes)
		}
	}
	return sum
}

// limitHolders measures the holders, gives them their limits, and reports those without room.
func (r *Result) limitHolders(a account, out *effects.List) {
	cost := a.room.Cost(a.bytes)
	overflowed := make([]bool, len(a.holders))
	for i, h := range a.holders {
		h.measure(cost, r.snap.Now)
		overflowed[i] = h.overflows()
	}

	previous := r.previous.pressure[a.cluster.Key]
	pressure := previous.after(a, r.snap.Now)

	// A replaced policy can apply until it is deleted, and that takes a decision which writes no new one.
	before := a.limits()
	if !previous.rewritten || slices.Contains(before, 0) {
		pressure.setLimits(a)
		pressure.rewritten = pressure.divided.closed && !slices.Equal(before, a.limits())
	}
	r.Memory.pressure[a.cluster.Key] = pressure

	// The limits add up to more than the budget, so only frequent readings keep its use within it.
	if used, _ := a.used(); used >= a.reserve() || pressure.divided.closed || a.fillsQuickly() {
		r.Filling = true
	}

	for i, h := range a.holders {
		if h.overflows() {
			r.reportUsedUp(a.cluster, h.recipient, out)
		} else if overflowed[i] {
			out.Notice("messages for %s were rejected or dropped on %s, until their share of its budget grew", h.recipient, a.cluster.Name)
		}
	}
}
