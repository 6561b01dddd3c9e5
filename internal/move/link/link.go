// Package link describes the shovel that moves the messages of one queue to another cluster or queue, for migrations and relays
// alike: its parts, the order in which they are written, its health, and when a queue is idle. It is pure.
package link

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Prefetch is how many messages are in flight on a link, and so how many can be duplicated when it breaks.
const Prefetch = 1000

// InletSuffix follows the name of a link in the name of its inlet.
const InletSuffix = "-in"

// RetryKey is the routing key of the binding that keeps an inlet after its link. A fanout exchange ignores it.
const RetryKey = "retries"

// Direction is where the queue and the inlet of a link are, seen from the cluster that runs its shovel.
type Direction int

// The directions.
const (
	// Pull takes messages from a peer, as a user who may read only that queue.
	Pull Direction = iota
	// Push delivers messages to a peer, as a user who may publish only to the inlet.
	Push
	// Local stays within one cluster, and needs no user.
	Local
)

// Link is a shovel with its inlet and its user.
type Link struct {
	// Name of the shovel, and of its user on the peer.
	VHost, Name string
	// Queue that it empties. Into is the queue that gets the messages, if that has another name.
	Queue, Into string
	Direction   Direction
	// Relay lets the other consumers of the queue go first. With First the shovel does, so that it stays the single active consumer.
	Relay, First bool
	// Mirrored: a policy mirrors the queue, so a mirror may become its leader.
	Mirrored bool
	// KeepInlet: its removal leaves the inlet, for applications that retry a message to the exchange that it came from.
	KeepInlet bool
	// Exchange is set for a link without an inlet, which publishes to that existing exchange.
	Exchange string
	// Most is the number of messages after which the shovel ends; 0 for no limit.
	Most int64
}

// Mirrored reports whether a queue is a classic one that a policy mirrors. For a queue that does not report its policies, definitions
// are those that will apply to it.
func Mirrored(q *broker.Queue, definitions ...map[string]any) bool {
	return q != nil && cmp.Or(q.Type, broker.Classic) == broker.Classic &&
		slices.ContainsFunc(append(definitions, q.EffectiveDefinition), func(one map[string]any) bool { return one["ha-mode"] != nil })
}

// Inlet returns the exchange that the shovel publishes to, and its binding.
//
// A shovel that publishes straight to a queue replaces each routing key with the queue's name, and dead-lettering by routing key then
// loses the message. So it publishes to a private fanout exchange that is bound to the one queue. The exchange is auto-delete: if its
// queue or binding is deleted, the shovel fails instead of publishing into an exchange that confirms and drops.
func (l Link) Inlet() (broker.Exchange, broker.Binding) {
	name := l.Name + InletSuffix
	return broker.Exchange{VHost: l.VHost, Name: name, Type: "fanout", Durable: true, AutoDelete: true},
		broker.Binding{VHost: l.VHost, Source: name, Destination: cmp.Or(l.Into, l.Queue)}
}

// RetryBinding returns the binding that replaces that of the inlet when the link is removed with KeepInlet.
func (l Link) RetryBinding() broker.Binding {
	_, binding := l.Inlet()
	binding.RoutingKey = RetryKey
	return binding
}

// User returns the login of the link on its peer.
func (l Link) User(password string) broker.User {
	user := broker.User{Name: l.Name, Password: password}
	if l.Direction == Push { // messages keep their user_id only if an impersonator publishes them
		user.Tags = []string{"impersonator"}
	}
	return user
}

// Shovel returns the definition of the shovel. peer are the addresses of the peer, and can is what the cluster that runs it supports.
//
// A mirror that becomes the leader numbers its messages differently, and applies the acknowledgements of earlier deliveries to other
// messages. So the shovel of a mirrored queue is cancelled then. Where it cannot ask for that, it takes one message at a time: the new
// leader delivers that message again first, so a late acknowledgement cannot remove one that has not arrived.
func (l Link) Shovel(peer []string, can broker.Capabilities) broker.Fetch {
	out := broker.Fetch{VHost: l.VHost, Name: l.Name, From: []string{broker.Within(l.VHost)}, Queue: l.Queue,
		Exchange: cmp.Or(l.Exchange, l.Name+InletSuffix), Relay: l.Relay, First: l.First, Target: can,
		CancelOnFailover: l.Mirrored && can.ShovelsCancelOnFailover, Prefetch: int(min(cmp.Or(l.Most, Prefetch), Prefetch)), Most: l.Most}
	if l.Mirrored && !out.CancelOnFailover {
		out.Prefetch = 1
	}
	switch l.Direction {
	case Pull:
		out.From = peer
	case Push:
		out.To = peer
	}
	return out
}

// Write is one request about a part of a link. Each can be repeated.
type Write int

// The writes.
const (
	DeleteShovel Write = iota
	PutInlet
	BindInlet
	PutUser
	PermitUser
	PutShovel
	DeleteUser
	BindForRetries
	UnbindInlet
	DeleteInlet
)

// OnPeer reports whether a write goes to the peer, and not to the cluster that runs the shovel.
func (l Link) OnPeer(w Write) bool {
	switch w {
	case PutUser, PermitUser, DeleteUser:
		return true
	case PutShovel, DeleteShovel:
		return false
	}
	return l.Direction == Push
}

// Creation returns the writes that create or restart a link. The shovel is deleted first: one that ran while its inlet was declared
// but not yet bound would have its messages confirmed and dropped. The user is deleted too, because that closes its connections,
// and a new password alone does not.
func (l Link) Creation() []Write {
	if l.Exchange != "" {
		return []Write{DeleteShovel, DeleteUser, PutUser, PermitUser, PutShovel}
	}
	if l.Direction == Local {
		return []Write{DeleteShovel, PutInlet, BindInlet, PutShovel}
	}
	return []Write{DeleteShovel, DeleteUser, PutInlet, BindInlet, PutUser, PermitUser, PutShovel}
}

// Removal returns the writes that remove a link. The inlet goes last, since it shows that the removal is unfinished. An inlet
// that is kept shows that by its original binding, and is never without a binding.
func (l Link) Removal() []Write {
	out := []Write{DeleteShovel}
	if l.Direction != Local {
		out = append(out, DeleteUser)
	}
	if l.KeepInlet {
		return append(out, BindForRetries, UnbindInlet)
	}
	if l.Queue != "" { // otherwise only an inlet that was never bound is left
		out = append(out, UnbindInlet)
	}
	return append(out, DeleteInlet)
}
