package relay

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// A copy of a queue with x-expires that is left to age would take its messages with it. So the copies without messages are tested first,
// and one that receives messages only when no other is left: the queue then expires with it, as it would on one broker. A delay queue
// empties itself, so it is not tested at all while it receives messages.

// fedFor is for how many leases after its last message a copy may get another.
const fedFor = 5

// trial is what is known of one copy of a queue with x-expires.
type trial struct {
	// arrivals grows with the messages that reach it, and fed is when an application last sent one.
	arrivals int64
	fed      time.Time
	// cleared: it has expired since, so no application declares the queue there.
	cleared bool
	// held is the number of its messages, and dropped that with which it expired.
	held, dropped int64
}

// ownCopy returns a queue without the messages of its outbox.
func (s *site) ownCopy(name string) *broker.Queue {
	return cmp.Or(s.outboxes[name].relay, s.queues[name])
}

// observeTrials adds a reading to the trials of a queue. They begin again with any sign of use, with a cutover, which moves clients, and
// with the messages of a delay queue.
func (v *vhost) observeTrials(q *queue, was *lease) {
	again := q.is(inUse, bridged) || v.declared(q) || v.moving()
	for _, s := range v.sites {
		q.lease.trials[s.Key] = v.observeTrial(q, s, was)
		again = again || (q.lease.delays && v.fed(q, s))
	}
	for _, s := range v.sites {
		t := q.lease.trials[s.Key]
		t.cleared = s.readable() && (s.queues[q.name] == nil || (t.cleared && !again))
		if t.dropped > 0 && (q.is(inUse) || v.declared(q)) {
			v.reportExpired(q, s, t.dropped)
			t.dropped = 0
		}
		q.lease.trials[s.Key] = t
	}
}

// reportOnlyDeclared names a queue from the first test that it survives until it is used or expires.
func (v *vhost) reportOnlyDeclared(q *queue, was, used bool) {
	if q.lease.onlyDeclared = !used && !v.dormant(q) && (was || v.survived(q)); q.lease.onlyDeclared {
		v.warn("queue %s has no consumer, and only declarations keep it alive. Let all its publishers declare it: its copies expire in "+
			"turn, so a publisher that does not can lose messages", v.named(q.name))
	}
}

// reportExpired names a copy that expired with messages. One broker would have kept them if an application went on declaring the queue,
// but not for one that returned afterwards, and declared a new copy.
func (v *vhost) reportExpired(q *queue, s *site, dropped int64) {
	what := fmt.Sprintf("queue %s expired on %s with %s", v.named(q.name), s.Cluster.Name, split.Counted(int(dropped), "messages"))
	if v.declared(q) && v.survived(q) {
		v.out.Memory.faults[what+" or more, although an application declares it on another cluster: let its publishers declare it"] = v.in.Now
	} else {
		v.out.Memory.notices[what+", and is in use again: let its publishers declare it"] = v.in.Now
	}
}

func (v *vhost) observeTrial(q *queue, s *site, was *lease) trial {
	t, known := was.trials[s.Key]
	own, before := s.ownCopy(q.name), t.arrivals
	switch {
	case !s.readable():
		return t
	case own == nil:
		return trial{dropped: t.dropped + t.held}
	}
	if t.held, t.arrivals = count(own.Messages), count(own.Published)+count(own.Messages); s != q.home {
		t.arrivals += count(own.Delivered) // dead-lettered messages are not counted as published
	}
	switch {
	case t.arrivals <= before:
	case !known: // when its messages came is unknown, so it counts as fed for one lease
		t.fed = v.in.Now.Add((1 - fedFor) * q.expiry)
	case s != q.home || was.unlinked(s.outboxes[q.name]):
		t.fed, t.cleared = v.in.Now, false
	}
	return t
}

// unlinked reports whether the statistics of a home, at this reading and since, showed no message of a link.
func (l *lease) unlinked(box outbox) bool {
	return l.stage == testingHome || (l.read.Sub(l.since) >= statisticsLag && (l.stage == parking || (l.stage == local && box.Queue == nil)))
}

// moving reports whether any class is in a cutover.
func (p *pass) moving() bool {
	return slices.ContainsFunc(p.classes, func(c *class) bool { return !c.settled() })
}

// fed reports whether applications have lately sent messages to the copy of a queue on a site.
func (v *vhost) fed(q *queue, s *site) bool {
	return v.in.Now.Sub(q.lease.trials[s.Key].fed) < fedFor*q.expiry
}

// suspects returns the sites on which an application may still declare a queue. The busy ones have messages to lose.
func (v *vhost) suspects(q *queue) (quiet, busy []*site) {
	for _, s := range v.members() {
		switch {
		case q.lease.trials[s.Key].cleared:
		case v.fed(q, s) || s.holdsMessages(q.name):
			busy = append(busy, s)
		default:
			quiet = append(quiet, s)
		}
	}
	return quiet, busy
}

// outlives reports whether the copy of a queue on a site shows that an application uses it there.
func (v *vhost) outlives(q *queue, s *site) bool {
	return s.queues[q.name] != nil && v.in.Now.Sub(q.lease.renewed[s.Key]) > q.expiry+expiresWithin
}

// survived reports whether a copy of a queue that Warren had kept alive has outlived its test.
func (v *vhost) survived(q *queue) bool {
	return q.is(local, testingHome) &&
		slices.ContainsFunc(v.sites, func(s *site) bool { return v.outlives(q, s) && !q.lease.renewed[s.Key].IsZero() })
}

// declared reports whether one of the ordinary copies of a queue shows that it is in use.
func (v *vhost) declared(q *queue) bool {
	return q.is(local) && slices.ContainsFunc(v.sites, func(s *site) bool { return v.outlives(q, s) })
}

// dormant reports whether a queue is left to expire everywhere, so that no cluster gets a new copy.
func (v *vhost) dormant(q *queue) bool {
	if !q.is(local) || v.declared(q) {
		return false
	}
	quiet, busy := v.suspects(q)
	return len(quiet)+len(busy) == 0
}

// spared reports whether an ordinary copy of a queue is not to be tested now.
func (v *vhost) spared(q *queue, s *site) bool {
	quiet, busy := v.suspects(q)
	switch {
	case len(busy) > 0 && (q.lease.delays || v.moving()), len(busy) > 1 && slices.Contains(busy, s):
		return true
	case v.declared(q):
		return !v.outlives(q, s)
	case slices.Contains(busy, s):
		return len(quiet) > 0
	case slices.Contains(quiet, s): // the next message is likeliest where there has been one
		return !q.neverFed(s) && slices.ContainsFunc(quiet, q.neverFed)
	}
	return !v.dormant(q)
}

func (q *queue) neverFed(s *site) bool { return q.lease.trials[s.Key].fed.IsZero() }
