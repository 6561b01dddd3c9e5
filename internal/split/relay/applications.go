package relay

import (
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// No broker reports which name a client has dialled, so Warren cannot tell who uses a class Service. It closes the connections that
// have to leave in every round, and those that may belong to the class only in the first: one that does not use the Service returns.

// reconnectsWithin is how long a closed client takes to reconnect, to publish, and to appear in the statistics.
const reconnectsWithin = 20 * time.Second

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

// departure is a class that leaves a vhost of a cluster.
type departure struct {
	*vhost
	old, next *site
	queues    map[string]*queue
	// publishersMove: the class has a Service, and does not allow its publishers to stay.
	publishersMove bool
}

func (c *class) departures(old, next string) (out []departure) {
	for _, q := range c.queues { // they are sorted by vhost
		if len(out) == 0 || out[len(out)-1].vhost != q.vhost {
			out = append(out, departure{q.vhost, q.at(old), q.at(next), map[string]*queue{},
				c.Service && !allows(q.in.Split, c.Name, v1alpha1.SeparatePublishers)})
		}
		out[len(out)-1].queues[q.queue.name] = q.queue
	}
	return out
}

// consumes reports whether a connection consumes from the class.
func (d departure) consumes(u *split.Use) bool {
	return slices.ContainsFunc(u.Consumes, func(q *broker.Queue) bool { return d.queues[q.Name] != nil })
}

// consumers of the class on both of its clusters.
func (d departure) consumers() []*split.Use {
	return slices.DeleteFunc(slices.Concat(d.old.uses(), d.next.uses()), func(u *split.Use) bool { return !d.consumes(u) })
}

// applications are the identities of the class's consumers and of these pollers, unless a consumer of another class on these sites has
// the same identity.
func (d departure) applications(pollers []*split.Use, sites ...*site) map[split.Identity]bool {
	out := map[split.Identity]bool{}
	for _, u := range slices.Concat(d.consumers(), pollers) {
		out[u.Identity()] = true
	}
	for _, s := range sites {
		for _, u := range s.uses() {
			if len(u.Consumes) > 0 && !d.consumes(u) {
				delete(out, u.Identity())
			}
		}
	}
	return out
}

// owners are the applications that may consume from the class or poll it, and consume nothing else on the previous home.
func (d departure) owners() map[split.Identity]bool {
	ever, _ := d.polled()
	pollers := slices.DeleteFunc(slices.Concat(d.old.uses(), d.next.uses()), func(u *split.Use) bool { return !ever || u.Polls == 0 })
	return d.applications(pollers, d.old)
}

// arrivedPollers are the connections on the new home that can only be polling the class.
func (d departure) arrivedPollers() []*split.Use {
	if !d.next.readable() {
		return nil
	}
	own := func(names []string) bool {
		return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return d.queues[name] == nil })
	}
	onlyOwn := own(split.PolledQueues(d.next.Vhost))
	return slices.DeleteFunc(slices.Clone(d.next.uses()), func(u *split.Use) bool { return u.Polls == 0 || (!onlyOwn && !own(u.Polled)) })
}

// publishers are the connections on the previous home that neither consume, poll nor call, and certainly belong to an application of
// the class: their identity is distinct, and no consumer of another class has it.
func (d departure) publishers() (out []*split.Use) {
	if !d.publishersMove {
		return nil
	}
	certain := d.applications(d.arrivedPollers(), d.readable()...)
	return slices.DeleteFunc(slices.Clone(d.old.uses()), func(u *split.Use) bool {
		return !certain[u.Identity()] || !u.Identity().Distinct() || len(u.Consumes) > 0 || u.Polls > 0 || u.Calls()
	})
}

// polled reports whether a queue of the class has ever been polled on the previous home, and whether one still is.
func (d departure) polled() (ever, still bool) {
	for name, q := range d.queues {
		if there := d.old.queues[name]; there != nil && q.relayed(d.old) {
			ever, still = ever || count(there.Polled) > 0, still || d.isPolled(q, d.old)
		}
	}
	return ever, still
}

