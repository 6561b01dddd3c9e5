package policy

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// argumentGuard decides what a queue gets of a definition, so that no key that Warren has added changes what the queue's arguments do.
type argumentGuard struct {
	want Rendered
	// vhost is folded.
	vhost *topology.Vhost

	// added are the keys that Warren adds to the current spec. addedBefore are those of an earlier spec, whose policy the broker has
	// during a rollout, after a rollback, or while an edit is refused.
	added, addedBefore []string
	rollsBack          bool

	// rejecting are the other policies in which a user wrote an overflow that rejects messages.
	rejecting []broker.Policy
	// ceilings are the hard limits of all QueuePolicies that do not accept data loss.
	ceilings      []broker.Policy
	exchangeInUse bool

	// watched is ExemptionInput.Watched.
	watched map[string]bool
}

// newArgumentGuard prepares the decisions for one vhost. rollout may be nil.
func newArgumentGuard(p *v1alpha1.QueuePolicy, want Rendered, v *topology.Vhost, rollout *v1alpha1.RolloutStatus) argumentGuard {
	guard := argumentGuard{want: want, vhost: v, rollsBack: GoesBack(p, rollout)}
	if !slices.ContainsFunc(v.Queues, func(queue broker.Queue) bool { return mayNeedExemption(&queue) }) {
		return guard
	}

	guard.added = addedKeys(p, want)
	guard.rejecting = rejectingPolicies(want, v)
	guard.ceilings = ceilingsOf(append([]*v1alpha1.QueuePolicy{p}, want.Neighbours...), v.Capabilities)
	guard.exchangeInUse = want.collects() && routesOtherKeys(want.DeadLetter, v)

	if guard.rollsBack {
		guard.addedBefore = rollout.ExemptBefore
	} else {
		guard.addedBefore = ExemptKeys(want.Policy.Name, v)
	}
	return guard
}

func addedKeys(p *v1alpha1.QueuePolicy, want Rendered) []string {
	var keys []string

	hasOverflow := want.Policy.Definition[keyOverflow] != nil || want.operator()[keyOverflow] != nil
	required := specifies(p, keyOverflow) || (want.Policy.Definition[keyStrategy] == atLeastOnce && !addsStrategy(p))
	if hasOverflow && !required {
		keys = append(keys, keyOverflow)
	}

	if addsDeliveryLimit(p) || liftsDeliveryLimit(p) {
		keys = append(keys, keyDeliveryLimit)
	}
	return keys
}

func rejectingPolicies(want Rendered, v *topology.Vhost) []broker.Policy {
	addedByWarren := map[string]bool{want.Policy.Name: true}
	for _, neighbour := range want.Neighbours {
		if !specifies(neighbour, keyOverflow) {
			addedByWarren[neighbour.BrokerPolicyName()] = true
		}
	}

	return slices.DeleteFunc(slices.Clone(v.Policies), func(policy broker.Policy) bool {
		return !rejectsAtLimit(policy.Definition) || addedByWarren[rootName(policy.Name)]
	})
}

func rejectsAtLimit(definition map[string]any) bool {
	return definition[keyOverflow] == rejectPublish || definition[keyOverflow] == rejectPublishDLX
}

func ceilingsOf(objects []*v1alpha1.QueuePolicy, c broker.Capabilities) []broker.Policy {
	var ceilings []broker.Policy
	for _, p := range objects {
		if p.Spec.HardLimits == nil || p.Spec.AcceptDataLoss {
			continue
		}
		if rendered, err := Render(p, c); err == nil {
			ceilings = append(ceilings, *rendered.Operator)
		}
	}
	return ceilings
}

// addedTo returns the keys that Warren has added to a definition. wanted is what the current spec renders in its place.
func (g argumentGuard) addedTo(definition, wanted map[string]any) []string {
	if g.rollsBack && !broker.EqualDefinitions(definition, wanted) {
		return g.addedBefore
	}

	// The first of two steps lacks some keys of the wanted definition, and can have another leader locator.
	for key := range definition {
		if key != "queue-leader-locator" && !same(definition, wanted, key) {
			return g.addedBefore
		}
	}
	return g.added
}

