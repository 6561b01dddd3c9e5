// Package holds keeps clients out of a vhost whose cluster is losing queues of the split, until it has them back.
//
// While the node of a classic queue is down, publishers get a nack. Once RabbitMQ has forgotten the node, the queue and its bindings are
// gone, and every node confirms and drops its messages. So the vhost closes on the whole cluster, and as early as the loss is known.
package holds

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// longestStage bounds each stage of a hold. A node may never return, and the others can serve meanwhile.
const longestStage = 5 * time.Minute

// Result has vhosts by cluster key.
type Result struct {
	// Close are to refuse clients, and Open to take them again.
	Close, Open map[string][]string
	// Holds are those of the next Record; nil for none.
	Holds map[string]map[string]record.Hold
	// Lost: this reading shows a loss.
	Lost bool
}

// Active reports whether there is a vhost to close, or a loss to report.
func (r *Result) Active() bool { return r.Lost || len(r.Close) > 0 }

// site is what decides the hold of one vhost on one cluster.
type site struct {
	*snapshot.Site
	snap   *snapshot.Snapshot
	copies *copies.Result
	// closed: this split has closed the vhost.
	closed bool
	// lost names the queues that the reading no longer routes to.
	lost []string
}

// Decide returns the vhosts to close and to open, and reports holds and losses.
func Decide(snap *snapshot.Snapshot, copied *copies.Result, out *effects.List) Result {
	r := Result{Close: map[string][]string{}, Open: map[string][]string{}}
	for _, v := range snap.VHosts {
		for _, s := range v.Sites {
			r.decide(site{Site: s, snap: snap, copies: copied}, out)
		}
	}
	return r
}

func (r *Result) decide(s site, out *effects.List) {
	previous := s.snap.Record.Holds[s.Key][s.Parent.Name]
	if !s.Readable() {
		r.keepUnread(s, previous, out)
		return
	}

	s.closed = closure.Of(s.Exchanges).By(s.Parent.Names.Owner) != nil
	if !s.snap.Dismantles(s.Site) {
		s.lost = s.copies.Lost(s.Site)
	}
	if len(s.lost) > 0 {
		r.Lost = true
		s.reportLoss(out)
	}

	hold := s.nextHold(previous)
	r.record(s, hold)

	if hold.Stage != 0 && !s.overdue(hold) {
		r.Close[s.Key] = append(r.Close[s.Key], s.Parent.Name)
		s.reportHold(hold, out)
		return
	}
	if hold.Stage != 0 {
		s.reportOverdue(out)
	}
	if s.closed {
		r.Open[s.Key] = append(r.Open[s.Key], s.Parent.Name)
		out.Wait("vhost %q of %s to take clients again", s.Parent.Name, s.Name)
	}
}

// keepUnread keeps the hold of a site that cannot be read, however long that lasts. Its queues may be gone.
func (r *Result) keepUnread(s site, hold record.Hold, out *effects.List) {
	if !s.Gone && hold.Stage != 0 {
		r.record(s, hold)
		s.reportHold(hold, out)
	}
}

func (r *Result) record(s site, hold record.Hold) {
	if hold.Stage == 0 {
		return
	}
	if r.Holds == nil {
		r.Holds = map[string]map[string]record.Hold{}
	}
	if r.Holds[s.Key] == nil {
		r.Holds[s.Key] = map[string]record.Hold{}
	}
	r.Holds[s.Key][s.Parent.Name] = hold
}

// overdue reports whether a hold has timed out. A restore does not while it waits for a cluster that has the lost queues.
func (s site) overdue(hold record.Hold) bool {
	unread := func(other *snapshot.Site) bool { return !other.Readable() && !other.Gone && !other.Retired }
	awaitsReading := hold.Stage == record.Restoring && slices.ContainsFunc(s.Parent.Sites, unread)
	return s.snap.Age(hold.Since) >= longestStage && !awaitsReading
}

// nextHold returns the zero value if the site needs none. Only a later stage or another loss renews a hold.
func (s site) nextHold(previous record.Hold) record.Hold {
	// After a deletion, nothing would open the vhost again.
	if !s.Managed || s.snap.Deleting() || s.Retired {
		return record.Hold{}
	}

	stage := s.stage(previous.Stage != 0 || s.closed)
	restoreOverdue := previous.Stage == record.Restoring && s.snap.Age(previous.Since) >= longestStage
	anotherLoss := restoreOverdue && stage != record.Restoring

	switch {
	case stage == 0:
		return record.Hold{}
	case stage > previous.Stage || anotherLoss:
		return record.Hold{Stage: stage, Since: s.snap.Now.Truncate(time.Second).UTC()}
	}
	return previous
}

func (s site) stage(begun bool) record.Stage {
	// A node that is being refilled may have rejoined already, and its running queues are then safe.
	doomed := s.queuesOn(s.Doomed)
	switch {
	case slices.ContainsFunc(slices.Concat(doomed, s.queuesOn(s.Refilling)), s.stopped):
		return record.Stopped
	case len(doomed) > 0:
		return record.Announced
	case (begun || s.lostData()) && !s.copies.Routes(s.Site):
		return record.Restoring
	}
	return 0
}

// queuesOn returns the copies that RabbitMQ would delete with these nodes.
func (s site) queuesOn(nodes []string) (found []*broker.Queue) {
	if len(nodes) == 0 {
		return nil
	}

	for _, q := range s.Parent.Queues {
		listed := q.On(s.Site)
		unreplicated := listed != nil && listed.Type == broker.Classic && len(listed.Mirrors) == 0
		if unreplicated && slices.Contains(nodes, listed.Node) {
			found = append(found, listed)
		}
	}
	return found
}

func (s site) stopped(q *broker.Queue) bool {
	return snapshot.Down(q) || slices.ContainsFunc(s.Nodes, func(n broker.Node) bool { return n.Name == q.Node && !n.Running })
}

// lostData reports whether a loss is certain. After a mere restart, a missing queue may also be a deleted one.
func (s site) lostData() bool {
	if len(s.lost) > 0 {
		return s.Losses.Emptied || len(s.Refilling) > 0
	}

	if s.snap.Joins(s.Parent) {
		return false
	}

	// The Record forgets the copies of a WorkloadCluster that was deleted.
	return s.Losses.Emptied && slices.ContainsFunc(s.Parent.Queues, func(q *snapshot.Queue) bool {
		return q.Home == s.Site && q.AtHome() == nil && q.AnyCopy() != nil
	})
}
