package suggest

import (
	"cmp"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// An exchange that many others lead to, and that leads to many queues, is a bus. Only the first routes into it tie their own queues to
// those behind it: listing these for each route would take quadratic time.
const (
	busQueues = 64
	busRoutes = 8
)

// lister lists the queues that routes of one vhost lead to.
type lister struct {
	byName map[string]*queue
	first  func(*topology.Reach) []string
	// listed counts the routes for which each part of a bus was listed.
	listed map[*topology.Reach]int
}

func newLister(byName map[string]*queue) *lister {
	return &lister{byName: byName, first: topology.First(busQueues), listed: map[*topology.Reach]int{}}
}

func (l *lister) queuesOf(reach *topology.Reach) (queues []*queue) {
	var names []string
	seen := map[*topology.Reach]bool{nil: true}
	for pending := []*topology.Reach{reach}; len(pending) > 0; pending = pending[1:] {
		part := pending[0]
		if seen[part] {
			continue
		}
		seen[part] = true

		l.listed[part]++
		if l.listed[part] > busRoutes && len(l.first(part)) == busQueues {
			continue
		}
		names = append(names, part.Queues...)
		pending = append(pending, part.Parts...)
	}

	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if q := l.byName[name]; q != nil {
			queues = append(queues, q)
		}
	}
	return queues
}

func (t *graph) addRoutes(v *topology.Vhost, byName map[string]*queue) {
	router := topology.NewRouter(*v)
	noteKeys(v, router, byName)

	// rejects: only queues without a TTL dead-letter to the exchange.
	rejects := map[string]bool{}
	senders := map[route][]*queue{}
	for i := range v.Queues {
		q := byName[v.Queues[i].Name]
		if q == nil || q.deadLetters == nil {
			continue
		}
		only, seen := rejects[q.deadLetters.exchange]
		rejects[q.deadLetters.exchange] = (only || !seen) && !q.expires
		for _, r := range q.routes() {
			senders[r] = append(senders[r], q)
		}
	}

	active := topology.Union(t.addDeadLetters(router, senders, byName), t.addExchanges(router, v, rejects, byName))
	for _, name := range active.Names() {
		if q := byName[name]; q != nil {
			q.active = true
		}
	}
}

// addDeadLetters returns the queues that get delayed messages.
func (t *graph) addDeadLetters(router *topology.Router, senders map[route][]*queue, byName map[string]*queue) *topology.Reach {
	var delayed []*topology.Reach
	list := newLister(byName)
	for _, r := range slices.SortedFunc(maps.Keys(senders), compareRoutes) {
		var key *string
		if r.keyed {
			key = &r.key
		}

		reach := router.Possible(r.exchange, key)
		if slices.ContainsFunc(senders[r], func(q *queue) bool { return q.expires }) {
			delayed = append(delayed, reach)
		}
		t.deadLetters = append(t.deadLetters, fanOut{name: r.exchange, from: senders[r], to: list.queuesOf(reach)})
	}
	return topology.Union(delayed...)
}

// addExchanges returns the queues that applications publish to. It skips an exchange that only collects rejected messages: each cluster
// can have its own.
func (t *graph) addExchanges(router *topology.Router, v *topology.Vhost, rejects map[string]bool, byName map[string]*queue) *topology.Reach {
	var published []*topology.Reach
	list := newLister(byName)
	deadLettersAgain := topology.Any(func(name string) bool { return byName[name] != nil && byName[name].deadLetters != nil })
	for _, e := range v.Exchanges {
		reach := router.Possible(e.Name, nil)
		if rejects[e.Name] && !deadLettersAgain(reach) {
			continue
		}

		published = append(published, reach)
		t.exchanges = append(t.exchanges, fanOut{name: e.Name, to: list.queuesOf(reach)})
	}
	return topology.Union(published...)
}

func noteKeys(v *topology.Vhost, router *topology.Router, byName map[string]*queue) {
	for _, b := range v.Bindings {
		q, e := byName[b.Destination], router.Exchange(b.Source)
		switch {
		case q == nil || e == nil || b.ToExchange:
		case e.Type == "direct" || e.Type == "topic": // read as a routing key, a topic pattern matches itself
			q.keys = append(q.keys, b.RoutingKey)
		default:
			q.anyKey = true
		}
	}
}

// routes that the queue's dead letters take.
func (q *queue) routes() []route {
	if q.deadLetters.keyed || q.anyKey {
		return []route{*q.deadLetters}
	}
	routes := []route{{q.deadLetters.exchange, q.Name, true}}
	for _, key := range q.keys {
		routes = append(routes, route{q.deadLetters.exchange, key, true})
	}
	return routes
}

func compareRoutes(a, b route) int {
	if a.exchange == b.exchange && a.key == b.key && a.keyed != b.keyed {
		return map[bool]int{false: -1, true: 1}[a.keyed]
	}
	return cmp.Or(cmp.Compare(a.exchange, b.exchange), cmp.Compare(a.key, b.key))
}
