package split

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"path"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/policy"
)

// Straddler is a connection that consumes from several classes.
type Straddler struct {
	Connection, User string
	Classes          []string
}

func (s Straddler) String() string {
	return fmt.Sprintf("connection %s of user %s consumes from classes %s", s.Connection, s.User, strings.Join(s.Classes, " and "))
}

// SharedConnections returns the connections that consume from a class with a Service and from another class. Such a connection would
// follow one of them and leave the other.
func (r RelayRules) SharedConnections(consumers map[Object][]broker.Consumer, classes map[Object]string) (out []Straddler) {
	all := map[string]Straddler{}
	for queue, list := range consumers {
		for _, c := range list {
			if class, known := classes[queue], all[c.Connection].Classes; class != "" && !c.Relay && c.Connection != "" &&
				!slices.Contains(known, class) {
				all[c.Connection] = Straddler{c.Connection, c.User, append(known, class)}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s := all[name]
		slices.Sort(s.Classes)
		if len(s.Classes) > 1 && slices.ContainsFunc(r.Classes, func(c RelayClass) bool { return c.Service && slices.Contains(s.Classes, c.Name) }) {
			out = append(out, s)
		}
	}
	return out
}

// FederationPlugins are needed on every cluster to federate an exchange.
var FederationPlugins = []string{"rabbitmq_federation", "rabbitmq_federation_management"}

// HasAll reports whether a cluster with these plugins has all that are wanted.
func HasAll(plugins, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(plugins, name) })
}

// Internal reports whether Warren or federation created an exchange or a queue for its own use.
func Internal(name string) bool {
	return definitions.OfWarren(name) || strings.HasPrefix(name, "federation: ")
}

// Unfederable returns why exchanges cannot be federated without losing or duplicating messages, by name.
func Unfederable(v policy.Vhost) map[string]string {
	out, router, durable := map[string]string{}, policy.NewRouter(v), map[string]bool{}
	for i := range v.Queues {
		durable[v.Queues[i].Name] = definitions.Nature(&v.Queues[i]) == ""
		if exchange, _, given := deadLetters(&v.Queues[i]); given {
			out[exchange] = "it is a dead-letter exchange"
		}
	}
	for i := range v.Exchanges {
		e := &v.Exchanges[i]
		if rest, given := router.Alternate(e); given {
			out[e.Name], out[rest] = "it has an alternate exchange", "it is an alternate exchange"
		}
		if e.Internal || !slices.Contains(StandardTypes, e.Type) {
			out[e.Name] = "it is internal, or its type comes with a plugin"
		}
	}
	for _, b := range v.Bindings {
		switch match, _ := b.Arguments["x-match"].(string); {
		case Internal(b.Destination):
		case b.ToExchange:
			out[b.Source], out[b.Destination] = "it is bound to an exchange", "an exchange is bound to it"
		case durable[b.Destination]:
			out[b.Source] = "queues with relays are bound to it"
		case strings.HasSuffix(match, "-with-x"):
			out[b.Source] = "a binding matches x- headers"
		}
	}
	return out
}

// serveRelayed reports what relays cannot do for the clients of each exchange.
func (v *vhost) serveRelayed() {
	unfederable := Unfederable(v.has)
	for _, e := range v.has.Exchanges {
		name := v.named(e.Name)
		if in := policy.Find(v.has.Policies, *cmp.Or(e.Policy, new(string))); in != nil && federated(in.Definition) != "" {
			v.find(FederatedExchange, name+" (policy "+in.Name+")")
			unfederable[e.Name] = "it is federated already"
		}
		if e.Type == "x-consistent-hash" || e.Type == "x-modulus-hash" {
			v.find(HashOrder, name)
		}
		subscribers := slices.DeleteFunc(v.subscribersOf(e.Name), func(q *Queue) bool { return Internal(q.Name) })
		if len(subscribers) > 0 {
			v.subscribed(e.Name, subscribers, unfederable[e.Name])
		}
	}
}

// subscribed decides on an exchange with exclusive or auto-delete queues. They have no relays.
func (v *vhost) subscribed(exchange string, subscribers []*Queue, unfederable string) {
	if lacking := v.withoutFederation(); unfederable == "" && lacking != "" {
		unfederable = lacking + " lacks " + strings.Join(FederationPlugins, " or ")
	}
	if twice := v.namesakes(); unfederable == "" && twice != "" {
		v.find(SubscribersSplit, v.named(exchange)+" (federation cannot tell apart two clusters with the name "+twice+")")
		return
	}
	places := v.feeds[exchange]
	for _, q := range subscribers {
		if q.target >= 0 && !strings.HasPrefix(q.Name, "amq.") {
			places |= 1 << q.target
		}
	}
	switch name := v.named(exchange); {
	case unfederable == "":
		v.plan.Relays.Federation = true
		v.find(Federated, name)
	case bits.OnesCount64(places) > 1:
		v.find(SubscribersSplit, name+" ("+unfederable+")")
	default:
		v.find(SubscribersStayLocal, name+" ("+unfederable+")")
	}
}

// namesakes returns the name that two WorkloadClusters of the split have in different namespaces; "" for none.
func (p *planner) namesakes() string {
	seen := map[string]bool{path.Base(p.in.Source.Name): !strings.HasPrefix(p.in.Source.Name, policy.SecretKey(""))}
	for _, sent := range p.plan.Targets {
		name := path.Base(sent.Key)
		if seen[name] {
			return name
		}
		seen[name] = true
	}
	return ""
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
	return t.Plugins != nil && !HasAll(t.Plugins, plugins) && (!t.Templated || t.Identity != "")
}
