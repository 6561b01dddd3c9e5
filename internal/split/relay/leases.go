package relay

import (
	"cmp"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/split"
)

// A queue with x-expires lives for as long as an application consumes, polls or declares it. No broker reports a declaration that changes
// nothing, so the only sign of one is a copy that outlives its lease, and a relay cannot show that: its intake is a consumer. Once such a
// queue has no consumer, it therefore goes through the stages below. docs/design/relays.md has the reasons for each.

// stage is how far Warren is in finding out whether a queue is still in use.
type stage int

const (
	// inUse: it has relays. Its links pause after half a lease without a sign of use.
	inUse stage = iota
	// bridged: messages wait for a consumer, so Warren renews the home for one lease.
	bridged
	// parking: the backlog at home moves into an outbox, and the links pause to show whether applications publish there.
	// testingHome: all messages wait in outboxes, and the home may expire.
	parking
	testingHome
	// restoring: the home has expired. It returns for the messages of the outboxes.
	restoring
	// local: its copies are ordinary queues.
	local
)

// expiresWithin is how long after the end of its lease a queue may still be listed, if Warren has renewed it late.
const expiresWithin = 30 * time.Second

// lease is what is known of the use of a queue with x-expires.
type lease struct {
	stage stage
	// since is when the stage began, or the queue was last seen in use. read is the time of this reading.
	since, read time.Time
	// consumed: it has been seen consumed or polled. delays: it has not, and dead-letters its messages after a TTL.
	consumed, delays bool
	// away: this reading is the first, or shows a consumer or a poll on another cluster than its home.
	away bool
	// onlyDeclared: it has outlived a test since it was last consumed or polled.
	onlyDeclared bool
	// delivered and asked count the deliveries and the polls at home, and polled the polls of the other copies.
	delivered, asked, polled int64
	// renewed is when Warren last kept each copy alive, by cluster key.
	renewed map[string]time.Time
	trials  map[string]trial
}

// is reports whether a queue has x-expires, and is in one of these stages.
func (q *queue) is(stages ...stage) bool {
	return q.lease != nil && slices.Contains(stages, q.lease.stage)
}

// followLease takes a queue with x-expires to its next stage.
func (v *vhost) followLease(q *queue) {
	has := v.original(q)
	if has == nil || split.Expiry(has.Arguments) == 0 || q.reach == split.SharedCopies {
		return
	}
	at := place{vhost: v.name, queue: q.name}
	was := cmp.Or(v.in.Memory.leases[at], &lease{since: v.in.Now})
	q.expiry = split.Expiry(has.Arguments)
	used := v.observeLease(q, was)
	l := q.lease
	l.delays = split.Delays(has) && !l.consumed
	v.observeTrials(q, was)
	v.reportOnlyDeclared(q, was.onlyDeclared, used)
	v.out.Memory.leases[at], v.out.Expiry = l, min(cmp.Or(v.out.Expiry, q.expiry), q.expiry)
	switch {
	case q.reach == split.LocalCopies, l.delays && (q.is(local) || v.complete()):
		l.stage = local
	case used || v.unattended():
		l.stage, l.since = inUse, v.in.Now
	default:
		v.age(q)
	}
	if q.is(local) {
		q.paired, q.reach = q.reach == split.SourceAndTarget, split.LocalCopies
	}
}

// observeLease adds a reading to what is known of a queue, and reports whether that shows a consumer or a poller.
func (v *vhost) observeLease(q *queue, was *lease) (used bool) {
	l := &lease{stage: was.stage, since: was.since, read: v.in.Now, renewed: map[string]time.Time{}, trials: map[string]trial{}}
	for _, s := range v.sites {
		has := s.queues[q.name]
		l.renewed[s.Key] = v.lastRenewal(q, s, was)
		if has != nil && s == q.home {
			l.delivered, l.asked = count(has.Delivered), count(has.Polled)
		} else if has != nil {
			l.polled, l.away = l.polled+count(has.Polled), l.away || len(s.applications(q.name)) > 0
		}
	}
	l.away = l.away || l.polled > was.polled
	delivers := l.delivered > was.delivered && q.home.outboxes[q.name].Queue == nil // otherwise they may be those to the outbox
	used = l.away || len(q.home.applications(q.name)) > 0 || l.asked > was.asked || delivers
	q.lease, l.consumed, l.away = l, was.consumed || used, l.away || was.renewed == nil
	return used
}

// lastRenewal returns when Warren last kept the copy of a queue alive, by a declaration or with a shovel; zero if it has not.
func (v *vhost) lastRenewal(q *queue, s *site, was *lease) time.Time {
	switch _, intake := v.links[v.linkName(q.name, s.Key, s.Key)]; {
	case intake || (was.stage != local && v.protected(s.queues[q.name], s)):
		return v.in.Now
	case was.renewed == nil && v.recorded(q, s): // the operator has restarted, so a renewal is due
		return v.in.Now.Add(-q.expiry / renewalsPerLease)
	case s.queues[q.name] != nil || !s.readable():
		return was.renewed[s.Key]
	}
	return time.Time{}
}

