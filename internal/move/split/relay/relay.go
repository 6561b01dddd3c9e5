// Package relay keeps the routing of a split equivalent to that of one broker, and changes the home of its classes. It is pure.
//
// Away from its home, a queue is a relay: a shovel, its link, empties it into an inlet exchange that is bound to the queue at home.
// Writes follow only from the recorded homes and from what the brokers report, so each can be repeated.
//
// Next lists the parts of a decision, which are the packages below this one. docs/design/relays.md describes them.
package relay

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/budget"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/cutover"
	"github.com/warren-mq/warren/internal/move/split/relay/delays"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/expiry"
	"github.com/warren-mq/warren/internal/move/split/relay/findings"
	"github.com/warren-mq/warren/internal/move/split/relay/holds"
	"github.com/warren-mq/warren/internal/move/split/relay/links"
	"github.com/warren-mq/warren/internal/move/split/relay/policies"
	"github.com/warren-mq/warren/internal/move/split/relay/retirement"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/subscribers"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
	"github.com/warren-mq/warren/internal/move/split/relay/visits"
)

// results are the results of one decision.
type results struct {
	delays      *delays.Result
	leases      *expiry.Result
	copies      *copies.Result
	holds       holds.Result
	traffic     *traffic.Result
	visits      visits.Memory
	retirement  retirement.Result
	budgets     *budget.Result
	subscribers *subscribers.Result
	links       *links.Result
	cutover     cutover.Result
	findings    findings.Result
	stranded    []string
}

// Next decides what the brokers need, and which class moves on.
func Next(in Input) Decision {
	out := effects.New()
	memory := in.Memory
	var p results

	// Build the snapshot. Nothing changes it after this paragraph.
	builder := snapshot.Read(snapshot.Input{Split: in.Split, Plan: in.Plan, Clusters: in.Clusters, Shared: in.Shared, Record: in.Record, Now: in.Now})
	snap := builder.Snapshot
	reportMissingVHosts(snap, out)
	resumed := cutover.Resume(snap, cutover.Signs{Prepared: in.Prepared, Services: in.Services, Departed: in.Departed}, out)
	if !resumed.Recorded {
		return recordHomes(in, builder, resumed, out)
	}
	builder.PlaceQueues(resumed.Classes)
	p.delays = delays.Find(snap, memory.delays)
	builder.KeepDelays(p.delays.Queues)
	p.leases = expiry.Track(snap, memory.expiry, memory.links.Health, out)
	builder.KeepLocal(p.leases.Local)

	// Only now is it known which copies are relays, and so whether they can be removed.
	p.stranded = stranded(snap)
	if snap.Leaving() && len(p.stranded) > 0 {
		return Next(postponeDeletion(in))
	}

	// Find out what applications want and do.
	p.copies = copies.Read(snap, memory.copies, p.leases, out)
	p.holds = holds.Decide(snap, p.copies, out)
	p.traffic = traffic.Watch(snap, memory.traffic, p.copies.Outdated)
	p.retirement = retirement.Decide(snap, p.copies, p.traffic, out)
	reportUnreadable(snap, out)
	for _, v := range snap.VHosts {
		reportUnrelayed(v, out)
	}
	p.visits = visits.Decide(snap, memory.visits, p.copies, p.traffic, out)
	p.copies.ReportClassic(out)
	p.budgets = budget.Divide(snap, memory.budget, p.copies, p.traffic, memory.links.Health, out)
	p.subscribers = subscribers.Find(snap, memory.subscribers, p.copies, out)

	// Decide the writes.
	p.links = links.New(snap, memory.links, links.Input{Leases: p.leases, Copies: p.copies, Traffic: p.traffic, Budgets: p.budgets,
		Retirement: p.retirement})
	for _, v := range snap.VHosts {
		p.write(snap, v, out)
	}
	p.links.Throttle(out)
	p.links.ReplaceOutdated()
	p.retirement.AdaptDeletions(snap, out)

	// The classes come last, because they wait for those writes.
	p.cutover = cutover.Advance(snap, memory.cutover, cutover.Input{
		Obstacle: in.Obstacle, Services: in.Services, Rehearsal: in.Rehearsal, Recorded: resumed.Status,
		Leases: p.leases, Copies: p.copies, Traffic: p.traffic, Links: p.links, Earlier: *out,
	}, out)
	p.findings = findings.Find(snap, memory.findings, p.traffic)

	return p.decision(snap, out)
}

// write decides the writes of a vhost, in the order in which each cluster gets them.
func (p results) write(snap *snapshot.Snapshot, v *snapshot.VHost, out *effects.List) {
	// A sieve exists before the policy that names it.
	p.subscribers.ForwardReplies(v, p.links, out)

	// Policies exist before the queues that they protect.
	protection := policies.Writer{Snapshot: snap, Copies: p.copies, Budgets: p.budgets}
	for _, s := range v.Readable() {
		p.subscribers.FindHelpers(s, out)
		protection.Write(s, p.subscribers.Policies(s), out)
		p.copies.Write(s, p.traffic, out)
	}

	// Links need the queues and exchanges at both their ends.
	p.links.MaintainRelays(v, out)
	for _, s := range v.Readable() {
		p.subscribers.Subscribe(s, p.links, out)
		p.links.DropOutboxes(s, out)
	}
	p.links.RemoveUnwanted(v, out)
}

// recordHomes is the decision while the status lacks the homes of the classes. It changes no relay.
func recordHomes(in Input, builder snapshot.Builder, resumed cutover.Resumed, out *effects.List) Decision {
	snap := builder.Snapshot
	d := Decision{Record: in.Record, Classes: resumed.Status, Queues: countQueues(in.Plan), Pending: out.Pending}

	// The first homes, and so the first relays, wait until all links of the plan have been tried. A split that is applied again has
	// links already, which must not wait.
	begins := len(in.Split.Status.Classes) == 0 && !slices.ContainsFunc(snap.VHosts, (*snapshot.VHost).HasLinks)
	if begins && resumed.Status != nil && in.Rehearsal != nil {
		builder.PlaceQueues(resumed.Classes)
		leases := expiry.Track(snap, in.Memory.expiry, in.Memory.links.Health, out)
		builder.KeepLocal(leases.Local)
		for _, v := range snap.VHosts {
			reportUnrelayed(v, out)
		}
		d.Expiry = leases.Shortest
		d.Memory = Memory{expiry: leases.Memory}
		d.Record.Notices = in.Record.Notices.With(out.Notices, in.Now)
		d.Record.Faults = in.Record.Faults.With(out.Faults, in.Now)

		trial := cutover.PlanRehearsal(snap, copies.Unread(snap, leases), in.Rehearsal, out)
		d.Rehearse = trial.Begin
		d.RehearsalFailure = trial.Failure
		if trial.WaitsFor != "" {
			d.Classes = nil
			d.Pending = trial.WaitsFor
		}
	}

	d.Unlinked = out.Unlinked
	d.Problems = out.Problems
	d.Warnings = out.Warnings
	return d
}
