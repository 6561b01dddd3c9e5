package planner

import (
	"cmp"
	"math/bits"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// serveRelayed reports what the clients of each exchange get beyond relays.
func (v *vhost) serveRelayed() {
	bindings := map[string][]broker.Binding{}
	for _, b := range v.has.Bindings {
		if at, there := v.at[b.Destination]; there && !b.ToExchange && v.queues[at].Fate == split.Stays && bitOf(v.queues[at]) == 0 &&
			!split.Internal(b.Destination) {
			bindings[b.Source] = append(bindings[b.Source], b)
		}
	}
	for i := range v.has.Exchanges {
		e := &v.has.Exchanges[i]
		own := v.policiesToday.Named(e.Policy)
		if split.FederationKey(split.DefinitionOf(own)) != "" {
			v.find(split.FederatedExchange, v.named(e.Name)+" (policy "+own.Name+")")
		}
		if e.Type == "x-consistent-hash" || e.Type == "x-modulus-hash" {
			v.find(split.HashOrder, v.named(e.Name))
		}
		v.subscribed(e, v.withoutCallers(e, bindings[e.Name]), own)
	}
}

// withoutCallers returns the bindings of temporary queues that are not those of callers, and notes an exchange that carries replies.
func (v *vhost) withoutCallers(e *broker.Exchange, all []broker.Binding) []broker.Binding {
	rest := slices.DeleteFunc(slices.Clone(all), func(b broker.Binding) bool {
		pattern := split.ReplyPattern(e, b)
		if pattern == "" || (pattern == split.EveryKey && v.feeds[e.Name] != 0) {
			return false
		}
		_, alternate := v.router.Alternate(e)
		also := v.reachOf(e.Name, &b.RoutingKey) // only a message that matches no relay is forwarded
		return !alternate && len(also.maybe) == 0
	})
	if len(rest) < len(all) {
		v.find(split.RepliesForwarded, v.named(e.Name))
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
		unfederable = cmp.Or(unfederable, split.Unfederable(e, b, own))
		if q := v.queues[v.at[b.Destination]]; q.TargetIndex >= 0 && !strings.HasPrefix(q.Name, "amq.") {
			places |= 1 << q.TargetIndex
		}
	}
	if lacking := v.withoutFederation(); unfederable == "" && lacking != "" {
		unfederable = lacking + " lacks " + strings.Join(split.FederationPlugins, " or ")
	}
	switch name := v.named(e.Name); {
	case unfederable == "":
		v.plan.Relays.Federation = true
		v.find(split.Federated, name)
		v.linked++
	case bits.OnesCount64(places) > 1:
		v.find(split.SubscribersSplit, name+" ("+unfederable+")")
	default:
		v.find(split.SubscribersStayLocal, name+" ("+unfederable+")")
	}
}

// withoutFederation names a cluster that is known to lack the federation plugins; "" for none.
func (p *planner) withoutFederation() string {
	if s := p.in.Source; s.Plugins != nil && !split.HasAll(s.Plugins, split.FederationPlugins) {
		return s.Name
	}
	for _, sent := range p.plan.Targets {
		if lacksPlugins(p.in.Targets[sent.Key], split.FederationPlugins) {
			return sent.Name
		}
	}
	return ""
}

// lacksPlugins reports whether a target of a split with relays is known to lack a plugin. One that Warren is yet to create will get it.
func lacksPlugins(t split.Target, plugins []string) bool {
	return t.Plugins != nil && !split.HasAll(t.Plugins, plugins) && !yetToBeCreated(t)
}

func yetToBeCreated(t split.Target) bool { return t.Templated && t.Identity == "" }
