package cutover

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// departure is a class that leaves one site for another.
type departure struct {
	// Departure tells which connections follow the class.
	split.Departure
	old, next *snapshot.Site
	// queues are those of the class that make this move.
	queues []*snapshot.Queue
}

// departures of a class that goes to a home.
func (d *decider) departures(c *snapshot.Class, to v1alpha1.SplitHome) (all []departure) {
	for _, origin := range c.Move.Origins {
		queues := map[*snapshot.VHost][]*snapshot.Queue{}
		for _, q := range c.Queues {
			if q.From == origin {
				queues[q.VHost] = append(queues[q.VHost], q)
			}
		}

		for _, v := range d.snap.VHosts {
			leaving := departure{old: v.Site(origin), next: v.Site(c.Target), queues: queues[v]}
			if to != v1alpha1.HomeTarget {
				leaving.old = v.Site(c.Target)
				leaving.next = v.Site(origin)
			}

			if len(leaving.queues) > 0 || (origin == c.Move.From && d.hasClientsWithoutQueues(c, leaving.old)) {
				leaving.Departure = d.rulesOf(leaving, c, origin)
				all = append(all, leaving)
			}
		}
	}
	return all
}

// hasClientsWithoutQueues reports whether a class claims the whole vhost of a site, or matches one of its auto-delete queues.
func (d *decider) hasClientsWithoutQueues(c *snapshot.Class, s *snapshot.Site) bool {
	if c.Claims(s.Parent.Name) {
		return true
	}
	return s.Readable() && slices.ContainsFunc(s.Queues, func(q broker.Queue) bool {
		if !autoDelete(&q) {
			return false
		}
		matched := d.snap.Classify(s.Parent, q.Name)
		return matched != nil && matched.Name == c.Name
	})
}

func autoDelete(q *broker.Queue) bool { return definitions.Nature(q) == definitions.AutoDelete }

// rulesOf returns what the connections to the previous home are judged by.
func (d *decider) rulesOf(leaving departure, c *snapshot.Class, origin string) split.Departure {
	old := leaving.old
	v := old.Parent
	alwaysInClass := func(q *snapshot.Queue) bool { return !q.Reclassified() }
	everPolled := func(q *snapshot.Queue) bool { return q.On(old) != nil && snapshot.OrZero(q.On(old).Polled) > 0 }

	return split.Departure{
		Uses:            old.Uses,
		Arrived:         leaving.next.Uses,
		Shared:          len(leaving.queues) < len(v.Queues),
		Partial:         len(leaving.queues) > 0 && !slices.ContainsFunc(leaving.queues, alwaysInClass),
		Polled:          slices.ContainsFunc(leaving.queues, everPolled),
		KeepsPublishers: d.snap.Allows(c.Name, v1alpha1.SeparatePublishers),
		Moves: func(name string) bool {
			q := v.Queue(name)
			return q != nil && q.Class == c && q.From == origin
		},
		Stays: func(name string) bool {
			q := v.Queue(name)
			return q == nil || !q.Relayed(old)
		},
	}
}
