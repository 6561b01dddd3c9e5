package relay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/schedule"
	"github.com/warren-mq/warren/internal/split"
)

// advance takes each class to its next phase, or records what that waits for. One class moves to its target at a time.
func (p *pass) advance() {
	for _, v := range p.vhosts {
		v.watchCallers()
	}
	busy := p.busy()
	for i, c := range p.classes {
		if len(c.move.Origins) == 0 {
			p.out.Classes[i] = p.stay(c, p.out.Classes[i])
			continue
		}
		if !c.settled() {
			p.takeCensus(c, Announced(p.out.Classes[i]))
		}
		home, phase, waits := p.next(c, busy)
		if p.in.Split.Spec.Paused && p.in.Split.DeletionTimestamp.IsZero() && (phase != c.Phase || waits != "") {
			waits = "spec.paused to be unset"
		}
		if p.out.Classes[i].WaitsFor = waits; waits == "" && phase != c.Phase {
			p.out.Classes[i], busy = c.status(home, phase, p.in.Now), "the cutover of class "+c.Name
			p.takeCensus(c, Announced(p.out.Classes[i]))
		}
		if c.Service && c.Phase == v1alpha1.CutoverSwitching && p.in.Services[c.Name] == c.Home && waits != "" {
			p.out.Classes[i].Since = c.status(home, phase, p.in.Now).Since // DNS caches expire from when the Service changes
		}
	}
}

// stay returns the state of a class that has nothing to move, and only waits for its target to be prepared.
func (p *pass) stay(c *class, is v1alpha1.SplitClassStatus) v1alpha1.SplitClassStatus {
	if is.WaitsFor = ""; c.Home == c.want && c.settled() {
		return is
	}
	if is.WaitsFor = p.in.Hold; p.in.Hold != "" && c.want == v1alpha1.HomeTarget {
		return is
	}
	return c.status(c.want, v1alpha1.CutoverSettled, p.in.Now)
}

// busy names a cutover that others wait for.
func (p *pass) busy() string {
	for _, c := range p.classes {
		if !c.settled() && c.Home == v1alpha1.HomeTarget || c.Phase == v1alpha1.CutoverSwitching {
			return "the cutover of class " + c.Name
		}
	}
	return ""
}

func (p *pass) unreadable(key string) bool {
	return slices.ContainsFunc(p.in.Clusters, func(c *Cluster) bool { return c.Key == key && c.Unreadable != "" })
}

// next returns the next state of a class, and what it waits for.
func (p *pass) next(c *class, busy string) (home v1alpha1.SplitHome, phase v1alpha1.CutoverPhase, waits string) {
	moves := c.Home != c.want && p.in.Split.DeletionTimestamp.IsZero()
	switch {
	case c.Phase == v1alpha1.CutoverSwitching && !moves:
		return c.Home, v1alpha1.CutoverDraining, "" // clients that have switched come back
	case c.Phase == v1alpha1.CutoverSwitching:
		if waits = cmp.Or(p.unfit(c), p.unswitched(c)); waits == "" {
			waits = p.stillActive(c)
		}
		return c.want, v1alpha1.CutoverDraining, waits
	case moves && c.want != v1alpha1.HomeTarget:
		return c.Home, v1alpha1.CutoverSwitching, p.unfit(c)
	case c.Phase == v1alpha1.CutoverDraining:
		p.close(c)
		return c.Home, v1alpha1.CutoverSettled, cmp.Or(p.undrained(c), p.leftBehind(c), p.awaited(c), p.out.Pending)
	case moves:
		if waits = cmp.Or(p.in.Hold, busy, p.held(c), p.unfit(c)); waits == "" {
			waits = p.unrehearsed(c)
		}
		return c.Home, v1alpha1.CutoverSwitching, waits
	}
	return c.Home, c.Phase, ""
}

// held returns why a class cannot begin to move to its target. A rollback does not wait for any of it.
func (p *pass) held(c *class) string {
	for _, why := range []string{p.broken, c.blocker, p.unsafeClients(c)} {
		if why != "" {
			return "a fix: " + why
		}
	}
	return cmp.Or(p.out.Pending, schedule.Outside(p.in.Split.Spec.Migration.Window, p.in.Now))
}

