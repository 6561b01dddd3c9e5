package migration

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// The home of a queue with relays can be converted in place. Its links publish to inlets, whose bindings go to the transit queue and back
// like any other, so the links need not stop.

// relayedHere returns why the relays of a queue block its conversion; "" if they do not.
func (p *pass) relayedHere(name string) string {
	q := p.source[name]

	switch {
	case q == nil || p.relayed(name) == "":
		return ""
	case ownership.IsRelay(q):
		return "it is a relay of a ClusterSplit: convert the queue on the target of its class"
	case !p.in.QuorumHomes[name]:
		return "it has relays of a ClusterSplit: it can be converted once its class has queueType Quorum and has settled on this cluster, " +
			"which source.clusterRef must name"
	case q.Arguments["x-expires"] != nil:
		return "it has x-expires and relays of a ClusterSplit, which cannot renew a quorum queue: have its applications declare it without " +
			"x-expires"
	}
	return ""
}

// Replacing reports whether a reading of a vhost was taken while a queue was being replaced, so that it may lack the queue or its bindings.
// The listings are not of one instant, so each is checked for its own sign.
func Replacing(v *topology.Vhost) bool {
	// A split also closes vhosts, but its owner is no transit queue.
	ofConversion := func(reason closure.Reason) bool { return helperName.MatchString(reason.Owner) }
	if slices.ContainsFunc(closure.Of(v.Exchanges), ofConversion) {
		return true
	}

	// The restoration is empty unless a transit queue has the bindings of its queue, or the queue is missing.
	hasTransit := slices.ContainsFunc(v.Queues, func(q broker.Queue) bool { return q.Arguments[standsFor] != nil })
	if !hasTransit {
		return false
	}
	undone, _ := Restoration(v.Queues, v.Bindings, v.Capabilities, broker.Classic) // the QueueMigration reports an invalid transit queue
	return len(undone) > 0
}
