package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// routing caches where the broker itself sends messages: dead letters, and what an exchange passes to its alternate exchange. Thousands
// of queues may share a route that leads to thousands of others, so no queue scans the destinations of its route.
type routing struct {
	reaches map[route]*reach
	ends    map[*topology.Fan]*ends
	// explained are the bindings that such messages take, and delayed the exchanges that queues with a TTL dead-letter to.
	explained map[*topology.Fan]bool
	delayed   map[string]bool
	onlyDead  map[string]bool
}

func newRouting() routing {
	return routing{reaches: map[route]*reach{}, ends: map[*topology.Fan]*ends{}, explained: map[*topology.Fan]bool{},
		delayed: map[string]bool{}, onlyDead: map[string]bool{}}
}

// route is an exchange with a routing key.
type route struct {
	exchange, key string
	anyKey        bool
}

// reach is where a route leads.
type reach struct {
	route
	// fans that it takes, and whether it takes each for sure.
	fans map[*topology.Fan]bool
	// sure and maybe hold the first queue of each cluster that it reaches.
	sure, maybe []*split.Queue
	// exists: it reaches a queue. further: one of these dead-letters in turn.
	exists, further bool
	// explainsSure, explainsAll and marked record what has been done for all of its fans.
	explainsSure, explainsAll, marked bool
}

// ends sums up the queues of a fan.
type ends struct {
	// first queue of each cluster, without those that every target gets.
	first                   []*split.Queue
	exists, further, marked bool
}

func (v *vhost) queuesOf(fan *topology.Fan) (out []*split.Queue) {
	for _, name := range fan.Queues {
		if at, there := v.at[name]; there {
			out = append(out, v.queues[at])
		}
	}
	return out
}

func (v *vhost) endsOf(fan *topology.Fan) *ends {
	if v.ends[fan] == nil {
		out := &ends{}
		for _, q := range v.queuesOf(fan) {
			_, _, further := split.DeadLetterRoute(&v.has.Queues[v.at[q.Name]])
			out.exists, out.further = true, out.further || further
			if !q.Shared && bitOf(q) != 0 {
				out.first = firsts(out.first, q)
			}
		}
		v.ends[fan] = out
	}
	return v.ends[fan]
}

// firsts adds queues to a list that holds, for each cluster, the first queue by name.
func firsts(list []*split.Queue, more ...*split.Queue) []*split.Queue {
	for _, q := range more {
		switch at := slices.IndexFunc(list, func(other *split.Queue) bool { return bitOf(other) == bitOf(q) }); {
		case at < 0:
			list = append(list, q)
		case q.Name < list[at].Name:
			list[at] = q
		}
	}
	return list
}

// reachOf an exchange with a routing key; nil is any key.
func (v *vhost) reachOf(exchange string, key *string) *reach {
	id := route{exchange: exchange, anyKey: key == nil}
	if key != nil {
		id.key = *key
	}
	if known := v.reaches[id]; known != nil {
		return known
	}
	out := &reach{route: id}
	switch {
	case exchange != "":
		out.fans = v.router.Matching(exchange, key)
	case key != nil:
		out.fans = map[*topology.Fan]bool{{Queues: []string{*key}}: true}
	default: // the routing key may name any queue
		every := &topology.Fan{}
		for _, q := range v.queues {
			every.Queues = append(every.Queues, q.Name)
		}
		out.fans = map[*topology.Fan]bool{every: false}
		out.marked = true // that would put all queues last, and so none
	}
	for fan, sure := range out.fans {
		e := v.endsOf(fan)
		out.exists, out.further = out.exists || e.exists, out.further || e.further
		if sure {
			out.sure = firsts(out.sure, e.first...)
		} else {
			out.maybe = firsts(out.maybe, e.first...)
		}
	}
	v.reaches[id] = out
	return out
}

// missing is the first of some queues that one of these targets will not have; "" for none.
func missing(targets uint64, among []*split.Queue) (name string) {
	for _, q := range among {
		if targets&^bitOf(q) != 0 && (name == "" || q.Name < name) {
			name = q.Name
		}
	}
	return name
}

