// Package rehearsal tries the links of a move with scratch queues before the move relies on them. It is pure.
package rehearsal

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Prefix begins the names of the scratch objects of one resource. They have the form of a relay's names, so that plans and policies skip
// them, and an owner that no relay has. The prefix does not depend on the UID, so a recreated resource removes what its predecessor left.
type Prefix string

// PrefixOf returns the prefix of a resource.
func PrefixOf(kind, namespace, name string) Prefix {
	sum := digest(14, "rehearsal", kind, namespace, name)
	return Prefix("warren-" + sum[:12] + "-" + sum[12:] + "-relay-rehearsal-")
}

func digest(bytes int, parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:bytes])
}

// Owns reports whether an object is a scratch object, or one that federation has created for such an object.
func (p Prefix) Owns(name string) bool {
	return strings.HasPrefix(strings.TrimPrefix(name, "federation: "), string(p))
}

// Leftovers returns the writes that delete the scratch objects of a vhost. The shovels, upstreams and users of a rehearsal exist only
// on clusters that also have one of these.
func (p Prefix) Leftovers(v *topology.Vhost) (out []broker.Action) {
	for _, e := range v.Exchanges {
		if p.Owns(e.Name) {
			out = append(out, broker.Action{Verb: broker.DropExchange, Exchange: e})
		}
	}
	for i := range v.Queues {
		if p.Owns(v.Queues[i].Name) {
			out = append(out, broker.Action{Verb: broker.DropQueue, Queue: v.Queues[i]})
		}
	}
	for kind, all := range [][]broker.Policy{v.OperatorPolicies, v.Policies} {
		for _, one := range all {
			if p.Owns(one.Name) {
				out = append(out, broker.Action{Verb: []broker.ActionVerb{broker.DeleteOperatorPolicy, broker.DeletePolicy}[kind], Policy: one})
			}
		}
	}
	return out
}

// End is a queue at one end of a link.
type End struct {
	// Cluster is the key of its cluster, and Name that cluster's name in messages.
	Cluster, Name string
	Type          broker.QueueType
	ApplyTo       broker.ApplyTo
	// Policy is the definition of its policy, and Operator that of its operator policy; nil for none.
	Policy, Operator map[string]any
}

// Plain returns an end whose policy only keeps limits away from it.
func Plain(cluster, name string, kind broker.QueueType, can broker.Capabilities) End {
	return End{Cluster: cluster, Name: name, Type: kind, ApplyTo: link.ApplyTo(kind, can), Policy: link.Unlimited(kind, can)}
}

// Trial is one link between scratch queues, which has to deliver one message.
type Trial struct {
	From, To End
	// Link has the vhost, the direction and the consumer of the real link. Its names are those of the scratch objects.
	Link link.Link
	// Federation: the link is an upstream, and both its ends are exchanges.
	Federation bool
	// Blocked: an alarm would hold the message back, so the link only has to run.
	Blocked bool
	// Waiver is how a user can move without this link; "" if there is no way.
	Waiver string
}

// Trial returns the trial of a link. Links that are written alike have the same name.
func (p Prefix) Trial(from, to End, like link.Link, federation bool) Trial {
	l := link.Link{VHost: like.VHost, Direction: like.Direction, Relay: like.Relay, First: like.First, Mirrored: like.Mirrored}
	l.Name = string(p) + digest(6, from.Cluster, to.Cluster, string(from.Type), string(to.Type), fmt.Sprint(l, federation))
	l.Queue, l.Into = l.Name+"-from", l.Name+"-to"
	return Trial{From: from, To: to, Link: l, Federation: federation}
}

// String names the link in messages.
func (t Trial) String() string {
	what := "the link"
	if t.Federation {
		what = "the federation link"
	}
	if t.From.Cluster == t.To.Cluster {
		return fmt.Sprintf("%s within %s in vhost %q", what, t.From.Name, t.Link.VHost)
	}
	return fmt.Sprintf("%s from %s to %s in vhost %q", what, t.From.Name, t.To.Name, t.Link.VHost)
}

// Ends returns the cluster that runs the link, and the one that it connects to.
func (t Trial) Ends() (runner, peer End) {
	if t.Link.Direction == link.Push {
		return t.From, t.To
	}
	return t.To, t.From
}

// Scratch returns the writes that precede the link, on its two clusters. An exchange has the name of the queue at its end.
func (t Trial) Scratch() (from, to []broker.Action) {
	l := t.Link
	to = t.To.declare(l.VHost, l.Into, false)
	if !t.Federation {
		return t.From.declare(l.VHost, l.Queue, l.First), to
	}
	exchange := func(name string) broker.Action { // it is its own alternate exchange, so that no policy passes the message to applications
		return broker.Action{Verb: broker.DeclareExchange, Exchange: broker.Exchange{VHost: l.VHost, Name: name, Type: "fanout", Durable: true,
			Arguments: map[string]any{"alternate-exchange": name}}}
	}
	return []broker.Action{exchange(l.Queue)}, append(to, exchange(l.Into),
		broker.Action{Verb: broker.Bind, Binding: broker.Binding{VHost: l.VHost, Source: l.Into, Destination: l.Into}},
		broker.Action{Verb: broker.PutPolicy, Policy: broker.Policy{VHost: l.VHost, Name: l.Name, Pattern: "^" + l.Into + "$",
			ApplyTo: broker.ApplyToExchanges, Priority: link.Priority, Definition: map[string]any{"federation-upstream-pattern": "^" + l.Name}}})
}

// declare returns the writes of a scratch queue. Its policies have its name, and lack the keys that would pass its message on.
func (e End) declare(vhost, name string, singleActive bool) (out []broker.Action) {
	for kind, definition := range []map[string]any{e.Policy, e.Operator} {
		if definition = maps.Clone(definition); definition == nil {
			continue
		}
		maps.DeleteFunc(definition, func(key string, _ any) bool {
			return slices.ContainsFunc([]string{"dead-letter-", "federation-"}, func(start string) bool { return strings.HasPrefix(key, start) })
		})
		out = append(out, broker.Action{Verb: []broker.ActionVerb{broker.PutPolicy, broker.PutOperatorPolicy}[kind], Policy: broker.Policy{
			VHost: vhost, Name: name, Pattern: "^" + name + "$", ApplyTo: e.ApplyTo, Priority: link.Priority, Definition: definition}})
	}
	queue := broker.Queue{VHost: vhost, Name: name, Type: e.Type, Durable: true}
	if singleActive {
		queue.Arguments = map[string]any{"x-single-active-consumer": true}
	}
	return append(out, broker.Action{Verb: broker.DeclareQueue, Queue: queue})
}
