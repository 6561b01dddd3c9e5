package relay

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/topology"
)

// A reply can be faster than the copy of its caller's binding. So an exchange that carries replies has an alternate exchange, its sieve,
// which passes the keys of callers on to all other clusters. A message that any queue has matched is not unroutable, so none arrives twice.
//
//	exchange -> sieve -> gate -> stamp -> outlet -> a queue for each cluster -> link -> landing -> door -> exchange
//
// The stamp is a queue that dead-letters every message at once, which writes its own name and that of the exchange into headers. By those
// the landing finds the exchange again, and the gate stops a reply that has crossed once. A door names its exchange as its alternate
// exchange, so it can exist before that does.

const (
	replySuffix = "-reply"
	// mostPatterns is how many patterns of keys one exchange can have.
	mostPatterns = 16
	// A link that is down has up to mostReplies, each for replyTTL milliseconds: callers do not wait for longer.
	replyTTL, mostReplies = int64(60_000), int64(10_000)
	alternateExchange     = "alternate-exchange"
)

func (v *vhost) sieveName(exchange string) string {
	return v.fixtureName(replySuffix, "sieve", exchange)
}

// holdsReplies reports whether replies wait in a queue for the link to another cluster.
func (v *vhost) holdsReplies(queue string) bool {
	return v.isFixture(queue, replySuffix) && queue != v.fixtureName(replySuffix, "stamp")
}

// findReplies decides which exchanges carry replies, and with which keys. The sieves remember them while no caller is connected.
func (v *vhost) findReplies() {
	v.replies = map[string][]string{}
	if v.leaving {
		return
	}
	all, found := map[string]*broker.Exchange{}, map[string][]string{}
	for _, s := range v.observed() {
		maps.Copy(all, s.exchanges)
		v.noteCallers(s, found)
	}
	lasting, fed := v.routed()
	for name, e := range all {
		found[name] = v.patternsOf(e, found[name], lasting[name])
	}
	for name, e := range all {
		if e.Type == "fanout" && strings.HasSuffix(name, ".pidbox") { // Celery declares the exchange for its replies only with the first call
			found["reply."+name] = []string{split.EveryKey}
		}
	}
	for name, patterns := range found {
		if why := v.unforwardable(all[name], fed[name]); len(patterns) > 0 && why != "" {
			v.warn("the first replies to a new caller through exchange %s can be lost: %s", v.named(name), why)
		} else if slices.Sort(patterns); len(patterns) > 0 {
			patterns = slices.Compact(patterns)
			v.replies[name] = patterns[:min(len(patterns), mostPatterns)]
		}
	}
}

// patternsOf returns which keys an exchange forwards, of those that its callers have shown. lasting: it also serves durable queues.
func (v *vhost) patternsOf(e *broker.Exchange, shown []string, lasting bool) []string {
	switch listed := v.in.Split.Spec.ReplyExchanges; {
	case slices.Contains(listed, e.Name):
		return []string{split.EveryKey}
	case len(listed) > 0:
		return nil
	case e.Type == "direct" && !lasting:
		return shown
	case e.Type == "direct" && slices.Contains(shown, "*"):
		v.warn("exchange %s carries replies, so it no longer returns a mandatory message whose key has no dot; to prevent that, set "+
			"spec.replyExchanges without it", v.named(e.Name))
	}
	return slices.DeleteFunc(shown, func(pattern string) bool { return pattern == split.EveryKey })
}

// noteCallers adds the patterns of the callers that a site has or had, by exchange.
func (v *vhost) noteCallers(s *site, found map[string][]string) {
	for _, sub := range s.subscriptions() {
		if pattern := split.ReplyPattern(sub.exchange, sub.Binding); pattern != "" {
			found[sub.Source] = append(found[sub.Source], pattern)
		}
	}
	sieves := map[string][]string{}
	for _, b := range s.Bindings {
		if v.isFixture(b.Source, replySuffix) {
			sieves[b.Source] = append(sieves[b.Source], b.RoutingKey)
		}
	}
	for i := 0; len(sieves) > 0 && i < len(s.Exchanges); i++ {
		name := s.Exchanges[i].Name
		found[name] = append(found[name], sieves[v.sieveName(name)]...)
	}
}

// routed returns the exchanges with a binding to an exchange or to a queue with relays, and those that get messages from another exchange.
func (v *vhost) routed() (lasting, fed map[string]bool) {
	lasting, fed = map[string]bool{}, map[string]bool{}
	for _, b := range v.bindings {
		lasting[b.Source], fed[b.Destination] = true, fed[b.Destination] || b.ToExchange
	}
	for _, s := range v.observed() {
		for name, e := range s.exchanges {
			if alternate := s.alternate(e); alternate != "" && !split.Internal(name) {
				fed[alternate] = true
			}
		}
	}
	return lasting, fed
}

// alternate returns the alternate exchange that an application or a user's policy gives an exchange; "" for none.
func (s *site) alternate(e *broker.Exchange) string {
	name, given := e.Arguments[alternateExchange].(string)
	if own, _ := s.rankings[0].OnExchange(e.Name); !given && own != nil {
		name, _ = own.Definition[alternateExchange].(string)
	}
	return name
}

