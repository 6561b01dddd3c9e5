package relay

import (
	"fmt"

	"github.com/warren-mq/warren/internal/definitions"
)

// A queue with a single active consumer must not have one on each cluster. The link is the active consumer of its relay, so applications
// that arrive on the next home wait behind it. The home changes, and with it that link ends, only when they all have left the previous one.

// singleActive reports whether a queue has a single active consumer at home.
func (q placed) singleActive() bool {
	has := q.home.queues[q.queue.name]
	return has != nil && definitions.SingleActive(has)
}

// stillActive returns which single active consumer the change of home waits for, and has a class with a Service close it.
func (p *pass) stillActive(c *class) string {
	for _, q := range c.queues {
		name := q.queue.name
		switch consumers := q.home.applications(name); {
		case !q.singleActive() || q.home.Key == q.key(c.want):
		case q.home.queues[name].Consumers == nil:
			return q.home.Cluster.Name + " to report the consumers of " + q.named(name)
		case len(consumers) > 0:
			p.close(c)
			return fmt.Sprintf("the consumers of %s, which has a single active consumer, to leave %s: connection %s of user %s",
				q.named(name), q.home.Cluster.Name, consumers[0].Connection, consumers[0].User)
		}
	}
	return ""
}
