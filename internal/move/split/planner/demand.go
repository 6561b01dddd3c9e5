package planner

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

func init() {
	meanings[split.LimitTooLow] = meaning{split.AboutObjects, split.Blocks, "These limits leave no room for the split's links and queues beside the " +
		"applications, so RabbitMQ would reject connections or queues. Raise each to the named value. For a WorkloadCluster, vhost " +
		"limits are in spec.limits, and node limits in spec.connections or spec.config."}
	meanings[split.LimitIsTight] = meaning{split.AboutObjects, split.Notes, "The split has begun, and these limits are too low for the applications plus the " +
		"most links that the split can need, as in a rollback. Raise each to the named value."}
	meanings[split.LimitsCopied] = meaning{split.AboutObjects, split.Notes, "The targets get these vhost limits from the source once. Each is raised by what " +
		"the split and the target's own applications use, so that the moved applications keep their share."}
}

const (
	// linkProcesses is an upper bound of the Erlang processes of a link on one of its clusters: 29 were measured where its shovel
	// runs, and 11 on its peer.
	linkProcesses = 30
	// helperQueues are those that a split may have in a vhost: for events, a guard, or a test of declarations.
	helperQueues = 2
)

// demand is the most that a split needs of a vhost on one cluster, at any time of a move or a rollback.
type demand struct {
	// links are connections. Both ends of a shovel count towards max-connections, also the one within the broker.
	links int
	// helpers are the split's own queues, and missing the queues of applications that the cluster does not have yet.
	helpers, missing int
	// arriving are the connections of applications that come to a target.
	arriving int
}

// limits compares the demand with the limits of every cluster, and decides which limits the targets get.
func (p *planner) limits() {
	source := p.in.Source.Limits
	source.Add(exportedLimits(p.in.Source.Has))
	begun := p.in.Relayed
	if p.plan.Relays == nil {
		begun = p.in.Accepted != nil || len(p.in.Begun) > 0
	}
	running := slices.DeleteFunc(slices.Clone(source.Nodes), func(n broker.Node) bool { return !n.Running })
	p.fits(p.plan.Source, source.Gauges(p.in.Source.Has.Queues, false), p.demands(onSource, nil), len(running), begun)
	for i := range p.plan.Targets {
		sent := &p.plan.Targets[i]
		t := p.in.Targets[sent.Key]
		has := cmp.Or(t.Has, &definitions.Document{})
		if begun = p.underWay(i); p.plan.Relays != nil {
			begun = p.in.Relayed && slices.ContainsFunc(has.Exchanges, func(e broker.Exchange) bool { return ownership.OfName(e.Name) == ownership.Split })
		}
		all := p.demands(i, has.Queues)
		p.fits(sent.Name, t.Limits.Gauges(has.Queues, true), all, *cmp.Or(t.Nodes, new(1)), begun)
		for _, limit := range source.VHosts {
			// A vhost that admits no connection is closed for a while, and not sized.
			closed := limit.Name == broker.MaxConnections && limit.Value == 0
			if d, moves := all[limit.Of]; moves && limit.Value >= 0 && !closed && !t.Limits.Has(limit) {
				limit.Value = p.byName[limit.Of].carried(limit, d, t.Limits, has.Queues)
				sent.Limits = append(sent.Limits, limit)
				p.find(split.LimitsCopied, fmt.Sprintf("%s of vhost %q on %s (%d)", limit.Name, limit.Of, sent.Name, limit.Value))
			}
		}
	}
}

const vhostLimits = "vhost-limits"

// exportedLimits are the limits of vhosts in a definitions export.
func exportedLimits(d definitions.Document) (out []broker.Limit) {
	for _, one := range d.Parameters {
		values, _ := one.Value.(map[string]any)
		for _, name := range []string{broker.MaxConnections, broker.MaxQueues} {
			if value, set := values[name].(int64); set && one.Component == vhostLimits {
				out = append(out, broker.Limit{Of: one.VHost, Name: name, Value: int(value)})
			}
		}
	}
	return out
}

// carried is the value of a limit of the source on a target with these limits and queues.
func (v *vhost) carried(limit broker.Limit, d demand, target split.Limits, queues []broker.Queue) int {
	if limit.Name == broker.MaxConnections {
		own := target.CountConnections(split.Gauge{}, func(c broker.Connection) bool { return c.VHost == limit.Of && !split.OfLink(c) })
		return limit.Value + d.links + withHeadroom(own.Used)
	}
	out := max(limit.Value, len(v.queues)) + d.helpers
	for i := range queues {
		if _, known := v.at[queues[i].Name]; queues[i].VHost == limit.Of && !known {
			out++
		}
	}
	return out
}

func withHeadroom(n int) int { return int(math.Ceil(headroom * float64(n))) }

