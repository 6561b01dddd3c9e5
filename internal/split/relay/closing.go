package relay

import (
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/split"
)

const (
	// closeAtOnce is how many connections of a class one reconcile closes.
	closeAtOnce = 50
	// closeRounds is how often a client is closed that keeps its class from settling. One that returns each time does not use the Service.
	closeRounds = 3
	// reconnectsWithin is how long a closed client takes to reconnect, to publish, and to appear in the statistics.
	reconnectsWithin = 20 * time.Second
)

// closing is a round of closing connections.
type closing struct {
	rounds int
	began  time.Time
	// names are its connections, and left those whose turn has yet to come.
	names, left []connection
}

// connection is one of a client to a cluster.
type connection struct{ cluster, name string }

// departure is a class that leaves a vhost of a cluster.
type departure struct {
	*vhost
	split.Departure
	old, next *site
	// own are the queues of the class.
	own []*queue
}

// departures of a class that goes to a home.
func (p *pass) departures(c *class, to v1alpha1.SplitHome) (out []departure) {
	for _, origin := range c.move.Origins {
		own := map[*vhost][]*queue{}
		for _, q := range c.queues {
			if q.from == origin {
				own[q.vhost] = append(own[q.vhost], q.queue)
			}
		}
		for _, v := range p.vhosts {
			d := departure{vhost: v, old: v.at(origin), next: v.at(c.Target), own: own[v]}
			if to != v1alpha1.HomeTarget {
				d.old, d.next = d.next, d.old
			}
			if len(d.own) > 0 || (origin == c.move.From && (c.Claims(v.name) || v.hasAutoDelete(c, d.old))) {
				d.Departure = d.describe(c, origin)
				out = append(out, d)
			}
		}
	}
	return out
}

// describe returns what the connections to the previous home are judged by.
func (d departure) describe(c *class, origin string) split.Departure {
	return split.Departure{Uses: d.old.uses(), Arrived: d.next.uses(), Shared: len(d.own) < len(d.queues),
		Moves: func(name string) bool {
			return d.byName[name] != nil && d.byName[name].class == c && d.byName[name].from == origin
		},
		Stays:           func(name string) bool { return d.byName[name] == nil || !d.byName[name].relayed(d.old) },
		Partial:         len(d.own) > 0 && !slices.ContainsFunc(d.own, func(q *queue) bool { return !q.reclassified() }),
		KeepsPublishers: allows(d.in.Split, c.Name, v1alpha1.SeparatePublishers),
		Polled: slices.ContainsFunc(d.own, func(q *queue) bool {
			return d.old.queues[q.name] != nil && count(d.old.queues[q.name].Polled) > 0
		})}
}

// hasAutoDelete reports whether a site has an auto-delete queue that a class matches.
func (v *vhost) hasAutoDelete(c *class, s *site) bool {
	for name, q := range s.queues {
		if definitions.Nature(q) == definitions.AutoDelete {
			if rules, _ := v.classify(split.Object{VHost: v.name, Name: name}); rules != nil && rules.Name == c.Name {
				return true
			}
		}
	}
	return false
}

// close disconnects the clients of a class with a Service from its previous home, once the links from there run. Their own recovery takes
// them to the new home. Before the home changes, only single active consumers and those of another class are closed.
func (p *pass) close(c *class) {
	census, stage := p.out.Record.Census[c.Name], c.Name+"/"+string(c.Phase)
	round, unready := p.in.Memory.closing[stage], func(old string) bool { return !p.linked(c, old) || p.unreadable(old) }
	defer func() { p.out.Memory.closing[stage] = round }()
	if c.Service && (slices.ContainsFunc(c.clusters(c.other(census.Home)), unready) || p.in.Services[c.Name] != census.Home ||
		p.in.Split.Spec.Paused) {
		return
	}
	pending := c.Phase == v1alpha1.CutoverDraining && census.Closed.IsZero()
	if c.Service && len(round.left) == 0 {
		if pending && census.LastOpened == 0 {
			census.LastOpened = lastOpened(p.departures(c, census.Home))
		}
		round = p.nextRound(c, round, pending)
	}
	if pending && len(round.names) == 0 {
		census.Closed = p.in.Now.Truncate(time.Second).UTC()
	}
	for _, one := range round.left[:min(len(round.left), closeAtOnce)] {
		p.out.Close[one.cluster], round.left = append(p.out.Close[one.cluster], one.name), round.left[1:]
	}
}

