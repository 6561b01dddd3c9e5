package cutover

import (
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

const (
	// closeRounds is how often a client is closed that keeps its class from settling. One that returns each time does not use the Service.
	closeRounds = 3
	// reconnectsWithin is how long a closed client takes to reconnect, to publish, and to appear in the statistics.
	reconnectsWithin = 20 * time.Second
)

// round is a round of closing connections.
type round struct {
	// number is 0 before the first round of a phase.
	number int
	// began is when the last of its clients was closed, and so began to reconnect.
	began time.Time
	// open are its connections that are not known to be gone, and queued those whose turn has yet to come.
	open, queued []connection
	// closing are those in the Close of the last decision.
	closing []connection
}

// Closing is how far the Close of a decision was executed.
type Closing struct {
	// Left are the connections whose turn has not come, by cluster key. The last of the others was closed At.
	Left map[string][]string
	At   time.Time
}

// After queues the connections again that are left.
func (m Memory) After(progress Closing) Memory {
	left := map[connection]bool{}
	for cluster, names := range progress.Left {
		for _, name := range names {
			left[connection{cluster, name}] = true
		}
	}

	m.rounds = maps.Clone(m.rounds)
	for key, current := range m.rounds {
		if len(current.closing) == 0 {
			continue
		}

		current.queued = slices.DeleteFunc(slices.Clone(current.closing), func(c connection) bool { return !left[c] })
		current.closing = nil
		if progress.At.After(current.began) {
			current.began = progress.At
		}
		m.rounds[key] = current
	}
	return m
}

type roundKey struct {
	class string
	phase v1alpha1.CutoverPhase
}

func roundOf(c *snapshot.Class) roundKey { return roundKey{c.Name, c.Phase} }

// connection is one of a client to a cluster.
type connection struct{ cluster, name string }

// closeConnections disconnects the clients of a class with a Service from its previous home. Their own recovery takes them to the new one.
func (d *decider) closeConnections(c *snapshot.Class) {
	census := d.result.Census[c.Name]
	current := d.previous.rounds[roundOf(c)]
	if c.Service && !d.safeToClose(c, census.Home) {
		d.result.Memory.rounds[roundOf(c)] = current
		return
	}

	// All followers are closed once, after the home has changed. At other times only those are closed that hold the class back.
	allMovingClients := c.Draining() && census.Closed.IsZero()
	if c.Service && len(current.queued) == 0 {
		if allMovingClients && census.LastOpened == 0 {
			census.LastOpened = lastOpened(d.departures(c, census.Home))
		}
		current = d.nextRound(c, current, allMovingClients)
	}
	if allMovingClients && len(current.open) == 0 {
		census.Closed = d.snap.Now.Truncate(time.Second).UTC()
	}

	for _, closed := range current.queued {
		d.result.Close[closed.cluster] = append(d.result.Close[closed.cluster], closed.name)
	}
	current.closing = current.queued
	current.queued = nil
	d.result.Memory.rounds[roundOf(c)] = current
}

// safeToClose reports whether closed clients would reach a home, and the messages that they leave behind would follow them.
func (d *decider) safeToClose(c *snapshot.Class, to v1alpha1.SplitHome) bool {
	if d.snap.Split.Spec.Paused || d.in.Services[c.Name] != to {
		return false
	}
	for _, old := range c.ClustersBefore(to) {
		if d.snap.Cluster(old).Unreadable != "" || !d.linkedFrom(c, old) {
			return false
		}
	}
	return true
}

// lastOpened returns when the newest connection to the previous home was opened.
func lastOpened(all []departure) (last int64) {
	for _, d := range all {
		for _, u := range d.Uses {
			last = max(last, u.Opened)
		}
	}
	return last
}

// nextRound returns a round without the connections that are gone, or another round when that is due.
func (d *decider) nextRound(c *snapshot.Class, current round, allMovingClients bool) round {
	stillOpen, toClose := d.sortMovingClients(c, current, allMovingClients && current.number == 0)
	current.open = stillOpen

	switch {
	case d.snap.Age(current.began) < d.snap.Quiet():
		// Its clients still have time to leave.
	case current.number == closeRounds:
		current.open = nil
	case len(toClose) > 0:
		return round{number: current.number + 1, began: d.snap.Now, open: toClose, queued: toClose}
	}
	return current
}

// sortMovingClients returns which connections of a round still exist, and which connections another round would close.
func (d *decider) sortMovingClients(c *snapshot.Class, current round, allMovingClients bool) (stillOpen, toClose []connection) {
	census := d.result.Census[c.Name]
	inRound := map[connection]bool{}
	for _, closed := range current.open {
		inRound[closed] = true
	}

	for _, leaving := range d.departures(c, census.Home) {
		delaying := d.delayingClients(c, leaving)
		for _, u := range leaving.MovingClients() {
			moving := connection{leaving.old.Key, u.Name}
			if inRound[moving] {
				stillOpen = append(stillOpen, moving)
			}

			// A later connection is that of a client that has been closed, and has returned.
			neverClosed := allMovingClients && u.Opened <= census.LastOpened
			due := neverClosed || inRound[moving] || delaying[u]
			if due && leaving.old.Capabilities.Disconnects(u.Wire) {
				toClose = append(toClose, moving)
			}
		}
	}
	return stillOpen, toClose
}

// delayingClients returns the connections to the previous home that keep a class in its phase.
func (d *decider) delayingClients(c *snapshot.Class, leaving departure) map[*split.Use]bool {
	delaying := map[*split.Use]bool{}

	// Before the home changes, those are only single active consumers and the consumers of another class.
	leavesEarly := func(q *broker.Queue) bool {
		return leaving.Moves(q.Name) && (definitions.SingleActive(q) || leaving.old.Parent.Queue(q.Name).Reclassified())
	}
	for _, u := range leaving.Uses {
		delaying[u] = slices.ContainsFunc(u.Consumes, leavesEarly) || (c.Draining() && leaving.Consumes(u))
	}
	if c.Switching() {
		return delaying
	}

	for _, caller := range d.strandedCallers(leaving) {
		delaying[caller] = true
	}
	for _, q := range leaving.queues {
		if q.Relayed(leaving.old) && d.in.Traffic.Polled(q, leaving.old) {
			for _, poller := range leaving.old.Pollers(q.Name) {
				delaying[poller] = true
			}
		}
	}
	return delaying
}
