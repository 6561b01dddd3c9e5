package relay

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/budget"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/cutover"
	"github.com/warren-mq/warren/internal/move/split/relay/delays"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/expiry"
	"github.com/warren-mq/warren/internal/move/split/relay/findings"
	"github.com/warren-mq/warren/internal/move/split/relay/holds"
	"github.com/warren-mq/warren/internal/move/split/relay/links"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/retirement"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/subscribers"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
	"github.com/warren-mq/warren/internal/move/split/relay/vhosts"
	"github.com/warren-mq/warren/internal/move/split/relay/visits"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Input is all that a decision depends on.
type Input struct {
	Split *v1alpha1.ClusterSplit
	// Plan that was approved.
	Plan *split.Plan
	// Clusters are the members of the plan.
	Clusters []*Cluster
	// Shared are the keys of those that another split or namespace uses too.
	Shared map[string]bool
	// Prepared: the targets have what the plan needs, so that the first relays can be created.
	Prepared bool
	// Obstacle is why no class may begin to move to its target; "" if one may.
	Obstacle string
	// Services is where the Service of each class leads.
	Services map[string]v1alpha1.SplitHome
	// Departed are the classes that the routes of applications have on their target.
	Departed map[string]bool
	// Rehearsal is the last one; nil if none is needed.
	Rehearsal *rehearsal.State
	Record    Record
	Memory    Memory
	Now       time.Time
}

// Memory is what earlier decisions saw. Without it, Warren waits again and removes nothing.
type Memory struct {
	delays      delays.Memory
	expiry      expiry.Memory
	copies      copies.Memory
	traffic     traffic.Memory
	visits      visits.Memory
	budget      budget.Memory
	subscribers subscribers.Memory
	links       links.Memory
	cutover     cutover.Memory
	findings    findings.Result
}

// Decision is what to do, and what to report.
type Decision struct {
	// Record announces the writes.
	Record Record
	// Holds are the vhosts that refuse clients until their lost queues are back.
	Holds holds.Result
	// Retirement has the vhosts of the source that close before their relays are deleted.
	Retirement retirement.Result
	// Actions by cluster key.
	Actions map[string][]broker.Action
	// Unlink must succeed before Link: two links in opposite directions would pass messages back and forth.
	Unlink, Link []Link
	// Unlinked are the pairs of clusters that lack a link, or are to rehearse one.
	Unlinked map[encryption.Pair]bool
	// Subscriptions follow the Actions, by cluster key. Subscribers and queues that expire come and go at any time, so nothing waits for
	// these writes, and one that finds its queue gone has not failed.
	Subscriptions map[string][]broker.Action
	// Expiry is the shortest x-expires of a queue; 0 if none has one.
	Expiry time.Duration
	// VHosts is how the approved plan has to be amended.
	VHosts vhosts.Result
	// Close are connections by cluster key.
	Close map[string][]string
	// Rehearse is a rehearsal to begin, and RehearsalFailure why the last one holds the split back.
	Rehearse         *rehearsal.Script
	RehearsalFailure string

	// Classes to record. It is nil while the homes cannot be determined.
	Classes []v1alpha1.SplitClassStatus
	// Queues counts the planned queues of each class. Those that are on their target whatever their class does are under "".
	Queues map[string]int
	Links  []LinkState
	// Problems need a user, and Pending is the first thing that Warren is still working on.
	Problems, Warnings []string
	Pending            string
	// Urgent are warnings that come before the others.
	Urgent []string
	// Budgets are those of the clusters that have relays. Filling: a queue may soon need another share.
	Budgets []split.Budget
	Filling bool
	// SourceIdle: all queues have moved, and nothing uses the source. Left counts the relays that are yet to be removed, and
	// LeftOn those of each cluster.
	SourceIdle bool
	Left       int
	LeftOn     map[string]int
	// Stranded names the dead letters that would be lost if the relays were removed as the annotation asks. They stay meanwhile.
	Stranded []string
	// Clusters are the members other than the source.
	Clusters []v1alpha1.SplitClusterStatus
	// Moves are those of queues between these clusters.
	Moves []v1alpha1.SplitMove
	// Remains is what would be lost with the source, once all classes have moved. SourceHidden: it exists, and cannot be read.
	Remains      []string
	SourceHidden bool
	// Missing names the clients that have not returned after a cutover.
	Missing string
	// Cutovers compares the traffic of the classes that are changing their home.
	Cutovers []v1alpha1.CutoverTraffic
	Findings findings.Result
	Callers  Callers
	Memory   Memory
}

