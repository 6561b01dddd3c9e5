package policy

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Policy keys that combine with queue arguments. The argument has the same name after "x-".
const (
	keyOverflow      = "overflow"
	keyDeliveryLimit = "delivery-limit"
	keyExchange      = "dead-letter-exchange"
	keyRoutingKey    = "dead-letter-routing-key"
	keyStrategy      = "dead-letter-strategy"
	keyMessageTTL    = "message-ttl"
)

// atLeastOnce is the dead-letter strategy that needs overflow reject-publish.
const atLeastOnce = "at-least-once"

// specifies reports whether the user wrote a policy key, in a field or in the raw definition.
func specifies(p *v1alpha1.QueuePolicy, key string) bool {
	if limits := p.Spec.Limits; limits != nil {
		if key == keyOverflow && limits.Overflow != "" {
			return true
		}
		if key == keyDeliveryLimit && limits.DeliveryLimit != nil {
			return true
		}
	}

	raw, err := extraKeys(p)
	return err == nil && raw[key] != nil
}

// addsDeliveryLimit reports whether the policy's delivery limit is Warren's default.
func addsDeliveryLimit(p *v1alpha1.QueuePolicy) bool {
	return returnsToDeadLetters(&p.Spec) && !specifies(p, keyDeliveryLimit)
}

// ForVhost removes Warren's delivery limit where the broker's default is the same. Unlike a policy key, that default yields to a
// queue's own x-delivery-limit from the moment of its declaration. It also adapts a lifted limit to an upgrade in progress. The vhost
// must include its operator policies.
func (r Rendered) ForVhost(p *v1alpha1.QueuePolicy, v *topology.Vhost) Rendered {
	if liftsDeliveryLimit(p) {
		return r.withSafeLift(v)
	}
	if !addsDeliveryLimit(p) || !isDefaultDeliveryLimit(r.Policy.Definition, v.Capabilities) {
		return r
	}

	replacesDefault := func(operator broker.Policy) bool {
		forOtherQueues := isKeeper(operator.Name) || ownership.OfPolicy(operator.Name) == ownership.Split
		return operator.Definition[keyDeliveryLimit] != nil && !forOtherQueues
	}
	if slices.ContainsFunc(v.OperatorPolicies, replacesDefault) {
		return r
	}

	r.Policy.Definition = maps.Clone(r.Policy.Definition)
	delete(r.Policy.Definition, keyDeliveryLimit)
	return r
}

func isDefaultDeliveryLimit(definition map[string]any, c broker.Capabilities) bool {
	return c.DefaultDeliveryLimit != nil && definition[keyDeliveryLimit] == int64(*c.DefaultDeliveryLimit)
}

// Equivalents are the policies that the same spec stands for in any vhost and release of Warren. A broker that has one of them has
// this QueuePolicy's policy, and the step from one to another is a repair, not an edit.
func (r Rendered) Equivalents(p *v1alpha1.QueuePolicy) []broker.Policy {
	if liftsDeliveryLimit(p) {
		return liftEquivalents(r.Policy)
	}
	if !addsStrategy(p) {
		return r.routeEquivalents(p)
	}

	// Releases up to 6368d913 dead-letter at most once by default.
	earlier := r
	earlier.Policy.Definition = maps.Clone(r.Policy.Definition)
	delete(earlier.Policy.Definition, keyStrategy)
	limited := limitsLength(r.Policy.Definition) || limitsLength(r.operator())
	if !limited && !specifies(p, keyOverflow) {
		delete(earlier.Policy.Definition, keyOverflow)
	}
	return append(r.routeEquivalents(p), earlier.routeEquivalents(p)...)
}

// routeEquivalents differ in the delivery limit, and in the route of dead letters.
func (r Rendered) routeEquivalents(p *v1alpha1.QueuePolicy) []broker.Policy {
	equivalents := []broker.Policy{r.Policy}
	if r.DeadLetter == nil || r.DeadLetter.Queue == nil {
		return equivalents
	}

	variant := r.Policy
	vary := func(edit func(definition map[string]any)) {
		variant.Definition = maps.Clone(variant.Definition)
		edit(variant.Definition)
		equivalents = append(equivalents, variant)
	}

	if addsDeliveryLimit(p) {
		vary(func(definition map[string]any) { delete(definition, keyDeliveryLimit) })
		vary(func(definition map[string]any) { definition[keyDeliveryLimit] = int64(usualDeliveryLimit) })
	}

	// Releases up to 67c5cd02 route by a key, and exclude the dead-letter queue only from patterns that they can evaluate.
	vary(func(definition map[string]any) {
		definition[keyExchange] = r.DeadLetter.Exchange.Name
		definition[keyRoutingKey] = r.DeadLetter.Binding.RoutingKey
	})
	variant.Pattern = p.Spec.Pattern
	return append(equivalents, variant)
}

// Adopts reports whether the broker's policy is one of the Equivalents.
func (r Rendered) Adopts(p *v1alpha1.QueuePolicy, have *broker.Policy) bool {
	return slices.ContainsFunc(r.Equivalents(p), func(equivalent broker.Policy) bool { return Same(equivalent, have) })
}

// inPlaceOf returns the keys of want that replace those of another policy. A limit that Warren lifts replaces none that a user chose.
func (a *assessment) inPlaceOf(other *broker.Policy, want broker.Policy) broker.Policy {
	if other != nil && liftsDeliveryLimit(a.p) && !IsUnlimited(other.Definition[keyDeliveryLimit]) {
		return withoutDeliveryLimit(want)
	}
	return a.withImpliedKeys(want)
}

// withImpliedKeys adds the keys that deadLetter replaces without writing them, so that a queue does not count as losing them.
func (a *assessment) withImpliedKeys(want broker.Policy) broker.Policy {
	if want.Definition[keyExchange] == nil {
		return want
	}

	want.Definition = maps.Clone(want.Definition)
	if a.want.collects() {
		want.Definition[keyRoutingKey] = a.want.DeadLetter.Binding.RoutingKey
	}
	if addsDeliveryLimit(a.p) {
		want.Definition[keyDeliveryLimit] = int64(usualDeliveryLimit)
	}
	return want
}

// DeadLettersAs reports whether the broker's policy already uses the wanted dead-letter objects, and these are recorded.
func (r Rendered) DeadLettersAs(stored broker.Policy, recorded []v1alpha1.OwnedDeadLetter) bool {
	sameRoute := same(stored.Definition, r.Policy.Definition, keyExchange) && same(stored.Definition, r.Policy.Definition, keyRoutingKey)
	return sameRoute && slices.ContainsFunc(recorded, func(record v1alpha1.OwnedDeadLetter) bool { return isPresent(record, r.DeadLetter) })
}
