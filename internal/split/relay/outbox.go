package relay

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
)

// A relay has the arguments of its queue, so that applications can declare it. With x-expires it would be deleted while its link is down,
// and with x-delivery-limit it would drop what the link has to return. So a shovel within the cluster, the intake, empties such a relay
// at once into an outbox without those arguments, and the link takes the messages from there.
//
// A mirrored relay gets an outbox too if its link would otherwise take one message at a time. That outbox is a quorum queue, and only
// the intake needs to be cancelled when a mirror takes over.

const outboxSuffix = "-out"

// outbox is the outbox of a queue on a site.
type outbox struct {
	*broker.Queue
	// relay is the queue's own copy as the broker reports it; nil if there is none.
	relay *broker.Queue
}

func (v *vhost) outboxName(queue string) string { return v.fixtureName(outboxSuffix, "outbox", queue) }

// vacant reports whether a queue is known to have neither messages nor consumers.
func vacant(q *broker.Queue) bool { return link.Empty(q) && q.Consumers != nil && *q.Consumers == 0 }

// queueOf returns the queue whose messages a queue of Warren holds; "" if there is none. Any other queue stands for itself.
func (v *vhost) queueOf(name string) string {
	if !strings.HasPrefix(name, v.owner) {
		return name
	}
	if v.outboxed == nil {
		v.outboxed = map[string]string{}
		for _, s := range v.sites {
			for queue := range s.queues {
				v.outboxed[v.outboxName(queue)] = queue
			}
		}
	}
	return v.outboxed[name]
}

// findOutboxes counts the messages of each outbox as those of its queue's copy, so that every rule about a backlog includes them.
func (v *vhost) findOutboxes(s *site) {
	for i := range s.Queues {
		box := &s.Queues[i]
		if !v.isFixture(box.Name, outboxSuffix) || v.queueOf(box.Name) == "" {
			continue
		}
		relay := s.queues[v.queueOf(box.Name)]
		if s.outboxes[v.queueOf(box.Name)] = (outbox{box, relay}); relay == nil {
			continue
		}
		both := *relay
		both.Messages, both.Ready = sum(relay.Messages, box.Messages), sum(relay.Ready, box.Ready)
		if both.Unacknowledged = sum(relay.Unacknowledged, box.Unacknowledged); box.State != "running" {
			both.Messages, both.Ready = nil, nil
		}
		s.queues[relay.Name] = &both
	}
}

func sum(a, b *int64) *int64 {
	if a == nil || b == nil {
		return nil
	}
	return new(*a + *b)
}

// usesOutbox reports whether the relay of a queue on a readable site has an outbox, or is to get one.
func (v *vhost) usesOutbox(q *queue, s *site) bool { return v.usesOutboxTo(q, s, q.home) }

// usesOutboxTo is usesOutbox for the time when the queue has this home.
func (v *vhost) usesOutboxTo(q *queue, s, home *site) bool {
	there := v.copyOn(q, s)
	return s.Shovelling && there != nil && (s.outboxes[q.name].Queue != nil || split.NeedsOutbox(there) != "" || v.slowed(q, s, home))
}

// slowed reports whether a link from the copy of a queue on a readable site to this home would take one message at a time.
func (v *vhost) slowed(q *queue, s, home *site) bool {
	return home.Key != Source && home.readable() && !home.Capabilities.ShovelsCancelOnFailover && s.mirrored(v.copyOn(q, s))
}

// outboxOn returns the outbox that a site has for a relay with this home, or is to get.
func (v *vhost) outboxOn(q *queue, s, home *site) *broker.Queue {
	if box := s.outboxes[q.name].Queue; box != nil {
		return box
	}
	there := v.copyOn(q, s)
	box := &broker.Queue{VHost: v.name, Name: v.outboxName(q.name), Type: there.Type, Durable: true, Arguments: maps.Clone(there.Arguments)}
	if v.slowed(q, s, home) {
		box.Type, box.Arguments = broker.Quorum, map[string]any{}
		for _, key := range []string{"x-dead-letter-exchange", "x-dead-letter-routing-key"} { // for messages that expire there
			if value, given := there.Arguments[key]; given {
				box.Arguments[key] = value
			}
		}
	}
	maps.DeleteFunc(box.Arguments, func(key string, _ any) bool {
		return key == "x-single-active-consumer" || slices.Contains(split.LimitKeys, strings.TrimPrefix(key, "x-"))
	})
	return box
}

