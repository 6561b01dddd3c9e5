package visits

import (
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// report names the applications that take the messages of a queue away from its usual home, and the address that would be cheaper.
func (d *decider) report(q *snapshot.Queue, out *effects.List) {
	if q.Reach == split.LocalCopies && q.Home.Consumed(q.Name) {
		out.Warn("delay queue %s has consumers, which get only messages of their own cluster", q)
	}
	if q.Visiting() && d.uses(q, q.Home) {
		out.Warn("the messages of %s go to its consumers on %s instead of %s: connect them to %s to save that crossing", q, q.Home.Name,
			q.Usual.Name, d.snap.AddressOf(q))
	}

	for _, s := range q.VHost.Sites {
		if q.Settled() && s != q.Usual && d.isStray(q, s) {
			d.reportStray(q, s, out)
		}
	}
}

func (d *decider) reportStray(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	who := s.DescribePoller(q.Name) + " polls"
	if consumers := s.Applications(q.Name); len(consumers) > 0 {
		who = "user " + consumers[0].User + " consumes from"
	}

	starves := q.Home.Readable() && !d.uses(q, q.Home)
	obstacle := d.obstacle(q, s)
	switch {
	case !starves:
		out.Warn("%s the relay of %s on %s, and gets only a part of the messages that are published there: connect it to %s", who, q, s.Name,
			d.snap.AddressOf(q))
	case d.next[q.Object()].consumed:
		// The messages are about to follow.
	case obstacle != "":
		out.Problem("%s the relay of %s on %s, but its messages wait on %s, because %s: connect it to %s", who, q, s.Name, q.Home.Name, obstacle,
			d.snap.AddressOf(q))
	default:
		out.Problem("%s the relay of %s on %s, but its messages wait on %s: connect it to %s, or unset spec.paused", who, q, s.Name, q.Home.Name,
			d.snap.AddressOf(q))
	}
}
