// Package delays lets the messages of a delay queue expire where they are, because a link would restart their TTL.
//
// A delay queue dead-letters its expired messages, and has no consumer. When its home changes, the copy on the previous home stays an
// ordinary queue until it is empty or a consumer appears, and only then becomes a relay. Its lack of a relay's policy records that.
package delays

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Memory is what earlier readings showed of the copies of queues that dead-letter.
type Memory struct{ copies map[snapshot.Place]history }

// Result names the delay queues, and the copies that keep their messages.
type Result struct {
	Memory Memory
	// Consumed is for the Record.
	Consumed map[string]bool
	// Queues are the delay queues, each with the sites other than its home on which its messages are left to expire.
	Queues map[*snapshot.Queue][]*snapshot.Site

	snap     *snapshot.Snapshot
	previous Memory
	// ownPolicies are ranked when they are first needed.
	ownPolicies map[*snapshot.Site]*topology.Ranking
}

// Find decides which queues are delay queues now.
func Find(snap *snapshot.Snapshot, previous Memory) *Result {
	r := &Result{
		Memory:      Memory{copies: map[snapshot.Place]history{}},
		Consumed:    map[string]bool{},
		Queues:      map[*snapshot.Queue][]*snapshot.Site{},
		snap:        snap,
		previous:    previous,
		ownPolicies: map[*snapshot.Site]*topology.Ranking{},
	}

	for _, v := range snap.VHosts {
		for _, q := range v.Queues {
			r.follow(q)
		}
	}
	return r
}

func (r *Result) follow(q *snapshot.Queue) {
	id := record.Digest(8, q.VHost.Name, q.Name)
	consumed, known := r.snap.Record.Consumed[id]
	if !known && !q.VHost.AnySite(func(s *snapshot.Site) bool { return delayOn(q, s).DeadLetters }) {
		return
	}

	if home := q.AtHome(); !known && home != nil && home.Consumers != nil {
		known = true
		consumed = split.WasConsumed(home)
	}

	signs := r.observe(q)
	consumed = consumed || signs.consumed
	if known || consumed {
		r.Consumed[id] = consumed
	}

	if consumed || signs.polled || !q.Reach.HasOneHome() {
		return
	}

	// A link restarts TTLs irreversibly, so messages also wait while the home has yet to report its consumers.
	waiting := q.VHost.SitesWhere(func(s *snapshot.Site) bool { return r.keepsMessages(q, s, signs) })
	if known || len(waiting) > 0 {
		r.Queues[q] = waiting
	}
}

// delayOn returns how the copy of a queue on a site expires messages, by its arguments and the policies of users.
func delayOn(q *snapshot.Queue, s *snapshot.Site) split.Delay {
	if q.On(s) == nil {
		return split.Delay{}
	}
	return s.DelayOf(q.On(s))
}

// keepsMessages reports whether the copy of a delay queue has messages that a link would take before they expire.
func (r *Result) keepsMessages(q *snapshot.Queue, s *snapshot.Site, signs signs) bool {
	if !r.mayHoldMessages(q, s) || !q.Relayed(s) || r.isRelay(q, s) {
		return false
	}

	// Applications now declare the queue elsewhere, so a copy that expires as a whole would take its messages with it.
	delay := delayOn(q, s)
	if !delay.DeadLetters || delay.QueueExpires {
		return false
	}

	if delay.TTL != nil {
		return !r.Memory.copies[s.Place(q.Name)].overdue(*delay.TTL)
	}

	// A message without a TTL would stay for good, and without the operator nothing would fetch it.
	return signs.expiring && !r.snap.Deleting()
}

// mayHoldMessages is true of a previous home until its statistics are newer than the change of home.
func (r *Result) mayHoldMessages(q *snapshot.Queue, s *snapshot.Site) bool {
	if q.On(s) == nil {
		return false
	}

	previousHome := s == q.Away && q.Class.Draining()
	justLeft := previousHome && r.snap.Age(q.Class.Since) < link.Patience(s.Vhost, snapshot.StatisticsLag)
	return justLeft || snapshot.HasMessages(q.On(s)) || snapshot.LengthUnknown(q.On(s))
}

// isRelay reports whether Warren has begun to make a relay of a copy. The queue itself can report its policy late.
func (r *Result) isRelay(q *snapshot.Queue, s *snapshot.Site) bool {
	if hasLink(q, s) {
		return true
	}

	if r.ownPolicies[s] == nil {
		own := slices.DeleteFunc(slices.Clone(s.Policies), func(p broker.Policy) bool { return !q.VHost.Names.Owns(p.Name) })
		r.ownPolicies[s] = topology.Rank(own, s.Capabilities)
	}
	policy, _ := r.ownPolicies[s].OnQueue(q.On(s))
	return policy != nil
}

// hasLink reports whether a link may be consuming from a copy.
func hasLink(q *snapshot.Queue, s *snapshot.Site) bool {
	if q.VHost.Names.OwnsPolicy(q.On(s).Policy) {
		return true
	}
	return q.VHost.AnySite(func(to *snapshot.Site) bool { return q.HasLink(s, to) })
}