// adjustment is what a queue gets in place of a definition.
type adjustment struct {
	definition map[string]any
	// full is true if the queue keeps the added overflow for now, because it may have blocked publishers.
	full bool
}

// adjustOverflow restores drop-head where Warren has added reject-publish.
func (g argumentGuard) adjustOverflow(queue *broker.Queue, definition map[string]any, added []string) adjustment {
	out := adjustment{definition: maps.Clone(definition)}
	if definition[keyOverflow] != rejectPublish || !g.keepsOwnLimit(queue, added) {
		return out
	}

	current := definitionOn(queue, g.vhost)
	rejectsNow := current[keyOverflow] == rejectPublish && !ExemptFrom(queue, g.want.Policy.Name, keyOverflow)
	if queue.Type == broker.Quorum && rejectsNow {
		out.full = !g.watched[queue.Name] || mayBlockPublishers(queue, current)
	}

	if !out.full {
		// Removing the key would not do: a classic queue can keep its last overflow until its process restarts.
		out.definition[keyOverflow] = dropHead
	}
	return out
}

// adjustOperatorPolicy keeps the hard limits, which apply to every queue.
func (g argumentGuard) adjustOperatorPolicy(queue *broker.Queue, definition map[string]any) adjustment {
	return g.adjustOverflow(queue, definition, g.addedTo(definition, g.want.operator()))
}

func (g argumentGuard) adjustPolicy(queue *broker.Queue, definition map[string]any) adjustment {
	added := g.addedTo(definition, g.want.Policy.Definition)

	out := g.adjustOverflow(queue, definition, added)
	if !same(out.definition, definition, keyOverflow) {
		// With drop-head, the policy's limits would drop messages that the queue's own limit keeps.
		delete(out.definition, "max-length")
		delete(out.definition, "max-length-bytes")
	}

	routingKey := g.routingKeyFor(queue)
	if routingKey != "" && definition[keyExchange] != nil && definition[keyRoutingKey] == nil {
		out.definition[keyRoutingKey] = routingKey
	}

	// Warren cannot vouch for another exchange: it may drop what exceeds the delivery limit. Nor does it lift the default limit there,
	// by which the queue dead-letters its poison messages.
	deadLettersElsewhere := ownArgument(queue, keyExchange) != nil && routingKey == ""
	if slices.Contains(added, keyDeliveryLimit) && (deadLettersElsewhere || lowersDeliveryLimit(queue, definition)) {
		delete(out.definition, keyDeliveryLimit)
	}
	return out
}

// keepsOwnLimit reports whether a queue is to be exempt from the overflow, if that is among the added keys.
func (g argumentGuard) keepsOwnLimit(queue *broker.Queue, added []string) bool {
	if !slices.Contains(added, keyOverflow) || !dropsAtOwnLimit(queue) {
		return false
	}

	mayApply := func(policy broker.Policy) bool {
		matches, known := topology.NewMatcher(policy.Pattern).Match(queue.Name)
		return (matches || !known) && topology.TakesPart(policy, g.vhost.Capabilities, queue)
	}
	dropsAtHardLimit := slices.ContainsFunc(g.ceilings, func(ceiling broker.Policy) bool {
		return belowOwnLimits(queue, ceiling.Definition) && mayApply(ceiling)
	})

	// A masked policy tells what the queue did before its exemption, and so does not end one.
	exempt := ExemptFrom(queue, g.want.Policy.Name, keyOverflow)
	userWantsRejections := slices.ContainsFunc(g.rejecting, func(policy broker.Policy) bool {
		return policy.Name == nameOf(queue.Policy) || (!exempt && mayApply(policy))
	})
	return !dropsAtHardLimit && !userWantsRejections
}
