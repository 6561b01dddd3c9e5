package movable

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const deliveryLimitKey = "delivery-limit"

// LimitsShovel reports whether a queue may drop the messages that a shovel returns when its connection breaks. The remedy tells the
// user how to lift the limit on the source, or why that is impossible.
func LimitsShovel(queue *broker.Queue, source *topology.Vhost) (remedy string, limited bool) {
	if queue.Type != broker.Quorum {
		return "", false
	}

	// The lowest limit of argument, policy and operator policy applies, and -1 in one of them does not lift that of another.
	argument, hasArgument := queue.Arguments["x-"+deliveryLimitKey].(int64)
	effective, hasKey := queue.EffectiveDefinition[deliveryLimitKey].(int64)
	switch {
	case hasArgument && reachable(argument, source.Capabilities):
		return "no policy can lift its argument x-delivery-limit", true
	case queue.EffectiveDefinition == nil:
		return "wait until the source reports its policies, which may set one", true
	case hasKey && reachable(effective, source.Capabilities):
		return liftInPolicies(queue, source), true
	case hasArgument, hasKey, source.Capabilities.DefaultDeliveryLimit == nil:
		return "", false
	}
	return liftDefault(queue, source), true
}

// reachable reports whether broken connections can exhaust a delivery limit.
func reachable(limit int64, can broker.Capabilities) bool {
	if limit < 0 {
		return !can.UnlimitedDelivery
	}
	return limit < broker.InterimDeliveryLimit
}

// liftInPolicies names every policy that limits the queue. The key has to stay: without it, a policy would begin to apply to classic queues.
func liftInPolicies(queue *broker.Queue, source *topology.Vhost) string {
	limits := func(policy broker.Policy) bool {
		limit, set := policy.Definition[deliveryLimitKey].(int64)
		return set && reachable(limit, source.Capabilities)
	}

	var places []string
	if policy := applied(queue, queue.Policy, source.Policies, source.Capabilities); limits(policy) {
		places = append(places, "policy "+policy.Name)
	}
	if policy := applied(queue, queue.OperatorPolicy, source.OperatorPolicies, source.Capabilities); limits(policy) {
		places = append(places, "operator policy "+policy.Name)
	}
	if len(places) == 0 {
		// The statistics of a queue lag behind a change of its policies.
		places = append(places, "the policies that set it")
	}

	unlimited := broker.InterimDeliveryLimit
	if source.Capabilities.UnlimitedDelivery {
		unlimited = -1
	}
	return fmt.Sprintf("set delivery-limit to %d in %s on the source", unlimited, strings.Join(places, " and "))
}

// liftDefault advises a new policy, because classic queues would skip an existing one that gained the key. Unlike an operator policy,
// every broker accepts it.
func liftDefault(queue *broker.Queue, source *topology.Vhost) string {
	const remedy = "give it a policy with delivery-limit -1 on the source"

	current := applied(queue, queue.Policy, source.Policies, source.Capabilities)
	if current.Name == "" {
		return remedy
	}
	return fmt.Sprintf("%s, with the keys of policy %s and a priority above %d", remedy, current.Name, current.Priority)
}

// applied returns the one among policies that applies to a queue, or the zero value. The name that the broker reports takes precedence.
func applied(queue *broker.Queue, reported *string, policies []broker.Policy, can broker.Capabilities) broker.Policy {
	if reported != nil { // this spares preparing every pattern
		return *cmp.Or(topology.Find(policies, *reported), &broker.Policy{})
	}
	policy, _ := topology.Rank(policies, can).Applying(queue, reported)
	return policy
}
