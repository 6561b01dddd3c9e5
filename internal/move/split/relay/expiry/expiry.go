// Package expiry lets a queue with x-expires live for as long as it would on one broker.
//
// Such a queue lives while an application consumes, polls or declares it. No broker reports a declaration that changes nothing, so the
// only sign of one is a copy that outlives its lease, and a relay cannot show that: its intake is a consumer. Once the queue has no
// consumer, it therefore goes through the stages of stages.go. docs/design/relays.md has the reasons for each.
package expiry

import (
	"cmp"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// Memory is what earlier readings showed of each queue. Without it, every queue counts as just used.
type Memory struct{ queues map[split.Object]*history }

// Result is the stage of each queue with x-expires.
type Result struct {
	Memory Memory
	// Shortest is the shortest x-expires of a queue; 0 if none has one.
	Shortest time.Duration

	leases map[*snapshot.Queue]*lease
}

// Track takes each queue with x-expires to its next stage. health is that of the links at the previous decision.
func Track(snap *snapshot.Snapshot, previous Memory, health map[string]link.Health, out *effects.List) *Result {
	r := &Result{Memory: Memory{queues: map[split.Object]*history{}}, leases: map[*snapshot.Queue]*lease{}}

	for _, v := range snap.VHosts {
		for _, q := range v.Queues {
			length := leaseLength(q)
			if length == 0 {
				continue
			}

			l := &lease{snap: snap, queue: q, length: length, health: health}
			l.observe(cmp.Or(previous.queues[q.Object()], &history{since: snap.Now}), out)
			l.advance(out)

			r.leases[q] = l
			r.Memory.queues[q.Object()] = l.history
			if r.Shortest == 0 || length < r.Shortest {
				r.Shortest = length
			}
		}
	}
	return r
}

// leaseLength is the x-expires of a queue; 0 if it has none, or if each of its copies has its own consumers.
func leaseLength(q *snapshot.Queue) time.Duration {
	if q.AnyCopy() == nil || q.Reach == split.SharedCopies {
		return 0
	}
	return split.Expiry(q.AnyCopy().Arguments)
}

// Expires reports whether a queue has a lease.
func (r *Result) Expires(q *snapshot.Queue) bool { return r.leases[q] != nil }

func (r *Result) inStage(q *snapshot.Queue, stages ...stage) bool {
	return r.Expires(q) && r.leases[q].in(stages...)
}

// Local reports whether the copies of a queue with a lease are ordinary queues, without links.
func (r *Result) Local(q *snapshot.Queue) bool { return r.inStage(q, local) }

// Parking reports whether the backlog at the home of a queue is to move into an outbox.
func (r *Result) Parking(q *snapshot.Queue) bool { return r.inStage(q, parking) }

// HomeOnTrial reports whether the messages of a queue wait in outboxes, also at home, so that the home can expire without them.
func (r *Result) HomeOnTrial(q *snapshot.Queue) bool { return r.inStage(q, parking, testingHome) }

// Paused reports whether new messages of a queue stay in its outboxes, because its home may expire at any time.
func (r *Result) Paused(q *snapshot.Queue) bool {
	if r.inStage(q, inUse) {
		l := r.leases[q]
		return q.Settled() && l.timeInStage() > l.length/2
	}
	return r.HomeOnTrial(q)
}

// Dormant reports whether a queue is left to expire everywhere, so that no cluster gets a new copy.
func (r *Result) Dormant(q *snapshot.Queue) bool { return r.Expires(q) && r.leases[q].dormant() }