// checkOutbox reports a copy that needs an outbox now or after the cutover, on a cluster that cannot run its intake.
func (v *vhost) checkOutbox(q *queue, s *site) {
	there := s.queues[q.name]
	movesFromHere := q.moves() && s == q.home && q.reach != split.LocalCopies
	if there == nil || (split.NeedsOutbox(there) == "" && (!movesFromHere || !v.usesOutboxTo(q, s, v.at(q.class.Target)))) {
		return
	}
	relay := "the relay of " + v.named(q.name) + " on " + s.Cluster.Name
	lacks := relay + " can drop messages because of its " + split.NeedsOutbox(there) + ": enable " +
		strings.Join(split.ShovelPlugins, " and ") + " there"
	switch {
	case !s.Shovelling && q.relayed(s):
		v.problem("%s", lacks)
	case !s.Shovelling && movesFromHere:
		q.class.blocker = lacks
	case movesFromHere && len(s.Alarms) > 0:
		q.class.blocker = relay + " could not be emptied into its outbox before the end of the " + s.Alarms[0]
	}
}

// within returns a link between the copy of a queue and its outbox.
func (v *vhost) within(q *queue, s *site, out, into string) Link {
	return Link{Name: v.linkName(out, s.Key, s.Key), VHost: v.name, Queue: q.name, From: s.Key, To: s.Key, Out: out, Into: into}
}

// fillOutbox maintains the outbox of a relay, and its intake. The intake starts with the relay, which might otherwise expire.
func (v *vhost) fillOutbox(q *queue, s *site) {
	name, there := v.outboxName(q.name), v.copyOn(q, s)
	if !s.holds(q.Entry) {
		return
	}
	if s.kept[name] = true; s.queues[name] == nil {
		v.act(s, broker.Action{Verb: broker.DeclareQueue, Why: "its link cannot safely empty the relay itself", Queue: *v.outboxOn(q, s, q.home)})
	}
	if v.lockedLimit(v.outboxOn(q, s, q.home), s) != "" || v.intakeStops(q, s) { // the messages stay in the relay, and that is reported
		return
	}
	intake := v.within(q, s, q.name, name)
	if v.maintainWithin(intake, q, s, there); q.class != nil && !s.Shovels[intake.Name].Runs() {
		q.class.unlinked[s.Key] = true
	}
}

func (v *vhost) maintainWithin(l Link, q *queue, s *site, from *broker.Queue) {
	v.wanted[l.Name] = true
	shovel, declared := s.Shovels[l.Name]
	inlet, binding := l.Inlet()
	seen := unmeasured(shovel)
	if box := s.outboxes[q.name]; l.Out != q.name {
		seen.Queue, seen.obstacle = box.Queue, link.Obstacle(s.Cluster.Name, s.Vhost, box.relay)
	} else if box.relay != nil && len(s.applications(q.name)) == 0 {
		seen.Queue = box.relay
	}
	seen.Blocked = seen.obstacle != ""
	intact := declared && s.inlets[inlet.Name] == binding.Destination && (shovel.FailoverSafe || !s.mirrored(from))
	v.mend(l.reading(from, s), "outbox link of "+v.named(q.name), seen, intact, true)
}

// emptyOutbox returns the messages of an outbox to a relay that has become the home. A queue with x-expires keeps its intake until its
// consumers have come, because it would be deleted without any.
func (v *vhost) emptyOutbox(q *queue, s *site) {
	box := s.outboxes[q.name]
	if box.Queue == nil || box.relay == nil {
		return
	}
	v.wait("the outbox of %s on %s to be emptied", v.named(q.name), s.Cluster.Name)
	intake := v.within(q, s, q.name, box.Name)
	_, filling := v.links[intake.Name]
	s.kept[box.Name] = filling || !link.Empty(box.Queue)
	switch {
	case filling:
		v.wanted[intake.Name] = box.relay.Arguments["x-expires"] != nil && len(s.applications(q.name)) == 0 &&
			slices.ContainsFunc(v.sites, func(old *site) bool { return len(old.applications(q.name)) > 0 && !old.exclusive(q.name) })
	case s.kept[box.Name]:
		v.maintainWithin(v.within(q, s, box.Name, q.name), q, s, box.Queue)
	}
}

// dropOutboxes deletes the outboxes of a site that no relay uses, once their links are gone.
func (v *vhost) dropOutboxes(s *site) {
	for i := range s.Queues {
		box := &s.Queues[i]
		if s.kept[box.Name] || !v.isFixture(box.Name, outboxSuffix) {
			continue
		}
		if v.leaving || s.retired {
			v.remain(s)
		}
		switch relay := s.outboxes[v.queueOf(box.Name)].relay; {
		case count(box.Messages) > 0 && relay == nil:
			v.problem("outbox %s on %s holds messages of a queue that was deleted: declare that queue again, or delete the outbox",
				v.named(box.Name), s.Cluster.Name)
		case vacant(box) && !v.hasLink(box.Name, s):
			v.act(s, broker.Action{Verb: broker.DeleteQueue, Queue: *box, Why: "the outbox is empty and unused"})
		}
	}
}

// hasLink reports whether a link still fills or empties an outbox of a site. Statistics show its consumer late, and a shovel crashes
// when its queue is deleted.
func (v *vhost) hasLink(box string, s *site) bool {
	for _, l := range v.links {
		if l.From == s.Key && (l.Out == box || l.Into == box) {
			return true
		}
	}
	return false
}
