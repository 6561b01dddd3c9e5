package copies

import (
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// A relay looks empty and unused, so its deletion succeeds even with if-empty or if-unused, and no broker reports whether it had these
// conditions. Warren therefore follows it only where one broker would have met both.

// firstReportWithin is how long a deletion waits for the statistics of a copy that has none. It may have been declared just before.
const firstReportWithin = 3 * snapshot.StatisticsLag

// decideDeletionElsewhere follows the deletion of a copy away from home if the whole queue is known to be empty and unused. Otherwise
// the copy is restored, because its cluster drops the messages for the queue meanwhile.
func (j judge) decideDeletionElsewhere(q *snapshot.Queue, out *effects.List) {
	const restored = "queue %s was deleted on one cluster, and is restored there because it %s on %s. To delete it, do so on %s"
	entry := j.queues[q]

	if s := usedOn(q); s != nil {
		out.Notice(restored, q, "is in use", s.Name, q.Home.Name)
		restore(entry, j.attached[entry])
		return
	}

	id := record.QueueID(q.Name)
	j.noteMissing(id)
	if !j.overdue(id) || j.awaitsStatistics(q) {
		return
	}

	if s := unknownOn(q); s != nil {
		out.Notice(restored, q, "may be in use", s.Name, q.Home.Name)
		restore(entry, j.attached[entry])
		return
	}
	entry.Remove()
}

// usedOn returns a site on which a queue is known to have messages or consumers; nil for none. An outbox outlives its relay.
func usedOn(q *snapshot.Queue) *snapshot.Site {
	for _, s := range q.VHost.Readable() {
		consumed := q.On(s) != nil && s.Consumed(q.Name)
		if consumed || s.HoldsMessages(q.Name) {
			return s
		}
	}
	return nil
}

// unknownOn returns a site on which a queue may have messages or consumers that the reading does not show; nil for none.
func unknownOn(q *snapshot.Queue) *snapshot.Site {
	for _, s := range q.VHost.Sites {
		mayHaveCopy := !s.Gone && (!s.Retired || q.HasLink(s, q.Home))
		if (!s.Readable() && mayHaveCopy) || unreported(q, s) {
			return s
		}
	}
	return nil
}

// unreported reports whether a site has a copy of a queue, and no statistics of known age for it.
func unreported(q *snapshot.Queue, s *snapshot.Site) bool {
	unmeasured := q.On(s) != nil && s.StatisticsUnmeasured
	return unmeasured || q.LengthUnknown(s) || q.ConsumersUnknown(s)
}

// awaitsStatistics reports whether the statistics of a copy are yet to come, or may be older than the deletion.
func (j judge) awaitsStatistics(q *snapshot.Queue) bool {
	var deleted time.Time
	for _, s := range j.vhost.Sites {
		if since := j.result.Memory.missing[s.Place(record.QueueID(q.Name))]; since.After(deleted) {
			deleted = since
		}
	}

	return slices.ContainsFunc(j.vhost.Readable(), func(s *snapshot.Site) bool {
		waited := j.result.snap.ReadAfter(s, deleted)
		if unreported(q, s) {
			return waited < firstReportWithin
		}
		return q.On(s) != nil && waited < link.Patience(s.Vhost, snapshot.StatisticsLag)
	})
}

// noteReplacements remembers on which of the sites that have a new declaration of a queue it has replaced a relay.
func (g *graph) noteReplacements(q *snapshot.Queue, declaredOn []*snapshot.Site) {
	previous := g.recorded[record.QueueID(q.Name)]
	if previous == nil || slices.Contains(declaredOn, q.Home) {
		return
	}

	for _, s := range declaredOn {
		if previous.FitsOn(s.Key) {
			g.replaced[q] = append(g.replaced[q], s)
		}
	}
}

// keepBindingsOfReplaced restores the bindings that went with a replaced relay, while the queue may be in use.
func (j judge) keepBindingsOfReplaced(q *snapshot.Queue, out *effects.List) {
	if len(j.replaced[q]) == 0 {
		return
	}
	outage := !j.vhost.Complete() || snapshot.Down(q.AtHome())
	if usedOn(q) == nil && !outage {
		return
	}

	for _, s := range j.replaced[q] {
		for _, b := range j.attached[j.queues[q]] {
			maps.DeleteFunc(b.Copies, func(cluster string, c record.Copy) bool { return cluster == s.Key && c.Missing })
		}
		out.Notice("queue %s was replaced on %s, and keeps its bindings because it may be in use. To replace it, do so on %s",
			q, s.Name, q.Home.Name)
	}
}