// lastOpened returns when the newest connection to the previous home was opened.
func lastOpened(all []departure) (last int64) {
	for _, d := range all {
		for _, u := range d.Uses {
			last = max(last, u.Opened)
		}
	}
	return last
}

// nextRound forgets the connections of a round that are gone, and begins another one when that is due. pending: the class has yet to
// close all its followers.
func (p *pass) nextRound(c *class, round closing, pending bool) closing {
	var names, open []connection
	census, closed := p.out.Record.Census[c.Name], map[connection]bool{}
	for _, name := range round.names {
		closed[name] = true
	}
	for _, d := range p.departures(c, census.Home) {
		holding := d.holding(c.Phase)
		for _, u := range d.Followers() {
			one := connection{d.old.Key, u.Name}
			if closed[one] {
				open = append(open, one)
			}
			first := pending && round.rounds == 0 && u.Opened <= census.LastOpened
			if d.old.Capabilities.Disconnects(u.Wire) && (first || closed[one] || holding[u]) {
				names = append(names, one)
			}
		}
	}
	switch round.names = open; {
	case p.in.Now.Sub(round.began) < p.in.Split.Spec.Migration.Quiet.Duration:
	case round.rounds == closeRounds:
		round.names = nil
	case len(names) > 0:
		return closing{rounds: round.rounds + 1, began: p.in.Now, names: names, left: names}
	}
	return round
}

// holding are the connections to the previous home that keep a class in its phase.
func (d departure) holding(phase v1alpha1.CutoverPhase) map[*split.Use]bool {
	out, switching := map[*split.Use]bool{}, phase == v1alpha1.CutoverSwitching
	early := func(q *broker.Queue) bool {
		return d.Moves(q.Name) && (definitions.SingleActive(q) || d.byName[q.Name].reclassified())
	}
	for _, u := range d.Uses {
		out[u] = (!switching && d.Consumes(u)) || slices.ContainsFunc(u.Consumes, early)
	}
	if switching {
		return out
	}
	held := d.stranded()
	for _, q := range d.own {
		if q.relayed(d.old) && d.isPolled(q, d.old) {
			held = append(held, d.old.pollers(q.name)...)
		}
	}
	for _, u := range held {
		out[u] = true
	}
	return out
}

// stranded are the callers on the previous home whose server belongs to the class. One that consumes from another class moves with that.
func (d departure) stranded() (out []*split.Use) {
	for _, s := range d.separations(d.old) {
		if len(s.caller.Consumes) == 0 && !s.allowed && slices.ContainsFunc(s.servers, func(at server) bool { return d.Consumes(at.Use) }) {
			out = append(out, s.caller)
		}
	}
	return out
}

// leftBehind returns which RPC callers a class still has on its previous home.
func (p *pass) leftBehind(c *class) string {
	for _, d := range p.departures(c, c.Home) {
		if callers := d.stranded(); len(callers) > 0 {
			return fmt.Sprintf("the RPC callers of class %s to leave %s: %s. Point them at the class, or set its allowSeparating",
				c.Name, d.old.Cluster.Name, callers[0].Describe())
		}
	}
	// A caller whose DNS cache still names the previous home returns there, which shows only after some statistics.
	round := p.out.Memory.closing[c.Name+"/"+string(c.Phase)]
	if p.in.Now.Sub(round.began) < reconnectsWithin && len(p.out.Memory.callers) > 0 {
		return "the RPC callers to reconnect"
	}
	return ""
}
