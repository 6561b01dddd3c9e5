package cutover

import (
	"fmt"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// missingDeadLetterQueue names a queue whose dead letters reach a QueuePolicy's queue at its home, and would be dropped on its target.
// The split copies the policy, but only the QueuePolicy creates the dead-letter queue there.
func missingDeadLetterQueue(c *snapshot.Class) string {
	all, checked := routers{}, topology.Visited{}
	for _, q := range c.Queues {
		to := q.Target()
		if q.AtHome() == nil || q.On(to) == nil {
			continue
		}

		if all.deadLetterQueues(q, to) != nil {
			continue
		}

		name, _ := policy.OriginalOf(q.Home.BasePolicy(snapshot.Ordinary, q.AtHome()).Name)
		for receiver := range checked.Queues(all.deadLetterQueues(q, q.Home)) {
			if queue := q.Home.Queue(receiver); queue != nil && ownership.OfQueue(queue) == ownership.QueuePolicy {
				return fmt.Sprintf("a dead-letter queue for %s on %s, like %s on %s. If this lasts, check the QueuePolicy of policy %q, "+
					"or create one with deadLetter for %s", q, to.Name, receiver, q.Home.Name, name, to.Name)
			}
		}
	}
	return ""
}

// definitionAtHome returns the definition of the policy that a queue has while a site is its home.
func definitionAtHome(q *snapshot.Queue, s *snapshot.Site) map[string]any {
	base := s.BasePolicy(snapshot.Ordinary, q.On(s))
	if ownership.OfPolicy(base.Name) != ownership.Split {
		return base.Definition
	}

	// Only the broker can evaluate some pattern, and it reports the policy of the relay. The present home shows which one matches.
	if same := topology.Find(s.Policies, q.Home.BasePolicy(snapshot.Ordinary, q.AtHome()).Name); same != nil {
		return same.Definition
	}
	return nil
}

// routers are built at their first use.
type routers map[*snapshot.Site]*topology.Router

// deadLetterQueues returns the queues that may get the dead letters of a queue while a site is its home.
func (r routers) deadLetterQueues(q *snapshot.Queue, s *snapshot.Site) *topology.Reach {
	listed := q.On(s)
	settings := broker.WithArguments(listed.Type, listed.Arguments, definitionAtHome(q, s))
	exchange, deadLetters := settings["dead-letter-exchange"].(string)
	if !deadLetters {
		return nil
	}

	var key *string
	if given, set := settings["dead-letter-routing-key"].(string); set {
		key = &given
	}
	if r[s] == nil {
		r[s] = topology.NewRouter(*s.Vhost)
	}
	return r[s].Possible(exchange, key)
}