// deadRoutes of a queue. Messages that keep their routing key have one by which they came: the queue's name, or that of a binding.
func (v *vhost) deadRoutes(has *broker.Queue) (out []*reach) {
	exchange, key, given := split.DeadLetterRoute(has)
	switch {
	case !given:
		return nil
	case key != nil:
		return []*reach{v.reachOf(exchange, key)}
	case v.anyKey[has.Name]:
		out = append(out, v.reachOf(exchange, nil))
		if pattern, bound := v.pattern[has.Name]; bound { // read as a routing key, a topic pattern matches itself
			out = append(out, v.reachOf(exchange, &pattern))
		}
		return out
	}
	for _, own := range append([]string{has.Name}, v.keys[has.Name]...) {
		out = append(out, v.reachOf(exchange, &own))
	}
	return out
}

// takesDead marks the queues that a route of dead letters reaches.
func (v *vhost) takesDead(r *reach) {
	if r.marked {
		return
	}
	r.marked = true
	for fan := range r.fans {
		if e := v.endsOf(fan); !e.marked {
			e.marked = true
			for _, q := range v.queuesOf(fan) {
				q.TakesDead = true
			}
		}
	}
}

// ttlOf a queue in milliseconds, by argument or policy.
func ttlOf(has *broker.Queue) (ttl int64, given bool) {
	ttl, given = broker.WithArguments(has.Type, has.Arguments, has.EffectiveDefinition)["message-ttl"].(int64)
	return ttl, given
}

// explain finds the bindings that exist for dead letters and unroutable messages. A queue with a TTL may be a delay queue in front of an
// ordinary exchange, so it explains only the bindings that its messages take for sure.
func (v *vhost) explain() {
	mark := func(r *reach, all bool) {
		if r.explainsAll || (r.explainsSure && !all) {
			return
		}
		r.explainsSure, r.explainsAll = true, all
		for fan, sure := range r.fans {
			v.explained[fan] = v.explained[fan] || sure || all
		}
	}
	for i := range v.has.Queues {
		_, delays := ttlOf(&v.has.Queues[i])
		for _, r := range v.deadRoutes(&v.has.Queues[i]) {
			mark(r, !delays)
			v.delayed[r.exchange] = v.delayed[r.exchange] || delays
		}
	}
	for i := range v.has.Exchanges {
		if rest, given := v.router.Alternate(&v.has.Exchanges[i]); given && rest != "" {
			mark(v.reachOf(rest, nil), true)
		}
	}
}

// unexplained reports whether an exchange leads to a queue by a binding that only publishers can use.
func (v *vhost) unexplained(exchange string) bool {
	for fan := range v.reachOf(exchange, nil).fans {
		if !v.explained[fan] && len(v.endsOf(fan).first) > 0 {
			return true
		}
	}
	return false
}

// deadOnly: the exchange is named for dead letters, and no queue behind it sends on what dies there. Each cluster then has one of its
// own. An exchange through which messages come back to be tried again has publishers too, and so has one with bindings that no dead
// letter takes.
func (v *vhost) deadOnly(exchange string) bool {
	only, known := v.onlyDead[exchange]
	if !known {
		only = v.plan.Relays == nil && v.dead[exchange] && exchange != "" && !v.reachOf(exchange, nil).further &&
			(!v.severalClusters(exchange) || !v.unexplained(exchange))
		v.onlyDead[exchange] = only
	}
	return only
}

// everywhere are the bits of all clusters.
const everywhere = ^uint64(0)

type blockedKey struct {
	exchange string
	clusters uint64
	code     split.Code
}

// blockBehind blocks the queues of some clusters that an exchange leads to. The finding itself is about the exchange.
func (v *vhost) blockBehind(exchange string, clusters uint64, why split.Reason) {
	key := blockedKey{exchange, clusters, why.Code}
	if v.blockedBehind[key] {
		return
	}
	v.blockedBehind[key] = true
	for _, fan := range v.router.Fans(exchange) {
		for _, q := range v.queuesOf(fan) {
			if bitOf(q)&clusters != 0 {
				v.blockLater(q, why)
			}
		}
		for _, next := range fan.Exchanges {
			v.blockBehind(next, clusters, why)
		}
	}
}

// blockLater blocks a queue when the plan is concluded, so that all other checks still see it move.
func (v *vhost) blockLater(q *split.Queue, why split.Reason) {
	again := slices.ContainsFunc(v.blockedLater[q], func(r split.Reason) bool { return r.Code == why.Code })
	if q.Fate != split.Stays && !again && !v.in.Begun[q.Object()] {
		v.blockedLater[q] = append(v.blockedLater[q], why)
	}
}
