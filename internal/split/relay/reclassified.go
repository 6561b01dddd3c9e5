package relay

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// The consumers of a queue that comes from another class may still use the Service of that class. A change of home would leave them with
// a relay, and the messages of other clusters without a consumer. So such a queue changes its home when its consumers do.

// followConsumers changes the home of such a queue before that of its class, if its consumers are gone from one and have come to the other.
func (v *vhost) followConsumers(q *queue) {
	has := q.home.queues[q.name]
	if !q.reclassified() || !q.class.switching() || (has != nil && has.Consumers == nil) || len(q.home.applications(q.name)) > 0 {
		return
	}
	_, led := v.links[v.linkName(q.name, q.home.Key, q.away.Key)]
	if led || (q.home.readable() && len(q.away.applications(q.name)) > 0) {
		q.home, q.away = q.away, q.home
	}
}

// unfollowed returns which consumers have yet to use the Service of a class. It closes them, which shows whether they do.
func (p *pass) unfollowed(c *class) string {
	stage := c.Name + "/" + string(c.Phase)
	for _, q := range c.queues {
		name, to := q.queue.name, q.at(q.key(c.want))
		if !q.reclassified() || q.home == to || !q.relayed(to) || len(to.applications(name)) > 0 || q.isPolled(q.queue, to) {
			continue
		}
		// A consumer that was closed may be on its way back.
		returning := p.in.Now.Sub(p.in.Memory.closing[stage].began) < returnsWithin &&
			slices.ContainsFunc(p.out.Record.Census[c.Name].Expected, func(one Client) bool { return one.VHost == q.vhost.name && one.Queue == name })
		if len(q.home.applications(name)) > 0 || q.isPolledAtHome(q.queue) || returning {
			p.close(c)
			return fmt.Sprintf("the consumers of %s to connect to %s: point them at %s. Until then the queue stays on %s",
				q.named(name), to.Cluster.Name, p.addressOf(to, c), q.home.Cluster.Name)
		}
	}
	return ""
}

// addressOf names a Service that leads to a site, by preference that of the given class. In a rollback, that one can lead elsewhere.
func (p *pass) addressOf(s *site, preferred *class) string {
	for _, c := range append([]*class{preferred}, p.classes...) {
		leads := c.move.From
		if Announced(c.status(c.Home, c.Phase, c.Since)) == v1alpha1.HomeTarget {
			leads = c.Target
		}
		if c.Service && leads == s.Key {
			return fmt.Sprintf("Service %s-%s", p.in.Split.Name, c.Name)
		}
	}
	return "the address of " + s.Cluster.Name
}
