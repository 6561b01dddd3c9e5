package relaytest

import (
	"cmp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func (w *World) send(key string, a broker.Action) {
	v := w.On(key)
	without := func(all []broker.Policy) []broker.Policy {
		return slices.DeleteFunc(all, func(p broker.Policy) bool { return p.Name == a.Policy.Name })
	}
	switch a.Verb {
	case broker.PutPolicy:
		a.Policy.ApplyTo = cmp.Or(a.Policy.ApplyTo, broker.ApplyToAll) // as a broker reports it
		v.Policies = append(without(v.Policies), a.Policy)
	case broker.PutOperatorPolicy:
		v.OperatorPolicies = append(without(v.OperatorPolicies), a.Policy)
	case broker.DeletePolicy:
		v.Policies = without(v.Policies)
	case broker.DeleteOperatorPolicy:
		v.OperatorPolicies = without(v.OperatorPolicies)
	default:
		w.sendTopology(key, a)
	}
}

func (w *World) sendTopology(key string, a broker.Action) {
	v := w.On(key)
	if w.sendToPlaceholder(key, a) {
		return
	}

	switch a.Verb {
	case broker.DeclareQueue:
		if w.Queue(key, a.Queue.Name) != nil {
			return
		}
		q := Durable(a.Queue.Name)
		q.Type = a.Queue.Type
		q.Arguments = a.Queue.Arguments
		v.Queues = append(v.Queues, q)
	case broker.DeleteQueue:
		w.checkDeletion(key, a)
		w.Drop(key, a.Queue.Name)
	case broker.DropQueue:
		w.Drop(key, a.Queue.Name)
	case broker.DeclareExchange:
		v.Exchanges = append(v.Exchanges, a.Exchange)
	case broker.DeleteExchange, broker.DropExchange:
		v.Exchanges = slices.DeleteFunc(v.Exchanges, func(e broker.Exchange) bool { return e.Name == a.Exchange.Name })
		v.Bindings = slices.DeleteFunc(v.Bindings, func(b broker.Binding) bool {
			return b.Source == a.Exchange.Name || (b.ToExchange && b.Destination == a.Exchange.Name)
		})
	case broker.Bind:
		v.Bindings = append(v.Bindings, a.Binding)
	case broker.BindExclusive:
		v.Bindings = append(v.Bindings, a.Bindings...)
	case broker.Unbind:
		w.Unbind(v, a.Binding)
	}
}

func (w *World) checkDeletion(key string, a broker.Action) {
	if *w.Queue(key, a.Queue.Name).Messages > 0 {
		w.t.Fatalf("queue %s is deleted with its messages", a.Queue.Name)
	}
	for name, shovel := range w.On(key).Shovels {
		if shovel.Queue == a.Queue.Name && strings.HasSuffix(shovel.Queue, snapshot.OutboxSuffix) && !relay.LeavesCluster(w.Split, name) {
			w.t.Fatalf("an outbox is deleted under shovel %s", name)
		}
	}
}

func (w *World) relink() {
	for _, l := range slices.Concat(w.Last.Unlink, w.Last.Link) {
		runner, _ := l.Ends()
		_, binding := l.Inlet()
		if w.Cluster(runner).Unreadable == "" {
			delete(w.On(runner).Shovels, l.Name)
			delete(w.On(runner).Upstreams, l.Name)
		}
		delete(w.On(l.From).Consumers, "federation: "+l.Name)
		if l.KeepInlet {
			w.bindForRetries(l)
		}
		w.Unbind(w.On(l.To), binding)
	}
	for _, l := range w.Last.Link {
		runner, _ := l.Ends()
		if l.Federation {
			w.On(runner).Upstreams[l.Name] = w.remote(l)
			w.On(l.From).Consumers["federation: "+l.Name] = []broker.Consumer{{User: l.Name}}
			continue
		}
		w.On(runner).Shovels[l.Name] = w.running(l)
		if l.Queue == "" {
			continue
		}
		if emptied := w.Queue(l.From, l.Shovel().Queue); (!ownership.IsRelay(emptied) && l.From != l.To) || w.Queue(l.To, l.Shovel().Into) == nil {
			w.t.Fatalf("link %+v has no home, or a relay without its policy", l)
		}
		inlet, binding := l.Inlet()
		if !slices.ContainsFunc(w.On(l.To).Exchanges, func(e broker.Exchange) bool { return e.Name == inlet.Name }) {
			w.On(l.To).Exchanges = append(w.On(l.To).Exchanges, inlet)
		}
		w.On(l.To).Bindings = append(w.On(l.To).Bindings, binding)
	}
}

func (w *World) bindForRetries(l relay.Link) {
	home := w.On(l.To)
	binding := l.Shovel().RetryBinding()

	hasInlet := slices.ContainsFunc(home.Exchanges, func(e broker.Exchange) bool { return e.Name == binding.Source })
	bound := slices.ContainsFunc(home.Bindings, func(b broker.Binding) bool {
		return b.Source == binding.Source && b.RoutingKey == binding.RoutingKey
	})
	if hasInlet && !bound && w.Queue(l.To, binding.Destination) != nil {
		home.Bindings = append(home.Bindings, binding)
	}
}

// remote is what the URIs of a new link show.
func (w *World) remote(l relay.Link) broker.Remote {
	if l.From == l.To {
		return broker.Remote{}
	}
	runner, peer := l.Ends()
	return broker.Remote{Connects: true, TLS: w.Cluster(runner).ProvenTLS[peer], Generation: link.Generation}
}

func (w *World) running(l relay.Link) relay.Shovel {
	return relay.Shovel{Queue: l.Shovel().Queue, Most: l.Most, FailoverSafe: l.Mirrored, State: broker.ShovelRunning, Remote: w.remote(l)}
}

// match applies the policies, as a broker does.
func (w *World) match(v *relay.VHost) {
	for i := range v.Queues {
		q := &v.Queues[i]
		name := func(all []broker.Policy) *string {
			found, _ := topology.Rank(all, v.Capabilities).OnQueue(q)
			return &cmp.Or(found, &broker.Policy{}).Name
		}
		q.Policy = new(*name(v.Policies))
		q.OperatorPolicy = new(*name(v.OperatorPolicies))
	}
}