// Writes reports whether the decision changes a broker.
func (d Decision) Writes() bool {
	return len(d.Actions)+len(d.Unlink)+len(d.Link)+len(d.Close) > 0 || d.Holds.Active()
}

// Confirms reports whether a removal waits for another reading.
func (d Decision) Confirms() bool { return d.Memory.copies.Confirming() }

// Settled reports whether no cutover and no repair is in progress.
func (d Decision) Settled() bool {
	return !d.Writes() && d.Pending == "" &&
		!slices.ContainsFunc(d.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Phase != v1alpha1.CutoverSettled })
}

// Postpone keeps the classes settled that a decision begins to move to their targets, because their Census could not be stored. A
// rollback does not wait.
func (d *Decision) Postpone(s *v1alpha1.ClusterSplit) {
	for i, next := range d.Classes {
		recorded := Recorded(s, next.Name)
		begins := recorded != nil && recorded.Phase == v1alpha1.CutoverSettled && next.Phase == v1alpha1.CutoverSwitching
		if begins && recorded.Home != v1alpha1.HomeTarget {
			d.Classes[i] = *recorded
			d.Classes[i].WaitsFor = "the list of its clients to be stored"
		}
	}
}

// decision puts the results of the parts together.
func (p results) decision(snap *snapshot.Snapshot, out *effects.List) Decision {
	memory := Memory{
		delays:      p.delays.Memory,
		expiry:      p.leases.Memory,
		copies:      p.copies.Memory,
		traffic:     p.traffic.Memory,
		visits:      p.visits,
		budget:      p.budgets.Memory,
		subscribers: p.subscribers.Memory,
		links:       p.links.Memory,
		cutover:     p.cutover.Memory,
		findings:    p.findings,
	}

	notices := snap.Record.Notices.With(out.Notices, snap.Now)
	faults := snap.Record.Faults.With(out.Faults, snap.Now)
	warnings := slices.Concat(out.Warnings, notices.Texts())
	slices.Sort(warnings)

	source := snap.Cluster(Source)
	onSource := remains(snap, source)
	left := 0
	for _, n := range p.links.Left {
		left += n
	}

	return Decision{
		Record: Record{Version: record.Version, Booted: snap.Booted, VHosts: p.copies.Entries, Census: p.cutover.Census,
			Budgets: p.budgets.Defaults, Rejections: p.budgets.Rejections, Consumed: p.delays.Consumed,
			Nodes: snap.Nodes, Holds: p.holds.Holds, Closures: p.retirement.Closures, Notices: notices, Faults: faults},
		Memory: memory,

		Holds:         p.holds,
		Retirement:    p.retirement,
		Actions:       out.Actions,
		Subscriptions: out.Unawaited,
		Unlink:        p.links.Remove,
		Link:          p.links.Create,
		Unlinked:      out.Unlinked,
		Close:         p.cutover.Close,
		Rehearse:      p.cutover.Rehearsal.Begin,
		Classes:       p.cutover.Classes,

		Expiry:  p.leases.Shortest,
		Filling: p.budgets.Filling,

		Pending:          out.Pending,
		Problems:         slices.Concat(out.Problems, faults.Texts()),
		Warnings:         slices.Compact(warnings),
		Urgent:           slices.Concat(p.budgets.Urgent, p.delays.Warnings()),
		RehearsalFailure: p.cutover.Rehearsal.Failure,
		Missing:          p.cutover.Missing,
		Cutovers:         p.cutover.Traffic,
		Findings:         p.findings,
		Callers:          p.cutover.Callers,
		Queues:           countQueues(snap.Plan),
		Links:            p.links.States,
		Budgets:          p.budgets.Budgets,

		Left:         left,
		LeftOn:       p.links.Left,
		Stranded:     p.stranded,
		Clusters:     clusterStatuses(snap, p.links.Left),
		Moves:        snap.Plan.Relays.MovesBetweenTargets(),
		Remains:      onSource,
		SourceHidden: source.Unreadable != "" && !source.Gone,
		SourceIdle:   p.traffic.Idle(Source) && Vacated(snap.Split, snap.Plan, Source) && len(onSource) == 0,
	}
}
