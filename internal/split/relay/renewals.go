package relay

import "github.com/warren-mq/warren/internal/broker"

// renewalsPerLease is how often Warren declares a copy that it keeps alive.
const renewalsPerLease = 4

// needsRenewal reports whether Warren has to keep the copy of a queue with x-expires alive.
func (v *vhost) needsRenewal(q *queue, s *site) bool {
	if q.is(local) {
		return v.spared(q, s)
	}
	return s == q.home && (q.lease.away || q.is(bridged, parking, restoring))
}

// renew declares the copy of a queue again, which has no effect on a quorum queue.
func (v *vhost) renew(q *queue, s *site) {
	has := s.queues[q.name]
	if q.lease == nil || has == nil || has.Type != broker.Classic || len(s.applications(q.name)) > 0 || q.outdated(s) ||
		(s.retired && count(has.Messages) == 0) || !v.needsRenewal(q, s) {
		return
	}
	age := v.in.Now.Sub(q.lease.renewed[s.Key])
	if age < q.expiry/renewalsPerLease {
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

// park keeps the outbox at the home of a queue that is being tested, and fills it first.
func (v *vhost) park(q *queue) {
	if q.home.kept[v.outboxName(q.name)] = true; q.is(parking) && q.home.readable() {
		v.fillOutbox(q, q.home)
	}
}
