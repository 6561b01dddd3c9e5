package copies

import (
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// discardBacklog deletes the relay of a deleted queue with its messages, as the deletion would have done on one broker.
//
// The relay is unbound by now. If it still gets messages, they are sent to its name, and their publisher may have declared the queue
// again, which no broker reports while the relay exists.
func (r *Result) discardBacklog(q *snapshot.Queue, s *snapshot.Site, use *traffic.Result, out *effects.List) {
	goneAtHome := q.Home.Readable() && q.AtHome() == nil
	if !q.Relayed(s) || !goneAtHome {
		out.Problem("queue %s was deleted, but its copy on %s holds messages: declare the queue again, or delete the copy", q, s.Name)
		return
	}

	linked := q.HasLink(s, q.Home) || q.HasLink(s, s)
	if linked || !use.Still(q, s) {
		out.Warn("queue %s was deleted, and its relay on %s is deleted with its messages once no more arrive", q, s.Name)
		return
	}

	const why = "an application has deleted the queue"
	if outbox := s.Outbox(q.Name); outbox != nil {
		out.Write(s, broker.Action{Verb: broker.DropQueue, Queue: *outbox, Why: why})
	}
	out.Write(s, broker.Action{Verb: broker.DropQueue, Queue: *q.On(s), Why: why})
	r.graphs[q.VHost].announceDeletion(s, r.entry(q))
}