// age takes a queue without a consumer to its next stage.
func (v *vhost) age(q *queue) {
	if next := v.nextStage(q); next != q.lease.stage {
		q.lease.stage, q.lease.since = next, v.in.Now
	}
}

func (v *vhost) nextStage(q *queue) stage {
	holds := v.holdsAny(q)
	switch _, busy := v.suspects(q); {
	case v.declared(q), q.is(local) && (slices.ContainsFunc(v.sites, q.stranded) || (holds && (len(busy) > 1 || !q.settled()))):
		return bridged
	case q.is(inUse) && holds, q.is(parking, testingHome, restoring) && !q.settled(), q.is(parking, testingHome) && v.fed(q, q.home):
		return bridged
	case q.is(local) || !v.complete() || !q.settled():
		return q.lease.stage
	}
	return v.nextTest(q, holds)
}

// nextTest is the next stage of a queue that has relays, while all clusters respond and its class is settled.
func (v *vhost) nextTest(q *queue, holds bool) stage {
	home, lasted := q.home.outboxes[q.name].relay, v.in.Now.Sub(q.lease.since) >= q.expiry
	switch {
	case q.is(inUse) && v.expiredAtHome(q), q.is(restoring) && v.restored(q, lasted):
		return local
	case q.is(bridged) && lasted:
		return v.afterBridging(q, holds)
	case q.is(parking) && home != nil && count(home.Ready) == 0 && v.in.Now.Sub(q.lease.since) >= q.expiry+statisticsLag:
		return testingHome
	case q.is(parking, testingHome) && q.home.queues[q.name] == nil:
		return restoring
	case q.is(testingHome) && v.outlives(q, q.home):
		return bridged
	}
	return q.lease.stage
}

// afterBridging chooses the order of the tests, so that the copy that receives messages is the last. A home without shovels cannot park.
func (v *vhost) afterBridging(q *queue, holds bool) stage {
	fed := slices.DeleteFunc(v.members(), func(s *site) bool { return !v.fed(q, s) })
	switch {
	case !holds:
		return inUse
	case len(fed) == 0 || (len(fed) == 1 && fed[0] == q.home):
		return local
	case len(fed) == 1 && q.home.Shovelling:
		return parking
	}
	v.warn("queue %s has had no consumer for longer than its x-expires. Warren keeps it, because it receives messages and an application "+
		"may declare it on another cluster: if it is abandoned, remove its bindings", v.named(q.name))
	return bridged
}

// restored reports whether the home of a queue has the messages of its outboxes. A busy outbox may never be seen empty, so it is enough
// that its link has run for a whole lease.
func (v *vhost) restored(q *queue, lasted bool) bool {
	return q.home.queues[q.name] != nil && !slices.ContainsFunc(v.sites, func(s *site) bool {
		box, health := s.outboxes[q.name].Queue, v.in.Memory.health[v.linkName(q.name, s.Key, q.home.Key)]
		return box != nil && count(box.Ready) > 0 && (!lasted || health.Down(v.in.Now)+health.Stalled(v.in.Now) >= statisticsLag)
	})
}

// expiredAtHome reports whether the home of a queue has lost it since the last reading, without an outage.
func (v *vhost) expiredAtHome(q *queue) bool {
	return q.home.queues[q.name] == nil && v.recorded(q, q.home) && q.home.losses == losses{}
}

// recorded reports whether a site had a copy of a queue at its last reading.
func (v *vhost) recorded(q *queue, s *site) bool {
	return cmp.Or(v.in.Record.VHosts[v.name][queueID(q.name)], &Entry{}).Copies[s.Key].Shape != ""
}

// holdsAny reports whether any copy of a queue is known to hold messages.
func (v *vhost) holdsAny(q *queue) bool {
	return slices.ContainsFunc(v.sites, func(s *site) bool { return s.holdsMessages(q.name) })
}

// holdsMessages reports whether the copy of a queue or its outbox is known to hold any.
func (s *site) holdsMessages(queue string) bool {
	has := cmp.Or(s.queues[queue], s.outboxes[queue].Queue)
	return has != nil && count(has.Messages) > 0
}

// stranded reports whether an outbox holds messages although its relay is gone.
func (q *queue) stranded(s *site) bool { return s.queues[q.name] == nil && s.holdsMessages(q.name) }

// paused reports whether new messages of a queue stay in its outboxes, because its home may expire at any time.
func (v *vhost) paused(q *queue) bool {
	return q.is(parking, testingHome) || (q.is(inUse) && q.settled() && v.in.Now.Sub(q.lease.since) > q.expiry/2)
}

// unattended reports whether the relays are about to run without Warren, which then cannot add a link.
func (p *pass) unattended() bool { return !p.in.Split.DeletionTimestamp.IsZero() && !p.leaving }