// companions are the connections without a consumer of a lasting queue that a round closes.
func (d departure) companions(first bool) (names []string) {
	ever, still := d.polled()
	owners, consumers := d.owners(), d.consumers()
	serves, mayServe := slices.ContainsFunc(consumers, (*split.Use).Serves), slices.ContainsFunc(consumers, (*split.Use).MayServe)
	certain := append(d.stranded(), d.publishers()...)
	guessed := func(u *split.Use) bool {
		switch {
		case u.Polls > 0 && ever, mayServe && (len(u.Replies) > 0 || u.CallsDirectly()), serves && u.MayCallDirectly():
			return true
		}
		return owners[u.Identity()] && d.closesOnAGuess(u)
	}
	for _, u := range d.old.uses() {
		if len(u.Consumes) == 0 && ((u.Polls > 0 && still) || slices.Contains(certain, u) || (first && guessed(u))) {
			names = append(names, u.Name)
		}
	}
	return names
}

// closesOnAGuess reports whether a connection may be closed although its application is uncertain. That can lose what is not confirmed.
func (d departure) closesOnAGuess(u *split.Use) bool {
	return d.publishersMove && (!u.Unconfirmed || len(u.Temporary) > 0)
}

// stranded are the callers on the previous home whose server belongs to the class. One that consumes from another class moves with that.
func (d departure) stranded() (out []*split.Use) {
	for _, s := range d.separations(d.old) {
		if len(s.caller.Consumes) == 0 && !s.allowed && slices.ContainsFunc(s.servers, func(at server) bool { return d.consumes(at.Use) }) {
			out = append(out, s.caller)
		}
	}
	return out
}

// leftBehind returns which connections a class still has on its previous home, other than consumers.
func (p *pass) leftBehind(c *class) string {
	old := c.key(other(c.Home))
	for _, d := range c.departures(old, c.key(c.Home)) {
		if callers := d.stranded(); len(callers) > 0 {
			return fmt.Sprintf("the RPC callers of class %s to leave %s: %s. Point them at the class, or set its allowSeparating",
				c.Name, d.old.Cluster.Name, callers[0].Describe())
		}
		if publishers := d.publishers(); len(publishers) > 0 {
			return fmt.Sprintf("the publishers of class %s to leave %s: %s. Point them at its Service, or add Publishers to its "+
				"allowSeparating", c.Name, d.old.Cluster.Name, publishers[0].Describe())
		}
	}
	// A client whose DNS cache still names the previous home returns there, which shows only after some statistics.
	if round := p.out.Memory.closing[c.Name+"/"+string(c.Phase)]; p.in.Now.Sub(round.began) < reconnectsWithin {
		if len(p.out.Memory.callers) > 0 {
			return "the RPC callers to reconnect"
		}
		if round.publishers {
			return "the publishers to reconnect"
		}
	}
	if len(p.out.Close[old]) > 0 {
		return "the connections of the class's applications to be closed"
	}
	return ""
}

// reportRemaining names a connection that an application of a moved class still has on the source. Relays serve it.
func (p *pass) reportRemaining(c *class) {
	if !c.settled() || c.Home != v1alpha1.HomeTarget {
		return
	}
	for _, d := range c.departures(Source, c.Target) {
		owners := d.owners()
		if at := slices.IndexFunc(d.old.uses(), func(u *split.Use) bool { return owners[u.Identity()] && len(u.Consumes) == 0 }); at >= 0 {
			p.warn("an application of class %s is still connected to %s, such as by %s", c.Name, d.old.Cluster.Name, d.old.uses()[at].Describe())
		}
	}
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
	from := c.queues[0].at(old).Cluster.Name
	return !slices.ContainsFunc(p.out.Links, func(l LinkState) bool {
		at := split.Object{VHost: l.VHost, Name: l.Queue}
		return l.From == from && own[at] && (l.Running == nil || (!*l.Running && !locked[at]))
	})
}
