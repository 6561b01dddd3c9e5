package cutover

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/visits"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// The checks of this file change nothing. Each returns what a class waits for, or "".

// obstacleToBegin returns why a class cannot begin to move to its target. A rollback does not wait for any of it.
func (d *decider) obstacleToBegin(c *snapshot.Class) string {
	earlier := d.in.Earlier
	if fault := cmp.Or(earlier.Broken, earlier.Blockers[c.Name], d.sharedConnection(c), globalPrefetch(c)); fault != "" {
		return "a fix: " + fault
	}
	return cmp.Or(earlier.Pending, missingDeadLetterQueue(c), schedule.Outside(d.snap.Split.Spec.Migration.Window, d.snap.Now), d.unservedClient(c))
}

// sharedConnection names a connection that also consumes from another class, and whose messages could not follow it after the cutover.
func (d *decider) sharedConnection(c *snapshot.Class) string {
	consumers := map[split.Object][]broker.Consumer{}
	classes := map[split.Object]string{}
	for _, v := range d.snap.VHosts {
		for _, q := range v.Queues {
			if q.Class != nil && !q.Reclassified() && slices.Contains(c.Move.Origins, q.Home.Key) {
				consumers[q.Object()] = q.Home.Applications(q.Name)
				classes[q.Object()] = q.Class.Name
			}
		}
	}

	for _, shared := range d.snap.Plan.Relays.SharedConnections(consumers, classes) {
		if !slices.Contains(shared.Classes, c.Name) {
			continue
		}
		for _, at := range shared.Queues {
			q := d.snap.VHost(at.VHost).Queue(at.Name)
			if why := cannotFollow(q, c); why != "" {
				return fmt.Sprintf("%s, and the messages of %s cannot follow it, because %s", shared, q, why)
			}
		}
	}
	return ""
}

// cannotFollow returns why a queue could not have its consumers on both ends of the move of a class; "" if it could.
func cannotFollow(q *snapshot.Queue, c *snapshot.Class) string {
	target := q.VHost.Site(c.Target)
	if !q.Reach.HasOneHome() {
		return "each cluster has its own"
	}
	if q.Class == c {
		return visits.LessSafe(q, q.Home, target)
	}
	return visits.LessSafe(q, target, q.Home)
}

// globalPrefetch names a consumer that the quorum queue on the target would reject.
func globalPrefetch(c *snapshot.Class) string {
	for _, q := range c.Queues {
		next := q.On(q.Target())
		rejects := next != nil && movable.RejectsGlobalPrefetch(next.Type, q.Target().Capabilities)
		if !rejects || !q.Home.Readable() {
			continue
		}

		if consumer, global := q.Home.GlobalQoS[q.Name]; global {
			return fmt.Sprintf("connection %s of user %s consumes %s with a global prefetch limit, which quorum queues reject",
				consumer.Connection, consumer.User, q)
		}
	}
	return ""
}

// unfitHome returns why the wanted cluster cannot be the home of a class now.
func (d *decider) unfitHome(c *snapshot.Class) string {
	for _, q := range c.Queues {
		to := q.SiteAt(c.Want)
		next := q.On(to)
		runs := next != nil && next.State == "running" && next.Consumers != nil
		mayBeAbsent := d.in.Copies.Deleted(q) || d.in.Leases.Local(q)

		switch {
		case !to.Readable():
			return to.Name + " to respond"
		case !to.AlarmsKnown:
			return "the nodes of " + to.Name + " to report their alarms"
		case len(to.Alarms) > 0:
			return "the end of the " + to.Alarms[0]
		case len(d.in.Earlier.Actions[to.Key]) > 0:
			return "the queues, bindings and policies of " + to.Name
		case !runs && !mayBeAbsent:
			return fmt.Sprintf("queue %s to run on %s and report its consumers", q, to.Name)
		}
	}
	return ""
}

// unswitchedClients waits for the DNS caches of a Service's clients, or without a Service for consumers on the next home.
func (d *decider) unswitchedClients(c *snapshot.Class) string {
	switch {
	case !c.Service:
		return cmp.Or(d.unservedClient(c), consumersNotArrived(c))
	case d.in.Services[c.Name] != c.Want:
		return "the Service of the class to be updated"
	case d.snap.Age(c.Since) < d.snap.Quiet():
		return "DNS caches to expire (migration.quiet)"
	}

	// This is the last moment at which a client that has connected meanwhile can keep its connection.
	return d.unservedClient(c)
}

func consumersNotArrived(c *snapshot.Class) string {
	for _, q := range c.Queues {
		if q.ConsumersUnknown(q.Home) {
			return reportOfConsumers(q, q.Home)
		}

		// The link keeps an exclusive consumer out of the relay until the home changes.
		to := q.SiteAt(c.Want)
		expected := q.Home.Consumed(q.Name) && !q.Home.Locked(q.Name)
		if expected && !to.Consumed(q.Name) {
			return fmt.Sprintf("consumers of %s on %s", q, to.Name)
		}
	}
	return ""
}

func reportOfConsumers(q *snapshot.Queue, s *snapshot.Site) string {
	return fmt.Sprintf("%s to report the consumers of %s", s.Name, q)
}

