package topology

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Router answers many questions about where the messages of one vhost go. It is for one goroutine.
type Router struct {
	exchanges map[string]*broker.Exchange
	bySource  map[string][]*Fan
	// byKey indexes the bindings of direct and topic exchanges, which may have one for each of many thousand queues.
	byKey    map[string]*keyNode
	policies map[string]*broker.Policy

	// anyKey has the searches for any routing key, by whether they are certain.
	anyKey map[bool]*search
	// answers are kept so that equal routes have the same Reach.
	answers map[question]*Reach
}

type question struct {
	exchange, key string
	certain       bool
}

// Fan is the bindings of one exchange that a router cannot tell apart: they match the same routing keys, with the same certainty.
type Fan struct {
	// Binding is the first of them.
	Binding broker.Binding
	// Queues and Exchanges are their destinations.
	Queues, Exchanges []string

	queues *Reach
}

// reach returns the queues, as the one part that all routes through the fan share.
func (f *Fan) reach() *Reach {
	if f.queues == nil && len(f.Queues) > 0 {
		f.queues = &Reach{Queues: f.Queues}
	}
	return f.queues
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
	r := &Router{exchanges: map[string]*broker.Exchange{}, bySource: map[string][]*Fan{}, byKey: map[string]*keyNode{},
		policies: map[string]*broker.Policy{}, answers: map[question]*Reach{}}
	r.anyKey = map[bool]*search{false: r.newSearch(nil, false), true: r.newSearch(nil, true)}
	for i := range v.Policies {
		r.policies[v.Policies[i].Name] = &v.Policies[i]
	}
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
	sure = r.Certain(exchange, key).Names()
	for _, name := range r.Possible(exchange, key).Names() {
		if _, isSure := slices.BinarySearch(sure, name); !isSure {
			maybe = append(maybe, name)
		}
	}
	return sure, maybe
}

// Certain returns the queues that every message with a routing key gets to from an exchange; key nil is any.
func (r *Router) Certain(exchange string, key *string) *Reach { return r.reach(exchange, key, true) }

// Possible returns those, and the queues that some of these messages may get to.
func (r *Router) Possible(exchange string, key *string) *Reach { return r.reach(exchange, key, false) }

func (r *Router) reach(exchange string, key *string, certain bool) *Reach {
	start := stop{exchange: exchange}
	if key == nil {
		return r.anyKey[certain].from(start).reach
	}

	asked := question{exchange, *key, certain}
	answer, known := r.answers[asked]
	switch {
	case known:
	case exchange == "":
		answer = &Reach{Queues: []string{*key}}
	default:
		answer = r.newSearch(key, certain).from(start).reach
	}
	r.answers[asked] = answer
	return answer
}

// Binds reports whether a binding of an exchange may take a message with a routing key.
func (r *Router) Binds(exchange, key string) bool {
	e := r.exchange(exchange)
	return e != nil && slices.ContainsFunc(r.leaving(e, &key), func(fan *Fan) bool { return !Never(e.Type, fan.Binding, &key) })
}

// Fans are all bindings of an exchange.
func (r *Router) Fans(exchange string) []*Fan { return r.bySource[exchange] }

// Alternate is the exchange that gets what no binding of e takes.
func (r *Router) Alternate(e *broker.Exchange) (name string, given bool) {
	return alternateOf(e, func(name string) *broker.Policy { return r.policies[name] })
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
