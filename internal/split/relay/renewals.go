package relay

import (
	"slices"

	"github.com/warren-mq/warren/internal/broker"
)

// needsRenewal reports whether Warren has to keep the copy of a queue with x-expires alive.
func (v *vhost) needsRenewal(q *queue, s *site) bool {
	switch {
	case !q.is(local):
		return s == q.home && (q.lease.away || q.is(bridged, parking, restoring))
	case !v.dormant(q):
		return !v.outlives(q, s)
	case !v.complete(): // the copy that is in use may be out of sight
		return s.holdsMessages(q.name)
	}
	// The backlog at home waits until the other copies have expired, or have shown that they are in use.
	return s == q.home && s.holdsMessages(q.name) &&
		slices.ContainsFunc(v.sites, func(elsewhere *site) bool { return elsewhere != s && elsewhere.queues[q.name] != nil })
}

// renew declares the copy of a queue again, which has no effect on a quorum queue. It warns of messages that it leaves to expire.
func (v *vhost) renew(q *queue, s *site) {
	has := s.queues[q.name]
	if q.lease == nil || has == nil || has.Type != broker.Classic || len(s.applications(q.name)) > 0 || q.outdated(s) ||
		(s.retired && count(has.Messages) == 0) {
		return
	}
	if !v.needsRenewal(q, s) {
		v.reportExpiring(q, s)
		return
	}
	age := v.in.Now.Sub(q.lease.renewed[s.Key])
	if age < q.expiry/4 {
		return
	}
	q.lease.renewed[s.Key] = v.in.Now
	v.out.Subscriptions[s.Key] = append(v.out.Subscriptions[s.Key], broker.Action{Verb: broker.DeclareQueue,
		Why:   "the queue may be in use on another cluster",
		Queue: broker.Queue{VHost: v.name, Name: q.name, Type: has.Type, Durable: has.Durable, Arguments: has.Arguments}})
	for _, b := range v.attached[q.Entry] {
		if age > q.expiry*3/4 && s.holds(b.Entry) { // the queue may expire first, and no application has then removed the binding
			s.announce(b.Entry, true)
		}
	}
}

// reportExpiring names a copy that is being tested while it holds messages.
func (v *vhost) reportExpiring(q *queue, s *site) {
	own := s.queues[q.name]
	if box := s.outboxes[q.name]; box.relay != nil {
		own = box.relay
	}
	if count(own.Messages) > 0 && ((q.is(testingHome) && s == q.home) || (v.dormant(q) && !q.lease.unrelayed)) {
		v.warn("queue %s has had no consumer for longer than its x-expires, and expires on %s with its messages unless an application "+
			"declares it there", v.named(q.name), s.Cluster.Name)
	}
}

// park keeps the outbox at the home of a queue that is being tested, and fills it first.
func (v *vhost) park(q *queue) {
	if q.home.kept[v.outboxName(q.name)] = true; q.is(parking) && q.home.readable() {
		v.fillOutbox(q, q.home)
	}
}
