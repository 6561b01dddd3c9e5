package subscribers

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// mostPatterns is how many patterns of keys one exchange can have.
const mostPatterns = 16

// replyRoutes are the exchanges of a vhost that carry replies.
type replyRoutes struct {
	// patterns are those of the callers' keys, by exchange.
	patterns map[string][]string
	// lasting routes by the bindings that every cluster has. It is nil without patterns.
	lasting *topology.Router
}

// forwards reports whether the messages of a subscription are replies that cross without federation.
func (r replyRoutes) forwards(sub subscription) bool {
	pattern := split.ReplyPattern(sub.exchange, sub.Binding)
	forwarded := r.patterns[sub.Source]
	passesSieve := slices.Contains(forwarded, pattern) || slices.Contains(forwarded, split.EveryKey)
	if pattern == "" || !passesSieve {
		return false
	}

	// Only an unroutable message reaches the sieve.
	return !r.lasting.Binds(sub.Source, sub.RoutingKey)
}

// findReplies decides which exchanges carry replies, and with which keys.
func (r *Result) findReplies(v *snapshot.VHost, out *effects.List) replyRoutes {
	lasting := topology.Vhost{Bindings: r.wanted.Bindings(v)}
	exchanges := map[string]*broker.Exchange{}
	for _, s := range v.Observed() {
		maps.Insert(exchanges, s.ExchangesByName())
		lasting.Exchanges = append(lasting.Exchanges, s.Exchanges...)
	}

	candidates := r.choosePatterns(v, exchanges, lasting.Bindings, out)
	fed := fedExchanges(v, lasting.Bindings)
	routes := replyRoutes{patterns: map[string][]string{}}
	for name, patterns := range candidates {
		if len(patterns) == 0 {
			continue
		}
		if why := unforwardable(v, exchanges[name], fed[name]); why != "" {
			out.Warn("the first replies to a new caller through exchange %s can be lost: %s", v.Describe(name), why)
			continue
		}

		slices.Sort(patterns)
		patterns = slices.Compact(patterns)
		routes.patterns[name] = patterns[:min(len(patterns), mostPatterns)]
	}

	if len(routes.patterns) > 0 {
		routes.lasting = topology.NewRouter(lasting)
	}
	return routes
}

// choosePatterns returns which keys each exchange should forward.
func (r *Result) choosePatterns(v *snapshot.VHost, exchanges map[string]*broker.Exchange, lasting []broker.Binding,
	out *effects.List,
) map[string][]string {
	servesQueues := map[string]bool{}
	for _, b := range lasting {
		servesQueues[b.Source] = true
	}

	patterns := patternsOfCallers(v)
	specified := r.snap.Split.Spec.ReplyExchanges
	for name, e := range exchanges {
		switch {
		case slices.Contains(specified, name):
			patterns[name] = []string{split.EveryKey}
		case len(specified) > 0:
			delete(patterns, name)
		case e.Type == "direct" && !servesQueues[name]:
			// It carries nothing but replies, so it may forward every key.
		default:
			patterns[name] = slices.DeleteFunc(patterns[name], func(pattern string) bool { return pattern == split.EveryKey })
			if e.Type == "direct" && slices.Contains(patterns[name], "*") {
				out.Warn("exchange %s carries replies, so it no longer returns a mandatory message whose key has no dot; to prevent that, "+
					"set spec.replyExchanges without it", v.Describe(name))
			}
		}
	}

	// Celery declares the exchange for its replies only with the first call.
	for name, e := range exchanges {
		if e.Type == "fanout" && strings.HasSuffix(name, ".pidbox") {
			patterns["reply."+name] = []string{split.EveryKey}
		}
	}
	return patterns
}

// patternsOfCallers returns the patterns of the callers that a vhost has or had, by exchange.
func patternsOfCallers(v *snapshot.VHost) map[string][]string {
	patterns := map[string][]string{}
	for _, s := range v.Observed() {
		for _, sub := range subscriptions(s) {
			if pattern := split.ReplyPattern(sub.exchange, sub.Binding); pattern != "" {
				patterns[sub.Source] = append(patterns[sub.Source], pattern)
			}
		}

		// The bindings of the sieves remember the patterns while no caller is connected.
		sieves := map[string][]string{}
		for _, b := range s.Bindings {
			if v.Names.IsFixture(b.Source, snapshot.ReplySuffix) {
				sieves[b.Source] = append(sieves[b.Source], b.RoutingKey)
			}
		}
		if len(sieves) > 0 {
			for name := range s.ExchangesByName() {
				patterns[name] = append(patterns[name], sieves[sieveName(v, name)]...)
			}
		}
	}
	return patterns
}

// fedExchanges returns the exchanges that get messages from another exchange.
func fedExchanges(v *snapshot.VHost, lasting []broker.Binding) map[string]bool {
	fed := map[string]bool{}
	for _, b := range lasting {
		if b.ToExchange {
			fed[b.Destination] = true
		}
	}
	for _, s := range v.Observed() {
		for name, e := range s.ExchangesByName() {
			if alternate := alternateOf(s, e); alternate != "" && !split.Internal(name) {
				fed[alternate] = true
			}
		}
	}
	return fed
}

// alternateOf returns the alternate exchange that an application or a user's policy gives an exchange; "" for none.
func alternateOf(s *snapshot.Site, e *broker.Exchange) string {
	name, declared := e.Arguments[alternateExchange].(string)
	if ofUser := s.ExchangePolicy(e.Name); !declared && ofUser != nil {
		name, _ = ofUser.Definition[alternateExchange].(string)
	}
	return name
}

// unforwardable returns why an exchange cannot have a sieve; "" if it can, or does not exist yet.
func unforwardable(v *snapshot.VHost, e *broker.Exchange, fed bool) string {
	if e == nil {
		return ""
	}
	if fed || e.Internal { // the stamp would name the first exchange
		return "it gets messages from another exchange"
	}

	for _, s := range v.Observed() {
		if alternateOf(s, e) != "" {
			return "it has an alternate exchange"
		}
		if why := split.Unfederable(e, broker.Binding{}, s.ExchangePolicy(e.Name)); why != "" {
			return why
		}
	}
	return ""
}