// activeConsumer waits until the consumers of queues with a single active consumer have left. connected: one is known to be there.
//
// Such a queue must not have an active consumer on each cluster. The link is the active consumer of its relay, so applications that
// arrive on the next home wait behind it. The home changes, and with it that link ends, only when they all have left the previous one.
func activeConsumer(c *snapshot.Class) (waitsFor string, connected bool) {
	for _, q := range c.Queues {
		singleActive := q.AtHome() != nil && definitions.SingleActive(q.AtHome())
		if !singleActive || q.Home == q.SiteAt(c.Want) {
			continue
		}

		if q.ConsumersUnknown(q.Home) {
			return reportOfConsumers(q, q.Home), false
		}
		if consumers := q.Home.Applications(q.Name); len(consumers) > 0 {
			return fmt.Sprintf("the consumers of %s, which has a single active consumer, to leave %s: connection %s of user %s",
				q, q.Home.Name, consumers[0].Connection, consumers[0].User), true
		}
	}
	return "", false
}

// undrained returns what is left of a class on its previous home.
func (d *decider) undrained(c *snapshot.Class) string {
	linked := map[string]bool{}
	for _, cluster := range c.ClustersBefore(c.Home) {
		linked[cluster] = d.linkedFrom(c, cluster)
	}

	for _, q := range c.Queues {
		old := q.Away
		consumers := old.Applications(q.Name)

		switch {
		case d.nothingToDrain(q):
			continue
		case !old.Readable():
			return old.Name + " to respond"
		case !linked[old.Key]:
			return "the links from " + old.Name + " to run"
		case len(consumers) > 0:
			return fmt.Sprintf("the consumers of %s to leave %s: connection %s of user %s", q, old.Name, consumers[0].Connection, consumers[0].User)
		case d.in.Traffic.Polled(q, old):
			return fmt.Sprintf("the pollers of %s to leave %s: %s", q, old.Name, old.DescribePoller(q.Name))
		case !d.in.Traffic.DrainedAfter(q, old, c.Since):
			return fmt.Sprintf("the backlog of %s to leave %s", q, old.Name)
		}
	}
	return ""
}

// nothingToDrain reports whether the previous home of a queue has no relay to wait for.
func (d *decider) nothingToDrain(q *snapshot.Queue) bool {
	old := q.Away
	if old.Key != snapshot.Source && old.Gone {
		return true
	}
	if !old.Readable() {
		retiredSource := old.Key == snapshot.Source && (d.snap.Split.Spec.SourceRetention != nil || d.snap.Plan.Relays.SourceRetired)
		return retiredSource && !q.HasLink(old, q.Home)
	}

	removedWithSplit := d.snap.Leaving() && q.On(old) == nil
	return !q.Relayed(old) || d.in.Copies.Deleted(q) || removedWithSplit
}

// linkedFrom reports whether a class can do without its consumers on a cluster, because all its links from there run.
func (d *decider) linkedFrom(c *snapshot.Class, cluster string) bool {
	// A link that an exclusive consumer locks out starts only after that consumer has left, which first needs the new home to be
	// free of the previous link.
	lockedOut := map[*snapshot.Queue]bool{}
	for _, q := range c.Queues {
		old := q.VHost.Site(cluster)
		if !old.Locked(q.Name) || !q.Relayed(old) {
			continue
		}
		if !homeFreeOfLinks(q) {
			return false
		}
		lockedOut[q] = true
	}

	if d.in.Links.AllRun(c, cluster) {
		return true
	}
	return len(lockedOut) > 0 && d.allRunExcept(c, cluster, lockedOut)
}

func homeFreeOfLinks(q *snapshot.Queue) bool {
	return q.Home.Readable() && !slices.ContainsFunc(q.Home.Consumers[q.Name], func(c broker.Consumer) bool { return c.Relay })
}

func (d *decider) allRunExcept(c *snapshot.Class, cluster string, lockedOut map[*snapshot.Queue]bool) bool {
	from := d.snap.Cluster(cluster).Name
	for _, state := range d.in.Links.States {
		q := d.snap.VHost(state.VHost).Queue(state.Queue)
		if state.From != from || q.Class != c || !q.Moves() {
			continue
		}
		if state.Running == nil || (!*state.Running && !lockedOut[q]) {
			return false
		}
	}
	return true
}

// callersLeftBehind returns which RPC callers a class still has on its previous home.
func (d *decider) callersLeftBehind(c *snapshot.Class) string {
	for _, leaving := range d.departures(c, c.Home) {
		if callers := d.strandedCallers(leaving); len(callers) > 0 {
			return fmt.Sprintf("the RPC callers of class %s to leave %s: %s. Point them at the class, or set its allowSeparating",
				c.Name, leaving.old.Name, callers[0].Describe())
		}
	}

	// A caller whose DNS cache still names the previous home returns there, which shows only after some statistics.
	justClosed := d.snap.Age(d.result.Memory.rounds[roundOf(c)].began) < reconnectsWithin
	if justClosed && len(d.result.Memory.callers) > 0 {
		return "the RPC callers to reconnect"
	}
	return ""
}
