package cutover

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// consumersOfOtherClass returns which consumers of a queue that comes from another class have yet to use the Service of this one.
// The snapshot changes the home of such a queue as soon as they have.
func (d *decider) consumersOfOtherClass(c *snapshot.Class) string {
	if !c.Service {
		return ""
	}

	for _, q := range c.Queues {
		to := q.SiteAt(c.Want)
		yetToMove := q.Reclassified() && q.Home != to && q.Relayed(to)
		if !yetToMove || to.Consumed(q.Name) || d.in.Traffic.Polled(q, to) {
			continue
		}

		if d.usedAtHome(q) || d.consumerMayReturn(q) {
			return fmt.Sprintf("the consumers of %s to connect to %s: point them at %s. Until then the queue stays on %s",
				q, to.Name, d.addressOf(to, c), q.Home.Name)
		}
	}
	return ""
}

func (d *decider) usedAtHome(q *snapshot.Queue) bool {
	return q.Home.Consumed(q.Name) || d.in.Traffic.PolledAtHome(q)
}

// consumerMayReturn reports whether a consumer of a queue was closed, and may be on its way back.
func (d *decider) consumerMayReturn(q *snapshot.Queue) bool {
	justClosed := d.snap.Age(d.previous.rounds[roundOf(q.Class)].began) < returnsWithin
	ofQueue := func(expected record.Client) bool { return expected.VHost == q.VHost.Name && expected.Queue == q.Name }
	return justClosed && slices.ContainsFunc(d.result.Census[q.Class.Name].Expected, ofQueue)
}

// addressOf names a Service that leads to a site, by preference that of the given class. In a rollback, that one can lead elsewhere.
func (d *decider) addressOf(s *snapshot.Site, preferred *snapshot.Class) string {
	for _, c := range append([]*snapshot.Class{preferred}, d.snap.Classes...) {
		leadsTo := c.Move.From
		if snapshot.Announced(c.Status(c.Home, c.Phase, c.Since)) == v1alpha1.HomeTarget {
			leadsTo = c.Target
		}
		if c.Service && leadsTo == s.Key {
			return fmt.Sprintf("Service %s-%s", d.snap.Split.Name, c.Name)
		}
	}
	return "the address of " + s.Name
}
