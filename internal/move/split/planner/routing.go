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
	// endsOf sums up the queues that a route leads to.
	endsOf func(*topology.Reach) ends
	// everyQueue is what the default exchange can lead to.
	everyQueue *topology.Reach
	// explained are the bindings that such messages take, and markedDead those whose queues are known to take dead letters.
	explained, markedDead topology.Visited
	// hasUnexplained has the answers of leadsBeyond.
	hasUnexplained map[*topology.Reach]bool
	// delayed are the exchanges that queues with a TTL dead-letter to.
	delayed  map[string]bool
	onlyDead map[string]bool
}

func (v *vhost) newRouting() routing {
	every := &topology.Reach{}
	for i := range v.has.Queues {
		every.Queues = append(every.Queues, v.has.Queues[i].Name)
	}

	return routing{endsOf: topology.Summarize(v.endAt, ends.with), everyQueue: every,
		explained: topology.Visited{}, markedDead: topology.Visited{}, hasUnexplained: map[*topology.Reach]bool{},
		delayed: map[string]bool{}, onlyDead: map[string]bool{}}
}

// reach is where a route leads.
type reach struct {
	exchange          string
	certain, possible *topology.Reach
	// sure and maybe hold the first queue of each cluster that it reaches certainly, and possibly.
	sure, maybe []*split.Queue
	// exists: it reaches a queue. further: one of these dead-letters in turn.
	exists, further bool
}

// ends sums up some queues.
type ends struct {
	// first queue of each cluster, without those that every target gets.
	first           []*split.Queue
	exists, further bool
}

func (v *vhost) endAt(name string) (out ends) {
	at, there := v.at[name]
	if !there {
		return out
	}

	out.exists = true
	_, _, out.further = split.DeadLetterRoute(&v.has.Queues[at])
	if q := v.queues[at]; !q.Shared && bitOf(q) != 0 {
		out.first = []*split.Queue{q}
	}
	return out
}

func (e ends) with(more ends) ends {
	return ends{first: firsts(e.first, more.first...), exists: e.exists || more.exists, further: e.further || more.further}
}

func (v *vhost) queuesNamed(names []string) (out []*split.Queue) {
	for _, name := range names {
		if at, there := v.at[name]; there {
			out = append(out, v.queues[at])
		}
	}
	return out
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
	out := &reach{exchange: exchange, certain: v.router.Certain(exchange, key), possible: v.router.Possible(exchange, key)}
	if exchange == "" && key == nil { // the routing key may name any queue
		out.possible = v.everyQueue
	}

	all := v.endsOf(out.possible)
	out.sure = v.endsOf(out.certain).first
	out.maybe = all.first
	out.exists, out.further = all.exists, all.further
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
	if r.possible == v.everyQueue { // that would put all queues last, and so none
		return
	}
	for _, q := range v.queuesNamed(slices.Collect(v.markedDead.Queues(r.possible))) {
		q.TakesDead = true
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
	for i := range v.has.Queues {
		_, delays := ttlOf(&v.has.Queues[i])
		for _, r := range v.deadRoutes(&v.has.Queues[i]) {
			v.explained.Add(r.certain)
			if !delays {
				v.explained.Add(r.possible)
			}
			v.delayed[r.exchange] = v.delayed[r.exchange] || delays
		}
	}
	for i := range v.has.Exchanges {
		if rest, given := v.router.Alternate(&v.has.Exchanges[i]); given && rest != "" {
			v.explained.Add(v.router.Possible(rest, nil))
		}
	}
}

// unexplained reports whether an exchange leads to a queue by a binding that only publishers can use.
func (v *vhost) unexplained(exchange string) bool {
	return v.leadsBeyond(v.router.Possible(exchange, nil))
}

// leadsBeyond reports whether a route has a binding that is not explained.
func (v *vhost) leadsBeyond(r *topology.Reach) bool {
	if v.explained[r] || len(v.endsOf(r).first) == 0 {
		return false
	}

	beyond, known := v.hasUnexplained[r]
	if !known {
		beyond = len(r.Queues) > 0 || slices.ContainsFunc(r.Parts, v.leadsBeyond)
		v.hasUnexplained[r] = beyond
	}
	return beyond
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
		for _, q := range v.queuesNamed(fan.Queues) {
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
