package links

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Package copies decides which relays have an outbox. This file moves the messages into and out of it.

// checkIntake reports a copy that needs an outbox now or after the cutover, on a cluster that cannot run its intake.
func (r *Result) checkIntake(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	if q.On(s) == nil {
		return
	}
	argument := split.NeedsOutbox(s.WithDefinition(q.On(s)))
	movesFromHere := q.Moves() && s == q.Home && q.Reach != split.LocalCopies

	if argument != "" && !s.Shovelling {
		why := fmt.Sprintf("the relay of %s on %s can drop messages because of its %s: enable %s there", q, s.Name, argument,
			strings.Join(split.ShovelPlugins, " and "))
		if q.Relayed(s) {
			out.Problem("%s", why)
		} else if movesFromHere {
			out.Block(q.Class, "%s", why)
		}
	}

	if movesFromHere && len(s.Alarms) > 0 && r.in.Copies.UsesOutbox(q, s, q.Target()) {
		out.Block(q.Class, "the relay of %s on %s could not be emptied into its outbox before the end of the %s", q, s.Name, s.Alarms[0])
	}
}

// localLink returns a link between the copy of a queue and its outbox.
func localLink(q *snapshot.Queue, s *snapshot.Site, from, into string) snapshot.Link {
	name := q.VHost.Names.Link(from, s.Key, s.Key)
	return snapshot.Link{Name: name, VHost: q.VHost.Name, Queue: q.Name, From: s.Key, To: s.Key, Out: from, Into: into}
}

func (r *Result) keepOutbox(q *snapshot.Queue, s *snapshot.Site) {
	r.keptOutboxes[s.Place(q.OutboxName())] = true
}

// park keeps the outbox at the home of a queue that is being tested for expiry, and fills it first.
func (r *Result) park(q *snapshot.Queue, out *effects.List) {
	r.keepOutbox(q, q.Home)
	if r.in.Leases.Parking(q) && q.Home.Readable() {
		r.fillOutbox(q, q.Home, out)
	}
}

// fillOutbox maintains the outbox of a relay, and its intake. The intake starts with the relay, which might otherwise expire.
func (r *Result) fillOutbox(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	if !r.in.Copies.WillHaveQueue(q, s) {
		return
	}

	outbox := r.in.Copies.OutboxOn(q, s, q.Home)
	r.keepOutbox(q, s)
	if s.Outbox(q.Name) == nil {
		out.Write(s, broker.Action{Verb: broker.DeclareQueue, Queue: *outbox, Why: "its link cannot safely empty the relay itself"})
	}

	// In both cases the messages stay in the relay, which is reported with its policies.
	if s.LockedLimit(outbox) != "" || r.in.Budgets.IntakeStops(q, s) {
		return
	}

	intake := localLink(q, s, q.Name, outbox.Name)
	o := observeLocalLink(intake, q, s, r.in.Copies.CopyOn(q, s))
	if s.Outbox(q.Name) != nil && !s.Consumed(q.Name) {
		o.Queue = s.QueueAlone(q.Name)
	}
	r.Keep(q.VHost, intake.Name)
	r.mend(o, out)
	if !o.Shovel.Runs() {
		r.noteNotRunning(q, s)
	}
}

func observeLocalLink(l snapshot.Link, q *snapshot.Queue, s *snapshot.Site, emptied *broker.Queue) observation {
	shovel, declared := s.Shovels[l.Name]
	survivesFailover := shovel.FailoverSafe || !s.Mirrored(emptied)

	o := observe(q.VHost, l.Consuming(emptied, s), "outbox link of "+q.String())
	o.Shovel = shovel
	o.intact = declared && survivesFailover && s.HasInlet(l)
	return o
}

// emptyOutbox returns the messages of an outbox to a copy that is no longer a relay.
func (r *Result) emptyOutbox(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	outbox := s.Outbox(q.Name)
	if outbox == nil || q.On(s) == nil {
		return
	}
	out.Wait("the outbox of %s on %s to be emptied", q, s.Name)

	// The intake has to be gone first, or the two links would pass the messages back and forth.
	if q.HasLink(s, s) {
		r.keepOutbox(q, s)
		if needsIntakeToLive(q, s) {
			r.Keep(q.VHost, q.LinkName(s, s))
		}
		return
	}
	if link.Empty(outbox) {
		return
	}

	back := localLink(q, s, outbox.Name, q.Name)
	o := observeLocalLink(back, q, s, outbox)
	o.Queue = outbox
	o.obstacle = link.Obstacle(s.Name, s.Vhost, s.QueueAlone(q.Name))
	r.keepOutbox(q, s)
	r.Keep(q.VHost, back.Name)
	r.mend(o, out)
}

// needsIntakeToLive reports whether a queue with x-expires has no other consumer until those of another cluster have come. An exclusive
// consumer could not come while the intake is there.
func needsIntakeToLive(q *snapshot.Queue, s *snapshot.Site) bool {
	if q.On(s).Arguments["x-expires"] == nil || s.Consumed(q.Name) {
		return false
	}
	return q.VHost.AnySite(func(other *snapshot.Site) bool { return other.Consumed(q.Name) && !other.Locked(q.Name) })
}

// DropOutboxes deletes the outboxes of a readable site that MaintainRelays has not kept, once their links are gone.
func (r *Result) DropOutboxes(s *snapshot.Site, out *effects.List) {
	v := s.Parent
	for i := range s.Queues {
		outbox := &s.Queues[i]
		if !v.Names.IsFixture(outbox.Name, snapshot.OutboxSuffix) || r.keptOutboxes[s.Place(outbox.Name)] {
			continue
		}
		if r.snap.Dismantles(s) {
			r.Left[s.Key]++
		}

		orphaned := s.Queue(v.QueueOf(outbox.Name)) == nil
		switch {
		case orphaned && snapshot.HasMessages(outbox):
			out.Problem("outbox %s on %s holds messages of a queue that was deleted: declare that queue again, or delete the outbox",
				v.Describe(outbox.Name), s.Name)
		case snapshot.Vacant(outbox) && !hasLink(outbox.Name, s):
			out.Write(s, broker.Action{Verb: broker.DeleteQueue, Queue: *outbox, Why: "the outbox is empty and unused"})
		}
	}
}

// hasLink reports whether a link still fills or empties an outbox of a site. Statistics show its consumer late, and a shovel crashes
// when its queue is deleted.
func hasLink(outbox string, s *snapshot.Site) bool {
	for l := range s.Parent.Links() {
		if l.From == s.Key && (l.Out == outbox || l.Into == outbox) {
			return true
		}
	}
	return false
}
