package expiry

import (
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// renewalsPerLease is how often Warren declares a copy that it keeps alive.
const renewalsPerLease = 4

// RenewalDue reports whether Warren has to declare the copy of a queue now, to keep it alive.
func (r *Result) RenewalDue(q *snapshot.Queue, s *snapshot.Site) bool {
	l := r.leases[q]
	listed := q.On(s)

	switch {
	case l == nil || listed == nil:
		return false
	case listed.Type != broker.Classic: // a declaration does not renew a quorum queue
		return false
	case s.Consumed(q.Name):
		return false
	case s.Retired && !snapshot.HasMessages(listed):
		return false
	}
	return l.keptAlive(s) && l.sinceRenewal(s) >= l.length/renewalsPerLease
}

// NoteDeclared records that Warren declares the copy of a queue now, so that its survival is not taken for a sign of use.
func (r *Result) NoteDeclared(q *snapshot.Queue, s *snapshot.Site) {
	if l := r.leases[q]; l != nil {
		l.renewed[s.Key] = l.snap.Now
		l.unchecked[s.Key] = true
	}
}

func (l *lease) keptAlive(s *snapshot.Site) bool {
	if l.in(local) {
		return l.spared(s)
	}
	return s == l.queue.Home && (l.away || l.in(bridged, parking, restoring))
}

func (l *lease) sinceRenewal(s *snapshot.Site) time.Duration { return l.snap.Age(l.renewed[s.Key]) }

// lastRenewal returns when Warren last kept a copy alive, by a declaration or with a shovel; zero if it has not.
func (l *lease) lastRenewal(s *snapshot.Site, previous *history) time.Time {
	q := l.queue
	hasIntake := q.HasLink(s, s)
	isRelay := !previous.in(local) && s.Protected(q.On(s))

	switch {
	case hasIntake || isRelay:
		return l.snap.Now
	case previous.read.IsZero() && l.recordedOn(s): // the operator has restarted, so a renewal is due
		return l.snap.Now.Add(-l.length / renewalsPerLease)
	case q.On(s) != nil || !s.Readable():
		return previous.renewed[s.Key]
	}
	return time.Time{}
}