// unforwardable returns why an exchange cannot have a sieve; "" if it can, or does not exist yet.
func (v *vhost) unforwardable(e *broker.Exchange, fed bool) string {
	switch {
	case e == nil:
		return ""
	case fed || e.Internal: // the stamp would name the first exchange
		return "it gets messages from another exchange"
	}
	for _, s := range v.observed() {
		if s.alternate(e) != "" {
			return "it has an alternate exchange"
		}
		own, _ := s.rankings[0].OnExchange(e.Name)
		if why := split.Unfederable(e, broker.Binding{}, own); why != "" {
			return why
		}
	}
	return ""
}

// forwards reports whether the messages of a subscription are replies that cross without federation.
func (v *vhost) forwards(sub subscription) bool {
	pattern, forwarded := split.ReplyPattern(sub.exchange, sub.Binding), v.replies[sub.Source]
	return pattern != "" && (slices.Contains(forwarded, pattern) || slices.Contains(forwarded, split.EveryKey)) &&
		len(v.lastingRouter().Matching(sub.Source, &sub.RoutingKey)) == 0 // otherwise they are never unroutable
}

// lastingRouter routes by the bindings that every cluster has.
func (v *vhost) lastingRouter() *topology.Router {
	if v.lasting == nil {
		all := topology.Vhost{Exchanges: v.merged().Exchanges}
		for _, b := range v.bindings {
			all.Bindings = append(all.Bindings, b.Binding)
		}
		v.lasting = topology.NewRouter(all)
	}
	return v.lasting
}

// replyPolicies returns the policies that give exchanges their sieves, and the one that keeps users' policies off the queues for replies.
// The policy with a queue's share of the budget outranks the latter.
func (v *vhost) replyPolicies() (out []broker.Policy) {
	for _, name := range slices.Sorted(maps.Keys(v.replies)) {
		sieve := map[string]any{alternateExchange: v.sieveName(name)}
		one := groups{name: {names: []string{name}, applyTo: broker.ApplyToExchanges, definition: sieve}}
		out = append(out, one.policies(broker.Policy{VHost: v.name, Priority: highest}, v.policyName)...)
	}
	if out == nil {
		return nil
	}
	return append([]broker.Policy{{VHost: v.name, Name: v.fixtureName(replySuffix, "queues"), Pattern: "^" + v.owner + ".*" + replySuffix + "$",
		ApplyTo: broker.ApplyToQueues, Priority: highest - 1, Definition: link.Unlimited(broker.Classic, broker.Capabilities{})}}, out...)
}

// forwardReplies maintains the path of replies on a site, and its links to the other clusters.
func (v *vhost) forwardReplies(s *site) {
	f := newFixtures(replySuffix, "a reply reaches its caller on any cluster")
	if len(v.replies) > 0 && !s.retired {
		outlet, landing := v.replyPath(f)
		for _, to := range slices.DeleteFunc(v.members(), func(to *site) bool { return to == s }) {
			queue := v.fixtureName(replySuffix, "queue", to.Key)
			f.queues[queue] = broker.Queue{VHost: v.name, Name: queue, Type: broker.Classic, Durable: true,
				Arguments: map[string]any{"x-message-ttl": replyTTL, "x-max-length": mostReplies}}
			f.bind(broker.Binding{VHost: v.name, Source: outlet, Destination: queue})
			l := Link{Name: v.linkName(queue, s.Key, to.Key), VHost: v.name, From: s.Key, To: to.Key, Out: queue, Exchange: landing}
			v.wanted[l.Name] = true
			if runner, _ := l.Ends(); v.at(runner).readable() {
				shovel, declared := v.at(runner).Shovels[l.Name]
				v.mend(l, "link for replies", unmeasured(shovel), declared, s.readable() && to.readable())
			}
		}
	}
	if s.readable() {
		v.actAll(s, v.install(s, f))
	}
}

// replyPath adds the parts of the path that are the same on every cluster, and returns its ends towards the links.
func (v *vhost) replyPath(f *fixtures) (outlet, landing string) {
	exchange := func(kind, alternate string, parts ...string) string {
		e := broker.Exchange{VHost: v.name, Name: v.fixtureName(replySuffix, parts...), Type: kind, Durable: true, Internal: parts[0] != "landing"}
		if alternate != "" {
			e.Arguments = map[string]any{alternateExchange: alternate}
		}
		f.exchanges[e.Name] = e
		return e.Name
	}
	outlet, landing = exchange("fanout", "", "outlet"), exchange("headers", "", "landing")
	stamp := exchange("fanout", "", "stamp")
	f.queues[stamp] = broker.Queue{VHost: v.name, Name: stamp, Type: broker.Classic, Durable: true,
		Arguments: map[string]any{"x-message-ttl": int64(0), "x-dead-letter-exchange": outlet}}
	f.bind(broker.Binding{VHost: v.name, Source: stamp, Destination: stamp})
	gate := exchange("headers", stamp, "gate")
	f.bind(broker.Binding{VHost: v.name, Source: gate, Destination: exchange("fanout", "", "sink"), ToExchange: true,
		Arguments: map[string]any{"x-match": "all-with-x", "x-first-death-queue": stamp}})
	for name, patterns := range v.replies {
		for _, pattern := range patterns {
			f.bind(broker.Binding{VHost: v.name, Source: exchange("topic", "", "sieve", name), Destination: gate, ToExchange: true,
				RoutingKey: pattern})
		}
		f.bind(broker.Binding{VHost: v.name, Source: landing, Destination: exchange("fanout", name, "door", name), ToExchange: true,
			Arguments: map[string]any{"x-match": "all-with-x", "x-first-death-queue": stamp, "x-first-death-exchange": name}})
	}
	return outlet, landing
}
