package topology

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Router answers many questions about where the messages of one vhost go.
type Router struct {
	vhost     Vhost
	exchanges map[string]*broker.Exchange
	bySource  map[string][]*Fan
	// byKey indexes the bindings of direct and topic exchanges, which may have one for each of many thousand queues.
	byKey map[string]*keyNode
}

// Fan is the bindings of one exchange that a router cannot tell apart: they match the same routing keys, with the same certainty.
type Fan struct {
	// Binding is the first of them.
	Binding broker.Binding
	// Queues and Exchanges are their destinations.
	Queues, Exchanges []string
}

func (f *Fan) add(b broker.Binding) *Fan {
	if b.ToExchange {
		f.Exchanges = append(f.Exchanges, b.Destination)
	} else {
		f.Queues = append(f.Queues, b.Destination)
	}
	return f
}

// NewRouter indexes the exchanges and bindings of v.
func NewRouter(v Vhost) *Router {
	r := &Router{vhost: v, exchanges: map[string]*broker.Exchange{}, bySource: map[string][]*Fan{}, byKey: map[string]*keyNode{}}
	for i := range v.Exchanges {
		r.exchanges[v.Exchanges[i].Name] = &v.Exchanges[i]
	}
	type identity struct {
		source, key string
		sure        bool
	}
	fans := map[identity]*Fan{}
	for _, b := range v.Bindings {
		e := r.exchange(b.Source)
		if e == nil {
			continue
		}
		id := identity{source: b.Source, sure: Surely(e.Type, b, nil)}
		if keyed(e) {
			id.key = b.RoutingKey
		}
		if fans[id] == nil {
			fans[id] = &Fan{Binding: b}
			r.bySource[e.Name] = append(r.bySource[e.Name], fans[id])
			if keyed(e) {
				r.byKey[e.Name] = r.byKey[e.Name].with(wordsOf(e, b.RoutingKey), fans[id])
			}
		}
		fans[id].add(b)
	}
	return r
}

// Routes are the queues that a message gets to from an exchange, for sure or perhaps; key nil is any.
func (r *Router) Routes(exchange string, key *string) (sure, maybe []string) {
	if exchange == "" {
		if key != nil {
			sure = append(sure, *key)
		}
		return sure, nil
	}
	queues := map[string]bool{}
	for fan, certain := range r.Matching(exchange, key) {
		for _, name := range fan.Queues {
			queues[name] = queues[name] || certain
		}
	}
	for name, is := range queues {
		if is {
			sure = append(sure, name)
		} else {
			maybe = append(maybe, name)
		}
	}
	slices.Sort(sure)
	slices.Sort(maybe)
	return sure, maybe
}

// Matching returns the bindings that a message takes from a named exchange on, and whether it takes each for sure; key nil is any.
func (r *Router) Matching(exchange string, key *string) map[*Fan]bool {
	w := walk{router: r, key: key, exchanges: map[string]bool{}, fans: map[*Fan]bool{}}
	w.from(exchange, true)
	return w.fans
}

// Fans are all bindings of an exchange.
func (r *Router) Fans(exchange string) []*Fan { return r.bySource[exchange] }

// Alternate is the exchange that gets what no binding of e takes.
func (r *Router) Alternate(e *broker.Exchange) (name string, given bool) {
	return AlternateOf(*e, r.vhost)
}

// Exchange of this name; nil for none.
func (r *Router) Exchange(name string) *broker.Exchange { return r.exchanges[name] }

// exchange is a named exchange; nil for none.
func (r *Router) exchange(name string) *broker.Exchange {
	if name == "" {
		return nil
	}
	return r.exchanges[name]
}

// leaving are bindings among which are all of an exchange that may take a message with this key.
func (r *Router) leaving(e *broker.Exchange, key *string) []*Fan {
	if key != nil && keyed(e) {
		return r.byKey[e.Name].matching(wordsOf(e, *key))
	}
	return r.bySource[e.Name]
}

// walk follows bindings; the values say whether what it came to is reached for sure.
type walk struct {
	router    *Router
	key       *string
	exchanges map[string]bool
	fans      map[*Fan]bool
}

func (w walk) from(exchange string, certain bool) {
	if was, seen := w.exchanges[exchange]; seen && (was || !certain) {
		return
	}
	w.exchanges[exchange] = certain
	e := w.router.exchange(exchange)
	if e == nil {
		return
	}
	taken, maybe := false, false
	for _, fan := range w.router.leaving(e, w.key) {
		if Never(e.Type, fan.Binding, w.key) {
			continue
		}
		is := Surely(e.Type, fan.Binding, w.key)
		taken, maybe = taken || is, true
		is = is && certain
		w.fans[fan] = w.fans[fan] || is
		for _, next := range fan.Exchanges {
			w.from(next, is)
		}
	}
	if rest, given := w.router.Alternate(e); given && !taken {
		w.from(rest, certain && !maybe)
	}
}

func keyed(e *broker.Exchange) bool { return e.Type == "direct" || e.Type == "topic" }

func wordsOf(e *broker.Exchange, key string) []string {
	if e.Type == "topic" {
		return strings.Split(key, ".")
	}
	return []string{key}
}

// keyNode is a trie of binding keys, by their words.
type keyNode struct {
	next map[string]*keyNode
	fan  *Fan
}

// with adds a binding key to the trie, which may be nil.
func (n *keyNode) with(words []string, fan *Fan) *keyNode {
	if n == nil {
		n = &keyNode{}
	}
	if len(words) == 0 {
		n.fan = fan
		return n
	}
	if n.next == nil {
		n.next = map[string]*keyNode{}
	}
	n.next[words[0]] = n.next[words[0]].with(words[1:], fan)
	return n
}

// matching are the bindings whose keys, read as topic patterns, match these words.
func (n *keyNode) matching(words []string) (out []*Fan) {
	type state struct {
		node *keyNode
		word int
	}
	seen := map[state]bool{}
	var visit func(at *keyNode, word int)
	visit = func(at *keyNode, word int) {
		if at == nil || seen[state{at, word}] {
			return
		}
		seen[state{at, word}] = true
		for rest := word; rest <= len(words) && at.next["#"] != nil; rest++ {
			visit(at.next["#"], rest)
		}
		if word < len(words) {
			visit(at.next[words[word]], word+1)
			visit(at.next["*"], word+1)
		} else if at.fan != nil {
			out = append(out, at.fan)
		}
	}
	visit(n, 0)
	return out
}
