package relay

import (
	"slices"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
)

// Some versions hide the bindings of a classic queue while its node is down. Its inlet would then confirm and drop every message. So
// inlets have an alternate exchange there, which leads to a mirrored queue that is always full. The link gets a nack, and the message
// stays in its relay.
//
// That leaves one gap. Mnesia deletes the queue's record and its bindings one by one, in no fixed order. A message that finds the binding
// but not the record is confirmed and dropped. Only a mirrored queue keeps its record.

func (v *vhost) guardName() string { return v.policyName(digest(8, "guard")) + "-guard" }

func (v *vhost) guarded(s *site) bool {
	return s.Capabilities.HidesBindings && len(s.Nodes) > 1 && !v.leaving && !s.retired
}

// guardPolicies returns the policies of the inlets and of the full queue.
func (v *vhost) guardPolicies(s *site) []broker.Policy {
	if !v.guarded(s) {
		return nil
	}
	name := v.guardName()
	return []broker.Policy{
		{VHost: v.name, Name: name + "-inlets", Pattern: "^" + v.owner + ".*" + link.InletSuffix + "$", ApplyTo: broker.ApplyToExchanges,
			Priority: highest, Definition: map[string]any{"alternate-exchange": name}},
		{VHost: v.name, Name: name, Pattern: "^" + name + "$", ApplyTo: broker.ApplyToQueues, Priority: highest,
			Definition: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic", "ha-promote-on-shutdown": "always"}},
	}
}

// reportUnmirrored warns of the queues at home on a site that the guard cannot fully protect.
func (v *vhost) reportUnmirrored(s *site) {
	if !v.guarded(s) {
		return
	}
	exposed := slices.DeleteFunc(slices.Clone(v.queues), func(q *queue) bool {
		has := s.queues[q.name]
		return q.home != s || has == nil || !slices.ContainsFunc(v.sites, q.relayed) ||
			!split.Unmirrored(has, s.base(0, has).Definition, s.base(1, has).Definition)
	})
	if len(exposed) > 0 {
		v.warn("%s can drop relayed messages when a node stops, because of %s without mirrors, such as %s: mirror them with a policy",
			s.Cluster.Name, split.Counted(len(exposed), "queues"), v.named(exposed[0].name))
	}
}

// guard maintains the alternate exchange and the full queue of a site. The exchange is deleted with the queue.
func (v *vhost) guard(s *site) {
	const why = "an inlet must not drop messages while its queue's node is down"
	name := v.guardName()
	has, binding := s.queues[name], broker.Binding{VHost: v.name, Source: name, Destination: name}
	switch {
	case has != nil && count(has.Messages) > 0:
		v.problem("queue %s on %s holds messages that did not reach their home: publish them again", v.named(name), s.Cluster.Name)
	case has != nil && !v.guarded(s):
		v.act(s, broker.Action{Verb: broker.DeleteQueue, Queue: *has, Why: "the cluster no longer needs it"})
	case v.guarded(s) && !slices.ContainsFunc(s.Bindings, func(b broker.Binding) bool { return b.Source == name }):
		v.act(s, broker.Action{Verb: broker.DeclareQueue, Why: why, Queue: broker.Queue{VHost: v.name, Name: name, Type: broker.Classic,
			Durable: true, Arguments: map[string]any{"x-max-length": int64(0), "x-overflow": "reject-publish"}}})
		v.act(s, broker.Action{Verb: broker.DeclareExchange, Why: why,
			Exchange: broker.Exchange{VHost: v.name, Name: name, Type: "fanout", Durable: true, AutoDelete: true, Internal: true}})
		v.act(s, broker.Action{Verb: broker.Bind, Binding: binding, Why: why})
	}
}
