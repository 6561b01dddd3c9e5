package budget

import (
	"fmt"
	"maps"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// rejectionsShown is how long the status reports the last rejection.
const rejectionsShown = time.Hour

// countRejections adds what the relays of a cluster have rejected to its record. It returns their total; nil while no relay has a
// count of published messages.
func (r *Result) countRejections(c *snapshot.Cluster) (total *int64) {
	stored := r.snap.Record.Rejections[c.Key]
	next := stored
	next.Messages = max(0, stored.Messages) // users can edit the record
	next.Gaps = map[string]map[string]int64{}

	counts := next.Messages > 0
	for _, v := range r.snap.VHosts {
		s := v.Site(c.Key)
		if !s.Readable() {
			next.Gaps[v.Name] = stored.Gaps[v.Name]
			continue
		}

		next.Gaps[v.Name] = map[string]int64{}
		for _, q := range v.Queues {
			if h := r.Memory.holders[s.Place(q.Name)]; h != nil {
				r.countRelay(h, q, s, &next)
				counts = counts || h.ledger.last.published > 0
			}
		}
	}
	maps.DeleteFunc(next.Gaps, func(_ string, gaps map[string]int64) bool { return gaps == nil })
	r.Rejections[c.Key] = next

	if next.Messages > 0 && r.snap.Age(next.At) < rejectionsShown {
		r.Urgent = append(r.Urgent, fmt.Sprintf("relays on %s have rejected, dropped or expired at least %d messages, the last for queue %s "+
			"before %s: check that its publishers use confirms and retry, and raise the relay budget unless the queue was full",
			c.Name, next.Messages, next.Queue, next.At.Format(time.RFC3339)))
	}
	if !counts {
		return nil
	}
	return &next.Messages
}

func (r *Result) countRelay(h *holder, q *snapshot.Queue, s *snapshot.Site, into *record.Rejections) {
	id := record.QueueID(q.Name)
	storedGaps := r.snap.Record.Rejections[s.Key].Gaps[q.VHost.Name]

	// The stored gap shows what was rejected while the operator was down, or could not read the cluster.
	resumes := r.previous.holders[s.Place(q.Name)] == nil && s.Protected(h.queue)
	if resumes && storedGaps != nil && storedGaps[id] != record.UnknownGap {
		h.ledger.explained = new(storedGaps[id])
	}

	rejected := r.updateLedger(h, q, s)
	if rejected > 0 {
		into.Messages += rejected
		into.Queue = q.String()
		into.At = r.snap.Now.UTC().Truncate(time.Second)
	}

	if gap := gapToStore(h.ledger.explained, storedGaps[id]); gap != 0 {
		into.Gaps[q.VHost.Name][id] = gap
	}
}

// updateLedger adds this reading to the ledger of a relay, and returns its new rejections.
func (r *Result) updateLedger(h *holder, q *snapshot.Queue, s *snapshot.Site) (rejected int64) {
	reports := h.queue != nil && h.queue.Consumers != nil && !snapshot.LengthUnknown(h.queue)
	unused := h.queue == nil || (reports && snapshot.OrZero(h.queue.Published) == 0)

	// An application may reject what it consumes, and each node keeps the counters of its own channels.
	unaccountable := s.Consumed(q.Name) || s.Losses.Restarted

	switch {
	case unused && h.ledger.last.published == 0:
		h.ledger = ledger{explained: new(int64)}
	case unaccountable || h.queue == nil:
		h.ledger = ledger{last: counters{published: h.ledger.last.published}}
	case reports:
		h.ledger, rejected = h.ledger.after(countersOf(h.queue, r.snap.Now), link.Patience(s.Vhost, snapshot.StatisticsLag))
	}
	return rejected
}

// gapToStore is never below the explained gap, so that no rejection is counted twice. It follows a falling gap only in large steps,
// because each change is a write to Kubernetes.
func gapToStore(explained *int64, stored int64) int64 {
	switch {
	case explained == nil:
		return record.UnknownGap
	case *explained <= stored && *explained > stored/2:
		return stored
	}
	return max(0, *explained)
}
