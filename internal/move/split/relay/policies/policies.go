// Package policies keeps the limits of queues from applying to their relays, where they would drop messages. It writes all policies of
// a split, and needs no memory.
package policies

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/budget"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Writer decides policies from the results of the earlier parts.
type Writer struct {
	Snapshot *snapshot.Snapshot
	Copies   *copies.Result
	Budgets  *budget.Result
}

// Write gives the relays of a readable site a policy and an operator policy that keep all their settings, but replace the limits by
// shares of the budget. additional are the ordinary policies that other parts need there.
func (w Writer) Write(s *snapshot.Site, additional []broker.Policy, out *effects.List) {
	ofRelays := w.ordinaryPolicies(s, out)
	replace(s, snapshot.Ordinary, slices.Concat(ofRelays, additional, w.guardPolicies(s)), out)

	// The operator policy also keeps out a limit that a user adds later.
	if s.Capabilities.OperatorPoliciesLocked {
		w.reportLockedLimits(s, out)
	} else {
		replace(s, snapshot.Operator, w.operatorPolicies(s), out)
	}

	w.liftDeliveryLimit(s, out)
	deleteUnusedLifts(s, out)
	w.reportCheckedLimits(s, out)
	w.writeGuard(s, out)
	w.reportUnmirrored(s, out)
}

func (w Writer) ordinaryPolicies(s *snapshot.Site, out *effects.List) []broker.Policy {
	all := groups{}
	for _, q := range s.Parent.Queues {
		for _, buffer := range w.Budgets.Buffers(q, s) {
			definition := Unlimited(snapshot.Ordinary, w.Copies.CopyOn(q, s), buffer.Type, s)
			if buffer.Name == q.Name && showsCheckedLimit(q, s) {
				definition[deliveryLimit] = movable.CheckedLimit
			}
			w.Budgets.AddLimits(definition, q, buffer, s, out)
			all.add(q.Class, buffer.Name, link.ApplyTo(buffer.Type, s.Capabilities), definition)
		}
	}

	for i := range s.Queues {
		if definition := w.Budgets.BufferLimits(&s.Queues[i], s); definition != nil {
			all.add(nil, s.Queues[i].Name, broker.ApplyToQueues, definition)
		}
	}
	return all.policies(s.Parent, link.Priority, s.Parent.Names.Policy)
}

func (w Writer) operatorPolicies(s *snapshot.Site) []broker.Policy {
	all := groups{}
	for _, q := range s.Parent.Queues {
		for _, buffer := range w.Budgets.Buffers(q, s) {
			definition := Unlimited(snapshot.Operator, w.Copies.CopyOn(q, s), buffer.Type, s)
			all.add(q.Class, buffer.Name, link.ApplyTo(buffer.Type, s.Capabilities), definition)
		}
	}
	return all.policies(s.Parent, link.Priority, s.Parent.Names.Policy)
}

// Unlimited returns the settings that a user's policy gives a relay, without the limits and the overflow. They are for the relay
// itself or for its outbox, which can have another type.
func Unlimited(kind snapshot.PolicyKind, relay *broker.Queue, forType broker.QueueType, s *snapshot.Site) map[string]any {
	definition := link.Unlimited(forType, s.Capabilities)
	for key, value := range s.BasePolicy(kind, relay).Definition {
		supported, _ := s.Capabilities.SupportsDefinition(forType, map[string]any{key: value})
		applies := supported || forType == relay.Type
		if applies && !slices.Contains(split.LimitKeys, key) {
			definition[key] = value
		}
	}

	if forType == broker.Quorum && upgrading(s) {
		definition[deliveryLimit] = broker.InterimDeliveryLimit
	}

	delete(definition, "overflow")
	return definition
}

var (
	putVerbs    = map[snapshot.PolicyKind]broker.ActionVerb{snapshot.Ordinary: broker.PutPolicy, snapshot.Operator: broker.PutOperatorPolicy}
	deleteVerbs = map[snapshot.PolicyKind]broker.ActionVerb{snapshot.Ordinary: broker.DeletePolicy, snapshot.Operator: broker.DeleteOperatorPolicy}
)

// replace writes the wanted policies of a kind, and deletes the split's other ones.
func replace(s *snapshot.Site, kind snapshot.PolicyKind, wanted []broker.Policy, out *effects.List) {
	existing := s.PoliciesOf(kind)
	missing := slices.DeleteFunc(slices.Clone(wanted), func(p broker.Policy) bool { return policy.Same(p, topology.Find(existing, p.Name)) })
	for _, p := range missing {
		out.Write(s, broker.Action{Verb: putVerbs[kind], Policy: p, Why: "relays have their share of the budget instead of their queues' limits"})
	}

	// The previous policies protect the relays until a reading shows all new ones.
	if len(missing) > 0 {
		return
	}
	for _, p := range existing {
		if s.Parent.Names.Owns(p.Name) && topology.Find(wanted, p.Name) == nil {
			out.Write(s, broker.Action{Verb: deleteVerbs[kind], Policy: p, Why: "its queues are no longer relays, or have another policy"})
		}
	}
}

// reportLockedLimits reports the locked limits of the relays and outboxes that a site has, or will have after a cutover.
func (w Writer) reportLockedLimits(s *snapshot.Site, out *effects.List) {
	for _, q := range s.Parent.Queues {
		for _, buffer := range w.Copies.RelayAndOutbox(q, s) {
			if why := s.LockedLimit(buffer); why != "" {
				out.Fail("%s", why)
			}
		}

		mayBecomeRelay := s == q.Home && q.Class != nil && q.Reach != split.LocalCopies
		if mayBecomeRelay && q.AtHome() != nil {
			w.reportLockedHome(q, out)
		}
	}
}

func (w Writer) reportLockedHome(q *snapshot.Queue, out *effects.List) {
	why := q.Home.LockedLimit(q.AtHome())
	if why == "" && w.Copies.UsesOutbox(q, q.Home, q.Target()) {
		why = q.Home.LockedLimit(w.Copies.OutboxOn(q, q.Home, q.Target()))
	}
	if why != "" && out.Blockers[q.Class.Name] == "" {
		out.Block(q.Class, "%s", why)
	}

	if name := q.AtHome().OperatorPolicy; q.VHost.Names.OwnsPolicy(name) {
		out.Warn("operator policy %s on %s overrides yours, and the broker does not let Warren delete it: clear it with rabbitmqctl",
			*name, q.Home.Name)
	}
}
