package policies

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Some versions hide the bindings of a classic queue while its node is down. Its inlet would then confirm and drop every message. So
// inlets have an alternate exchange there, which leads to a mirrored queue that is always full. The link gets a nack, and the message
// stays in its relay.
//
// That leaves one gap. Mnesia deletes the queue's record and its bindings one by one, in no fixed order. A message that finds the binding
// but not the record is confirmed and dropped. Only a mirrored queue keeps its record.

func guardName(v *snapshot.VHost) string { return v.Names.Fixture("-guard", "guard") }

func (w Writer) needsGuard(s *snapshot.Site) bool {
	return s.Capabilities.HidesBindings && len(s.Nodes) > 1 && !w.Snapshot.Dismantles(s)
}

// guardPolicies returns the policies of the inlets and of the full queue.
func (w Writer) guardPolicies(s *snapshot.Site) []broker.Policy {
	if !w.needsGuard(s) {
		return nil
	}

	v := s.Parent
	name := guardName(v)
	return []broker.Policy{
		{VHost: v.Name, Name: name + "-inlets", Pattern: "^" + v.Names.Owner + ".*" + link.InletSuffix + "$", ApplyTo: broker.ApplyToExchanges,
			Priority: link.Priority, Definition: map[string]any{"alternate-exchange": name}},
		{VHost: v.Name, Name: name, Pattern: "^" + name + "$", ApplyTo: broker.ApplyToQueues, Priority: link.Priority,
			Definition: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic", "ha-promote-on-shutdown": "always"}},
	}
}

// writeGuard maintains the alternate exchange and the full queue of a site. The exchange is deleted with the queue.
func (w Writer) writeGuard(s *snapshot.Site, out *effects.List) {
	v := s.Parent
	name := guardName(v)
	existing := s.Queue(name)
	ofGuard := func(b broker.Binding) bool { return b.Source == name }

	switch {
	case snapshot.HasMessages(existing):
		out.Problem("queue %s on %s holds messages that did not reach their home: publish them again", v.Describe(name), s.Name)

	case existing != nil && !w.needsGuard(s):
		out.Write(s, broker.Action{Verb: broker.DeleteQueue, Queue: *existing, Why: "the cluster no longer needs it"})

	case w.needsGuard(s) && !slices.ContainsFunc(s.Bindings, ofGuard):
		const why = "an inlet must not drop messages while its queue's node is down"
		queue := broker.Queue{VHost: v.Name, Name: name, Type: broker.Classic, Durable: true,
			Arguments: map[string]any{"x-max-length": int64(0), "x-overflow": "reject-publish"}}
		exchange := broker.Exchange{VHost: v.Name, Name: name, Type: "fanout", Durable: true, AutoDelete: true, Internal: true}

		out.Write(s, broker.Action{Verb: broker.DeclareQueue, Queue: queue, Why: why})
		out.Write(s, broker.Action{Verb: broker.DeclareExchange, Exchange: exchange, Why: why})
		out.Write(s, broker.Action{Verb: broker.Bind, Binding: broker.Binding{VHost: v.Name, Source: name, Destination: name}, Why: why})
	}
}

// reportUnmirrored warns of the queues at home on a site that the guard cannot fully protect.
func (w Writer) reportUnmirrored(s *snapshot.Site, out *effects.List) {
	if !w.needsGuard(s) {
		return
	}

	var exposed []*snapshot.Queue
	for _, q := range s.Parent.Queues {
		home := q.AtHome()
		if q.Home != s || home == nil || !q.VHost.AnySite(q.Relayed) {
			continue
		}
		if home.Durable && s.AsHome(home).DropsWhileDown() {
			exposed = append(exposed, q)
		}
	}

	if len(exposed) > 0 {
		out.Warn("%s can drop relayed messages when a node stops, because of %s without mirrors, such as %s: mirror them with a policy",
			s.Name, split.Counted(len(exposed), "queues"), exposed[0])
	}
}
