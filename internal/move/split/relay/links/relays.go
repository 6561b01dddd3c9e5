package links

import (
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// MaintainRelays keeps the links and outboxes of a vhost's queues, and removes the relays that are no longer wanted.
func (r *Result) MaintainRelays(v *snapshot.VHost, out *effects.List) {
	for _, q := range v.Queues {
		for _, s := range v.Sites {
			r.checkIntake(q, s, out)
			r.maintainCopy(q, s, out)
		}
	}
}

func (r *Result) maintainCopy(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	switch {
	case s == q.Home && r.in.Leases.HomeOnTrial(q):
		r.park(q, out)
	case q.ExpiresOn(s) && (r.snap.Leaving() || r.snap.Retires(s.Cluster)):
		r.Left[s.Key]++
	case !q.Relayed(s):
		r.emptyOutbox(q, s, out)
		r.retireLocalCopy(q, s, out)
	case r.snap.Dismantles(s):
		r.retire(q, s, out)
	case r.in.Copies.Deleted(q) || r.in.Copies.Droppable(q, s, r.in.Traffic):
		// The link is not kept. Once it is gone, the copy can be deleted.
	default:
		r.forward(q, s, out)
	}
}

// retire removes a relay that is no longer wanted: first its link, and then the queue if it is still empty. It keeps forwarding while
// the relay is in use, or may be.
func (r *Result) retire(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	linked := q.HasLink(s, q.Home)
	if !s.Readable() && linked && !s.Gone {
		r.Left[s.Key]++
		r.forward(q, s, out)
		return
	}
	if q.On(s) == nil {
		return
	}
	r.Left[s.Key]++

	// The relay of a deleted queue is unbound, and has no home to forward to.
	unused := r.in.Traffic.Unused(q, s)
	mayGetMessages := !unused || !r.in.Traffic.Idle(s.Key)
	if mayGetMessages && !r.in.Copies.Deleted(q) {
		// A closed vhost would refuse the link. It opens again if a message arrives.
		if !r.in.Retirement.Closed(s) {
			r.forward(q, s, out)
		}
		return
	}
	if r.in.Retirement.KeepsRelays(s) {
		return
	}

	if unused && !linked && snapshot.IsZero(q.On(s).Consumers) {
		r.in.Copies.RemoveRelay(q, s, out)
	}
}

// retireLocalCopy replaces a delay queue on a retired site by a placeholder, before the relays go. It would confirm the message of a
// late publisher, and then dead-letter it to their placeholders.
func (r *Result) retireLocalCopy(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	leftBehind := s.Retired && q.Reach == split.LocalCopies && q.On(s) != nil
	if !leftBehind || !r.in.Copies.NeedsPlaceholder(q, s) || r.in.Retirement.KeepsRelays(s) {
		return
	}
	if r.in.Traffic.Idle(s.Key) {
		r.in.Copies.RemoveRelay(q, s, out)
	}
}

// forward maintains the path from a relay to its home.
func (r *Result) forward(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	l := snapshot.Link{Name: q.LinkName(s, q.Home), VHost: q.VHost.Name, Queue: q.Name, From: s.Key, To: q.Home.Key}

	switch {
	case !s.Readable():
		// Whether it has an outbox is unknown, so the link stays as it is.
		l.Out = q.VHost.Link(l.Name).Out
	case r.in.Copies.UsesOutbox(q, s, q.Home):
		l.Out = q.OutboxName()
		r.fillOutbox(q, s, out)
		if r.in.Leases.Paused(q) {
			return
		}
	case r.in.Copies.Slowed(q, s, q.Home):
		out.Warn("the links of mirrored queues from %s to %s take one message at a time: enable %s on %[1]s", s.Name, q.Home.Name,
			strings.Join(split.ShovelPlugins, " and "))
	}

	if r.in.Traffic.InDemand(q, s) {
		r.connect(l, q, s, out)
	}
}

// connect keeps the link of a relay, unless that would do harm, and records its state.
func (r *Result) connect(l snapshot.Link, q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	state := r.stateOf(l, q, s)
	fit, tight := fitting(q.Home.WithDefinition(q.AtHome()), q.On(s))
	room, crowded := r.roomOfVisitor(q, s)

	switch {
	case crowded && (!tight || room < fit):
		out.NeedLink(l.Ends())
		r.deliverPortion(l, q, room, out)
		out.Warn("the backlog of %s reaches its consumers on %s in portions, to stay within the relay budget there", q, q.Home.Name)
		state.Running = nil // it pauses, and is not down
		state.Doubtful = true
	case tight:
		out.NeedLink(l.Ends())
		r.deliverPortion(l, q, fit, out)
		reportPortions(q, s, fit, out)
		state.Doubtful = true
	case r.in.Budgets.LinkWouldOverspend(q, s):
		out.Warn("the links from %s to %s are removed until the end of the %s, to keep %[1]s within its relay budget", s.Name,
			q.Home.Name, q.Home.Alarms[0])
		state.Running = nil // the link is removed for now, and is not down
	case r.in.Budgets.Stuck(q, s):
		state.Running = nil
	case q.Home.Readable() && q.AtHome() == nil:
		// The link cannot be mended before its queue is back.
		r.Keep(q.VHost, l.Name)
	case s.Readable() && q.On(s) == nil:
		// The link is not down: its relay is yet to be declared, which takes many reconciles in a large split.
		r.Keep(q.VHost, l.Name)
		r.noteNotRunning(q, s)
	case state.Running == nil:
		// The cluster that runs it cannot be read, which is reported already.
		r.Keep(q.VHost, l.Name)
		r.noteNotRunning(q, s)
	default:
		r.Keep(q.VHost, l.Name)
		if !*state.Running {
			r.noteNotRunning(q, s)
		}
		r.mend(observeRelayLink(l, q, s), out)
		state.Doubtful = r.Memory.Health[l.Name].Doubtful(r.snap.Now)
	}

	r.States = append(r.States, state)
}

func (r *Result) stateOf(l snapshot.Link, q *snapshot.Queue, s *snapshot.Site) State {
	state := State{VHost: l.VHost, Queue: q.Name, From: s.Name, To: q.Home.Name,
		Unused: r.in.Traffic.UnusedFor(q, s), Rate: r.in.Traffic.Rate(q, s)}

	if relay := q.On(s); relay != nil && relay.State == "running" {
		state.Backlog = relay.Messages
	}
	if runner := q.VHost.Runner(l); runner.Readable() {
		state.Running = new(intact(l, q, s) && runner.Shovels[l.Name].Runs())
	}
	return state
}

// intact reports whether a link whose runner is readable has the right shovel, and its inlet.
func intact(l snapshot.Link, q *snapshot.Queue, s *snapshot.Site) bool {
	shovel, declared := q.VHost.Runner(l).Shovels[l.Name]
	if !declared || shovel.Most != 0 || shovel.Queue != l.Empties() {
		return false
	}

	lacksInlet := q.Home.Readable() && !q.Home.HasInlet(l)
	survivesFailover := shovel.FailoverSafe || !s.Mirrored(s.Queue(shovel.Queue))
	return survivesFailover && !lacksInlet
}

func observeRelayLink(l snapshot.Link, q *snapshot.Queue, s *snapshot.Site) observation {
	emptied := s.Queue(l.Empties())
	o := observe(q.VHost, l.Consuming(emptied, s), "link of "+q.String())
	o.creatable = s.Protected(emptied) && q.Home.Readable()
	o.intact = intact(l, q, s)
	if o.intact {
		o.Shovel = q.VHost.Runner(l).Shovels[l.Name]
	}

	if emptied != nil {
		o.Queue = new(*emptied)
		o.Patience = link.Patience(s.Vhost, o.Patience)
		o.stalledAfter = link.Patience(s.Vhost, o.stalledAfter)
		if s.Consumed(emptied.Name) { // what applications have not acknowledged is no backlog of the link
			o.Queue.Messages = emptied.Ready
		}
	}
	if home := q.AtHome(); home != nil {
		o.obstacle = link.Obstacle(q.Home.Name, q.Home.Vhost, home)
	}
	return o
}
