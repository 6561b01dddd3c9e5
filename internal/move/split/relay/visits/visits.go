// Package visits sends the messages of a queue to the cluster that has its consumers, while its usual home has none.
//
// It only changes the record. The next decision then reverses the links, as it does for a class that has changed its home.
package visits

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

const (
	// Lingers is how long a visit outlasts its consumers, so that their restart moves no backlog.
	Lingers = 10 * time.Minute
	// leavesWithin covers the rounds in which a cutover closes a consumer that keeps returning to the previous home.
	leavesWithin = time.Minute
)

// Memory has the queues that are to change their home. Without it, each waits its time again.
type Memory map[split.Object]wish

// wish is the cluster that every reading since some time has asked for.
type wish struct {
	cluster string
	// consumed: consumers ask for it. Otherwise the queue has none.
	consumed bool
	since    time.Time
}

type decider struct {
	snap     *snapshot.Snapshot
	traffic  *traffic.Result
	previous Memory
	next     Memory
}

// Decide writes the next home of each queue into its entry, and reports the consumers that are away from its usual home.
func Decide(snap *snapshot.Snapshot, previous Memory, wanted *copies.Result, used *traffic.Result, out *effects.List) Memory {
	d := decider{snap: snap, traffic: used, previous: previous, next: Memory{}}
	for _, v := range snap.VHosts {
		for _, q := range v.Queues {
			entry := wanted.Entries[v.Name][record.QueueID(q.Name)]
			if entry == nil {
				continue
			}

			home := d.nextHome(q, out)
			recordHome(entry, q, home)
			d.report(q, out)
		}
	}
	return d.next
}

func recordHome(entry *record.Entry, q *snapshot.Queue, home *snapshot.Site) {
	hasVisited := entry.Visits != nil || entry.Returning
	entry.Visits = nil
	if home != q.Usual {
		entry.Visits = new(home.Key)
	}

	// A link from the usual home would otherwise look like a sign that the class has moved.
	linksLeave := !q.VHost.Complete() || q.VHost.AnySite(func(to *snapshot.Site) bool { return to != q.Usual && linksTo(q, to) })
	entry.Returning = home == q.Usual && hasVisited && linksLeave
}

func linksTo(q *snapshot.Queue, to *snapshot.Site) bool {
	return q.VHost.AnySite(func(from *snapshot.Site) bool { return from != to && q.HasLink(from, to) })
}

// nextHome changes the home only for a wish that has lasted, because statistics lag and a deploy stops consumers for a moment.
func (d *decider) nextHome(q *snapshot.Queue, out *effects.List) *snapshot.Site {
	site, consumed := d.wanted(q)
	if site == q.Home || d.snap.Split.Spec.Paused {
		return q.Home
	}

	current := wish{cluster: site.Key, consumed: consumed, since: d.snap.Now}
	if earlier, known := d.previous[q.Object()]; known && earlier.cluster == current.cluster && earlier.consumed == consumed {
		current = earlier
	}
	d.next[q.Object()] = current

	patience := Lingers
	if consumed {
		patience = link.Patience(site.Vhost, snapshot.StatisticsLag)
		out.Wait("the messages of %s to follow its consumers to %s", q, site.Name)
	}
	if d.snap.Age(current.since) < patience {
		return q.Home
	}
	return site
}

// wanted returns the home that the consumers of a queue ask for in this reading, and whether it has any.
func (d *decider) wanted(q *snapshot.Queue) (site *snapshot.Site, consumed bool) {
	homeUnknown := !q.Home.Readable() || q.AtHome() == nil || q.ConsumersUnknown(q.Home)
	mayBeUsedAtHome := homeUnknown || d.uses(q, q.Home)

	// The link of a relay holds back the consumers behind it. Without it, one of them would be active beside that at home.
	if mayBeUsedAtHome && hasOneConsumer(q) {
		return q.Home, true
	}

	switch {
	case d.uses(q, q.Usual), !homeUnknown && d.becameUnsafe(q):
		return q.Usual, true
	case mayBeUsedAtHome:
		return q.Home, true
	}

	candidates := q.VHost.SitesWhere(func(s *snapshot.Site) bool { return d.isStray(q, s) && !d.inCutover(q, s) && d.obstacle(q, s) == "" })
	if len(candidates) > 0 {
		return candidates[0], true
	}
	if !q.Usual.Readable() {
		return q.Home, false
	}
	return q.Usual, false
}

// inCutover reports whether the consumers on a site have just come with their class, or are about to leave with it.
func (d *decider) inCutover(q *snapshot.Queue, s *snapshot.Site) bool {
	if q.Settled() || s != q.Away {
		return false
	}

	census := d.snap.Record.Census[q.Class.Name]
	closed := q.Class.Draining() && census != nil && !census.Closed.IsZero()
	if !closed {
		return true
	}

	// A connection that has come back for the queues of another class will not leave.
	staysForOthers := slices.ContainsFunc(s.Uses, func(u *split.Use) bool {
		consumes := func(other *broker.Queue) bool { return other.Name == q.Name }
		atHome := func(other *broker.Queue) bool {
			return q.VHost.Queue(other.Name) != nil && q.VHost.Queue(other.Name).Home == s
		}
		return u.Opened > census.LastOpened && slices.ContainsFunc(u.Consumes, consumes) && slices.ContainsFunc(u.Consumes, atHome)
	})
	return !staysForOthers && d.snap.Age(census.Closed) < leavesWithin
}

// becameUnsafe reports whether a visited cluster has lost what made it fit, as by the edit of a policy.
func (d *decider) becameUnsafe(q *snapshot.Queue) bool {
	return q.Visiting() && q.On(q.Usual) != nil && d.obstacle(q, q.Home) != ""
}

func hasOneConsumer(q *snapshot.Queue) bool {
	return q.Home.Locked(q.Name) || (q.AnyCopy() != nil && definitions.SingleActive(q.AnyCopy()))
}

// uses reports whether an application consumes from the copy on a site, or polls it.
func (d *decider) uses(q *snapshot.Queue, s *snapshot.Site) bool {
	switch {
	case !s.Readable():
		return false
	case s == q.Home:
		return s.Consumed(q.Name) || d.traffic.PolledAtHome(q)
	}
	return s.Consumed(q.Name) || d.traffic.Polled(q, s)
}

// isStray reports whether an application takes messages from a relay.
func (d *decider) isStray(q *snapshot.Queue, s *snapshot.Site) bool {
	return q.Relayed(s) && d.uses(q, s)
}
