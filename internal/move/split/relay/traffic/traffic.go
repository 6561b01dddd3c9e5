// Package traffic follows what passes through the copies of queues: which are unused, which have been drained, and which are polled.
package traffic

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Memory is what earlier readings showed. Without it, no copy counts as unused or drained.
type Memory struct {
	histories map[snapshot.Place]history
	homePolls map[snapshot.Place]polls
}

// Result is the traffic up to this reading.
type Result struct {
	Memory Memory

	snap         *snapshot.Snapshot
	idleClusters map[string]bool
}

// history is what has passed through one copy.
type history struct {
	// idle is how long it has been empty and unused, and still how long no message has come or gone.
	idle, still link.Idle
	// drained is when it last had no ready message.
	drained time.Time
	// delivered at measured is the base of the next rate.
	delivered int64
	measured  time.Time
	rate      *float64
	polls     polls
	// published is the counter of the last reading, and arrival when it was last seen to grow.
	published *int64
	arrival   time.Time
}

// Watch adds a reading to the history of every copy that Warren may delete: those away from home, and the outdated ones.
func Watch(snap *snapshot.Snapshot, previous Memory, outdated func(*snapshot.Queue, *snapshot.Site) bool) *Result {
	r := &Result{
		Memory:       Memory{histories: map[snapshot.Place]history{}, homePolls: map[snapshot.Place]polls{}},
		snap:         snap,
		idleClusters: map[string]bool{},
	}

	for _, v := range snap.VHosts {
		for _, q := range v.Queues {
			for _, s := range v.Sites {
				if hasStatistics(q.On(s)) && (s != q.Home || outdated(q, s)) {
					place := s.Place(q.Name)
					r.Memory.histories[place] = previous.histories[place].after(q.On(s), s.Consumed(q.Name), snap.ReadAt(s), snap.Now)
				}
			}

			if home := q.AtHome(); home != nil && home.Polled != nil {
				place := q.Home.Place(q.Name)
				r.Memory.homePolls[place] = previous.homePolls[place].after(home, snap.Now)
			}
		}
	}

	for _, c := range snap.Clusters {
		r.idleClusters[c.Key] = !slices.ContainsFunc(snap.VHosts, func(v *snapshot.VHost) bool { return r.mayBeInUse(v.Site(c.Key)) })
	}
	return r
}

func hasStatistics(q *broker.Queue) bool { return q != nil && q.Consumers != nil }

// after returns the history with another reading.
func (h history) after(q *broker.Queue, consumed bool, readAt, now time.Time) history {
	h.polls = h.polls.after(q, now)

	h.idle = h.idle.Observe(q, readAt).ReadUntil(now)
	h.still = h.still.Unchanged(q, readAt).ReadUntil(now)
	if consumed {
		h.idle = link.Idle{}
		h.still = link.Idle{}
	}

	published := snapshot.OrZero(q.Published)
	if h.published != nil && published > *h.published {
		h.arrival = now
	}
	h.published = &published

	if q.State == "running" && snapshot.IsZero(q.Ready) {
		h.drained = readAt
	}

	delivered := snapshot.OrZero(q.Delivered)
	elapsed := now.Sub(h.measured)
	switch {
	case h.measured.IsZero() || delivered < h.delivered: // counters restart with their node
		h.rate = nil
	case elapsed >= snapshot.StatisticsLag:
		h.rate = new(float64(delivered-h.delivered) / elapsed.Seconds())
	default:
		return h
	}
	h.delivered = delivered
	h.measured = now
	return h
}

func (r *Result) history(q *snapshot.Queue, s *snapshot.Site) history {
	return r.Memory.histories[s.Place(q.Name)]
}

// Rate is how many messages a copy delivers in a second; nil if that is unknown.
func (r *Result) Rate(q *snapshot.Queue, s *snapshot.Site) *float64 { return r.history(q, s).rate }

// ArrivedWithin reports whether a message was published to a copy in the time before this reading.
func (r *Result) ArrivedWithin(q *snapshot.Queue, s *snapshot.Site, recent time.Duration) bool {
	return r.snap.Age(r.history(q, s).arrival) < recent
}

// UnusedFor is how long a copy has been seen empty and unused.
func (r *Result) UnusedFor(q *snapshot.Queue, s *snapshot.Site) time.Duration {
	return r.history(q, s).idle.For()
}

// Unused reports whether the copy on a readable site has been idle for long enough to be removed.
func (r *Result) Unused(q *snapshot.Queue, s *snapshot.Site) bool {
	return r.history(q, s).idle.Lasted(r.quiet(s))
}

// Still reports whether the copy on a readable site has had no consumer, and no message has come or gone, for as long.
func (r *Result) Still(q *snapshot.Queue, s *snapshot.Site) bool {
	return r.history(q, s).still.Lasted(r.quiet(s))
}

func (r *Result) quiet(s *snapshot.Site) time.Duration {
	return link.Patience(s.Vhost, max(r.snap.Quiet(), snapshot.StatisticsLag))
}

// DrainedAfter reports whether the copy on a readable site had no ready message, in statistics that are newer than an event.
func (r *Result) DrainedAfter(q *snapshot.Queue, s *snapshot.Site, event time.Time) bool {
	return r.history(q, s).drained.Sub(event) >= link.Patience(s.Vhost, snapshot.StatisticsLag)
}

// NoteDrained records that a link takes the whole backlog of a copy now.
func (r *Result) NoteDrained(q *snapshot.Queue, s *snapshot.Site) {
	h := r.history(q, s)
	h.drained = r.snap.Now
	r.Memory.histories[s.Place(q.Name)] = h
}

// Idle reports whether the relays and delay queues of a cluster are all unused. One that is in use can dead-letter to any other.
func (r *Result) Idle(cluster string) bool { return r.idleClusters[cluster] }

func (r *Result) mayBeInUse(s *snapshot.Site) bool {
	if !s.Readable() {
		return true
	}
	return slices.ContainsFunc(s.Parent.Queues, func(q *snapshot.Queue) bool {
		awayFromHome := s != q.Home && q.On(s) != nil
		passesMessagesOn := q.Relayed(s) || q.ExpiresOn(s) || q.Reach == split.LocalCopies
		visits := q.Visiting() && s == q.Home
		return visits || (awayFromHome && passesMessagesOn && !r.Unused(q, s))
	})
}
