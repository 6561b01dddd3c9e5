package split

import (
	"cmp"
	"math/bits"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// FederationPlugins are needed on a cluster whose subscribers get the messages of other clusters.
var FederationPlugins = []string{"rabbitmq_federation", "rabbitmq_federation_management"}

// HasAll reports whether a cluster with these plugins has all that are wanted.
func HasAll(plugins, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(plugins, name) })
}

// Internal reports whether Warren or federation created an exchange or a queue for its own use.
func Internal(name string) bool {
	return ownership.OfName(name).IsMove() || strings.HasPrefix(name, "federation: ")
}

// Unfederable returns why federation cannot bring a subscriber the messages of its binding; "" if it can. own is the user's policy for
// the exchange, or nil.
func Unfederable(e *broker.Exchange, b broker.Binding, own *broker.Policy) string {
	switch match, _ := b.Arguments["x-match"].(string); {
	case !slices.Contains(StandardTypes, e.Type):
		return "its type comes with a plugin"
	case strings.HasSuffix(match, "-with-x"):
		return "a binding matches x- headers"
	case federated(definitionOf(own)) != "":
		return "policy " + own.Name + " federates it already"
	}
	return ""
}

// generatedWord matches a word of a routing key that holds a UUID, a long hexadecimal number, or the end of a generated queue name.
var generatedWord = regexp.MustCompile(`(?i)[0-9a-f]{8}-[0-9a-f]{4}-|[0-9a-f]{16}|^gen-.{22}$`)

// Generated reports whether a name has a part that was made for one process.
func Generated(name string) bool { return generatedWord.MatchString(name) }

// EveryKey is the topic pattern that matches all routing keys.
const EveryKey = "#"

// ReplyPattern returns the topic pattern of the keys of all callers, if the binding of a temporary queue has a key that was made for one
// caller; "" otherwise. A key that is just the name of the queue shows no pattern.
func ReplyPattern(e *broker.Exchange, b broker.Binding) string {
	if (e.Type != "direct" && e.Type != "topic") || strings.ContainsAny(b.RoutingKey, "*#") {
		return ""
	}
	words := strings.Split(b.RoutingKey, ".")
	for i, word := range words {
		if generatedWord.MatchString(word) {
			words[i] = "*"
		}
	}
	switch {
	case slices.Contains(words, "*"):
		return strings.Join(words, ".")
	case e.Type == "direct" && b.RoutingKey == b.Destination:
		return EveryKey
	}
	return ""
}

// serveRelayed reports what the clients of each exchange get beyond relays.
func (v *vhost) serveRelayed() {
	bindings := map[string][]broker.Binding{}
	for _, b := range v.has.Bindings {
		if at, there := v.at[b.Destination]; there && !b.ToExchange && v.queues[at].Fate == Stays && v.queues[at].bit() == 0 &&
			!Internal(b.Destination) {
			bindings[b.Source] = append(bindings[b.Source], b)
		}
	}
	for i := range v.has.Exchanges {
		e := &v.has.Exchanges[i]
		own := topology.Find(v.has.Policies, *cmp.Or(e.Policy, new(string)))
		if federated(definitionOf(own)) != "" {
			v.find(FederatedExchange, v.named(e.Name)+" (policy "+own.Name+")")
		}
		if e.Type == "x-consistent-hash" || e.Type == "x-modulus-hash" {
			v.find(HashOrder, v.named(e.Name))
		}
		v.subscribed(e, v.withoutCallers(e, bindings[e.Name]), own)
	}
}

// withoutCallers returns the bindings of temporary queues that are not those of callers, and notes an exchange that carries replies.
func (v *vhost) withoutCallers(e *broker.Exchange, all []broker.Binding) []broker.Binding {
	rest := slices.DeleteFunc(slices.Clone(all), func(b broker.Binding) bool {
		pattern := ReplyPattern(e, b)
		if pattern == "" || (pattern == EveryKey && v.feeds[e.Name] != 0) {
			return false
		}
		_, alternate := v.router.Alternate(e)
		also := v.reachOf(e.Name, &b.RoutingKey) // only a message that matches no relay is forwarded
		return !alternate && len(also.sure)+len(also.maybe) == 0
	})
	if len(rest) < len(all) {
		v.find(RepliesForwarded, v.named(e.Name))
		v.linked++
	}
	return rest
}

// subscribed decides on an exchange with these bindings of exclusive or auto-delete queues. Such queues have no relays.
func (v *vhost) subscribed(e *broker.Exchange, bindings []broker.Binding, own *broker.Policy) {
	if len(bindings) == 0 {
		return
	}
	places, unfederable := v.feeds[e.Name], ""
	for _, b := range bindings {
		unfederable = cmp.Or(unfederable, Unfederable(e, b, own))
		if q := v.queues[v.at[b.Destination]]; q.target >= 0 && !strings.HasPrefix(q.Name, "amq.") {
			places |= 1 << q.target
		}
	}
	if lacking := v.withoutFederation(); unfederable == "" && lacking != "" {
		unfederable = lacking + " lacks " + strings.Join(FederationPlugins, " or ")
	}
	switch name := v.named(e.Name); {
	case unfederable == "":
		v.plan.Relays.Federation = true
		v.find(Federated, name)
		v.linked++
	case bits.OnesCount64(places) > 1:
		v.find(SubscribersSplit, name+" ("+unfederable+")")
	default:
		v.find(SubscribersStayLocal, name+" ("+unfederable+")")
	}
}

// withoutFederation names a cluster that is known to lack the federation plugins; "" for none.
func (p *planner) withoutFederation() string {
	if s := p.in.Source; s.Plugins != nil && !HasAll(s.Plugins, FederationPlugins) {
		return s.Name
	}
	for _, sent := range p.plan.Targets {
		if p.in.Targets[sent.Key].lacks(FederationPlugins) {
			return sent.Name
		}
	}
	return ""
}

// lacks reports whether a target of a split with relays is known to lack a plugin. One that Warren is yet to create will get it.
func (t Target) lacks(plugins []string) bool {
	return t.Plugins != nil && !HasAll(t.Plugins, plugins) && !t.yetToBeCreated()
}

func (t Target) yetToBeCreated() bool { return t.Templated && t.Identity == "" }
