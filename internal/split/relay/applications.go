package relay

import (
	"slices"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// uses are the connections of applications to a site.
func (s *site) uses() []*split.Use {
	if s.usage == nil && s.readable() {
		consumers := func(queue string) []broker.Consumer { return s.Consumers[queue] }
		s.usage = new(split.Uses(s.Vhost, s.Clients.ByVHost[s.Vhost.Name], consumers))
	}
	if s.usage == nil {
		return nil
	}
	return *s.usage
}

// exclusive reports whether an application has locked everything else out of a queue on a cluster.
func (s *site) exclusive(queue string) bool {
	return slices.ContainsFunc(s.applications(queue), func(c broker.Consumer) bool { return c.Exclusive })
}

// linked reports whether a class can do without its consumers on a cluster, because all its links from there run. A link that an
// exclusive consumer locks out starts only after that consumer has left, which first needs the new home to be free of the previous link.
func (p *pass) linked(c *class, old string) bool {
	locked := map[split.Object]bool{}
	for _, q := range c.queues {
		name := q.queue.name
		if !q.at(old).exclusive(name) || !q.relayed(q.at(old)) {
			continue
		}
		if !q.home.readable() || slices.ContainsFunc(q.home.Consumers[name], func(one broker.Consumer) bool { return one.Relay }) {
			return false
		}
		locked[split.Object{VHost: q.vhost.name, Name: name}] = true
	}
	if !c.unlinked[old] || len(locked) == 0 {
		return !c.unlinked[old]
	}
	own := map[split.Object]bool{}
	for _, q := range c.queues {
		own[split.Object{VHost: q.vhost.name, Name: q.queue.name}] = true
	}
	from := p.cluster(old).Name
	return !slices.ContainsFunc(p.out.Links, func(l LinkState) bool {
		at := split.Object{VHost: l.VHost, Name: l.Queue}
		return l.From == from && own[at] && (l.Running == nil || (!*l.Running && !locked[at]))
	})
}