// fits reports the limits of a cluster that are too low.
func (p *planner) fits(cluster string, gauges []split.Gauge, all map[string]demand, nodes int, begun bool) {
	var total demand
	for _, d := range all {
		total = demand{total.links + d.links, total.helpers + d.helpers, total.missing + d.missing, total.arriving + d.arriving}
	}
	others := max(1, nodes-1) // they take the connections of a node that restarts
	perNode := demand{links: (total.links + others - 1) / others, arriving: (total.arriving + others - 1) / others}
	for _, g := range gauges {
		d := perNode
		switch g.Unit {
		case split.VHostConnections, split.VHostQueues:
			d = all[g.VHost]
		case split.ClusterQueues:
			d = total
		}
		code := split.LimitIsTight
		if !begun {
			code, g.Ours = split.LimitTooLow, 0 // whatever looks like a link belongs to something else
		}
		if need := neededLimit(g, d, begun); need > g.Limit {
			p.find(code, fmt.Sprintf("%s on %s (is %d, needs %d)", g.Name, cluster, g.Limit, need))
		}
	}
}

// neededLimit is the value that a limit must have; 0 if the split adds nothing to its use, or that cannot be determined.
func neededLimit(g split.Gauge, d demand, begun bool) int {
	switch {
	case g.Unit == split.VHostQueues || g.Unit == split.ClusterQueues:
		if more := d.missing + max(0, d.helpers-g.Ours); more > 0 {
			return g.Used + more
		}
		return 0
	case d.links+d.arriving == 0 || (begun && g.Unit >= split.NodeFiles):
		return 0
	case g.Unit == split.NodeProcesses:
		return withHeadroom(g.Used) + linkProcesses*(d.links+d.arriving)
	case begun: // its applications may have arrived
		return max(withHeadroom(g.Used-g.Ours), d.arriving) + d.links
	}
	return withHeadroom(g.Used) + d.arriving + d.links
}

// demands on target number i or on the source, by vhost. has are the queues of that target.
func (p *planner) demands(i int, has []broker.Queue) map[string]demand {
	there := map[split.Object]bool{}
	for at := range has {
		there[split.Object{VHost: has[at].VHost, Name: has[at].Name}] = true
	}
	clients := map[string]int{}
	for _, c := range p.in.Source.Limits.Connections {
		if !split.OfLink(c) {
			clients[c.VHost]++
		}
	}
	out := map[string]demand{}
	for _, v := range p.vhosts {
		if v.all == 0 || (i != onSource && v.all&(1<<i) == 0) {
			continue
		}
		d := v.linkDemand(i)
		for _, q := range v.queues {
			if copiedTo(q, i) && !there[q.Object()] {
				d.missing++
			}
			if q.TargetIndex == i && q.Consumers != nil {
				d.arriving += int(*q.Consumers)
			}
		}
		d.arriving = min(d.arriving, clients[v.has.Name])
		out[v.has.Name] = d
	}
	return out
}

// copiedTo reports whether target number i gets the queue, or a relay of it.
func copiedTo(q *split.Queue, i int) bool {
	return i != onSource && (q.TargetIndex == i || q.Shared || q.Relay.HasOneHome() || q.Relay == split.LocalCopies)
}

// linksOn counts the links of a queue that have an end on target number i or on the source, at the worst time.
func linksOn(q *split.Queue, i, targets int) int {
	switch home := i == onSource || (q.TargetIndex == i && q.Fate != split.Stays); {
	case q.Relay == split.Everywhere && home:
		return targets
	case q.Relay == split.Everywhere, home && (q.Relay == split.SourceAndTarget || q.Relay == split.SharedCopies):
		return 1
	}
	return 0
}

// linkDemand counts the connections and the helper queues on target number i or on the source.
func (v *vhost) linkDemand(i int) (d demand) {
	if v.plan.Relays == nil {
		d.links = v.shovelsAtOnce(i)
	}
	targets := len(v.plan.Targets)
	for at, q := range v.queues {
		if v.dormant[q.Object()] {
			continue
		}

		links := linksOn(q, i, targets)
		if d.links += links; links > 0 && (split.NeedsOutbox(&v.has.Queues[at]) != "" || (i == onSource && hasMirrorOutbox(q))) { // its outbox, with both ends of a shovel
			d.links, d.helpers = d.links+2, d.helpers+1
		}
	}
	d.links, d.helpers = d.links+2*targets*v.linked, d.helpers+(targets+1)*v.linked // an estimate: a link to and from each other cluster
	if d.links > 0 {
		d.links++ // the management API opens a connection to publish or fetch a message
		d.links, d.helpers = d.links+rehearsal.PerCluster, d.helpers+rehearsal.PerCluster
	}
	if i != onSource || v.plan.Relays != nil {
		d.helpers += helperQueues
	}
	return d
}

// shovelsAtOnce is how many shovels the QueueMigrations of a vhost run at a time on target number i, or from the source.
func (v *vhost) shovelsAtOnce(i int) int {
	if !v.in.Options.Shovel {
		return 0
	}
	moving, most, groups := 0, v.in.Options.MaxInFlight, map[[2]int]int{}
	for _, q := range v.queues {
		if q.Fate == split.Stays || q.TargetIndex < 0 || (i != onSource && q.TargetIndex != i) {
			continue
		}
		if moving++; q.Together > 0 {
			groups[[2]int{q.TargetIndex, q.Together}]++
			most = max(most, groups[[2]int{q.TargetIndex, q.Together}])
		}
	}
	return min(moving, most)
}