// unfit returns why the wanted cluster cannot be the home of a class now.
func (p *pass) unfit(c *class) string {
	for _, q := range c.queues {
		to := q.at(q.key(c.want))
		switch there := to.queues[q.queue.name]; {
		case !to.readable():
			return to.Cluster.Name + " to respond"
		case !to.AlarmsKnown:
			return "the nodes of " + to.Cluster.Name + " to report their alarms"
		case len(to.Alarms) > 0:
			return "the end of the " + to.Alarms[0]
		case len(p.out.Actions[to.Key]) > 0:
			return "the queues, bindings and policies of " + to.Cluster.Name
		case q.queue.deleted(), q.is(local):
		case there == nil || there.State != "running" || there.Consumers == nil:
			return "queue " + q.named(q.queue.name) + " to run on " + to.Cluster.Name + " and report its consumers"
		}
	}
	return ""
}

// unsafeClients names a client that would stop consuming after the cutover of a class.
func (p *pass) unsafeClients(c *class) string {
	consumers, classes := map[split.Object][]broker.Consumer{}, map[split.Object]string{}
	for _, v := range p.vhosts {
		for _, q := range v.queues {
			if at := (split.Object{VHost: v.name, Name: q.name}); q.class != nil && slices.Contains(c.move.Origins, q.home.Key) && !q.reclassified() {
				consumers[at], classes[at] = q.home.applications(q.name), q.class.Name
			}
		}
	}
	for _, shared := range p.in.Plan.Relays.SharedConnections(consumers, classes) {
		if slices.Contains(shared.Classes, c.Name) {
			return shared.String()
		}
	}
	for _, q := range c.queues {
		to := q.at(c.Target)
		there := to.queues[q.queue.name]
		if there == nil || there.Type != broker.Quorum || !to.Capabilities.GlobalQoS || !q.home.readable() {
			continue
		}
		if consumer, global := q.home.GlobalQoS[q.queue.name]; global {
			return fmt.Sprintf("connection %s of user %s consumes %s with a global prefetch limit, which quorum queues reject",
				consumer.Connection, consumer.User, q.named(q.queue.name))
		}
	}
	return ""
}

// unswitched returns what the change of home waits for: consumers on the next home, or the DNS caches of a Service's clients.
func (p *pass) unswitched(c *class) string {
	if c.Service {
		if p.in.Services[c.Name] != c.want {
			return "the Service of the class to be updated"
		}
		if p.in.Now.Sub(c.Since) < p.in.Split.Spec.Migration.Quiet.Duration {
			return "DNS caches to expire (migration.quiet)"
		}
		return p.unfollowed(c)
	}
	for _, q := range c.queues {
		name, to := q.queue.name, q.at(q.key(c.want))
		if old := q.home.queues[name]; old != nil && old.Consumers == nil {
			return q.home.Cluster.Name + " to report the consumers of " + q.named(name)
		}
		// The link keeps an exclusive consumer out of the relay until the home changes.
		if len(q.home.applications(name)) > 0 && len(to.applications(name)) == 0 && !q.home.exclusive(name) {
			return "consumers of " + q.named(name) + " on " + to.Cluster.Name
		}
	}
	return ""
}

// undrained returns what is left of a class on its previous home.
func (p *pass) undrained(c *class) string {
	linked := map[string]bool{}
	for _, key := range c.clusters(c.other(c.Home)) {
		linked[key] = p.linked(c, key)
	}
	for _, q := range c.queues {
		name, old := q.queue.name, q.away
		switch consumers := old.applications(name); {
		case q.abandoned(old):
		case !old.readable():
			return old.Cluster.Name + " to respond"
		case !q.relayed(old) || q.queue.deleted() || p.leaving && old.queues[name] == nil:
		case !linked[old.Key]:
			return "the links from " + old.Cluster.Name + " to run"
		case len(consumers) > 0:
			return fmt.Sprintf("the consumers of %s to leave %s: connection %s of user %s", q.named(name), old.Cluster.Name,
				consumers[0].Connection, consumers[0].User)
		case q.isPolled(q.queue, old):
			return fmt.Sprintf("the pollers of %s to leave %s: %s", q.named(name), old.Cluster.Name, old.poller(name))
		case p.out.Memory.traffic[place{old.Key, q.vhost.name, name}].drained.Sub(c.Since) < link.Patience(old.Vhost, statisticsLag):
			return "the backlog of " + q.named(name) + " to leave " + old.Cluster.Name
		}
	}
	return ""
}

// abandoned reports whether a cluster that cannot be read has nothing left to wait for: a deleted target, or a retired source.
func (q placed) abandoned(old *site) bool {
	if old.Key != Source {
		return old.Gone
	}
	_, linked := q.links[q.linkName(q.queue.name, old.Key, q.home.Key)]
	return !old.readable() && !linked && q.in.Split.Spec.SourceRetention != nil
}
