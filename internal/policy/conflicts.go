package policy

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// conflict is a way in which a key that the user wrote works against the arguments of a queue.
type conflict struct {
	key string
	// affects reports whether the definition has this effect on the queue.
	affects func(queue *broker.Queue, definition map[string]any) bool
	// effect follows the key and its value in a sentence. Its placeholder takes the queues.
	effect string
	remedy string
	// silentLoss is true if the queue loses messages unnoticed for as long as the conflict lasts.
	silentLoss bool
}

const raiseOrExclude = "raise the value, exclude those queues from the pattern"

var conflicts = []conflict{
	{
		key: keyRoutingKey, affects: redirectsDeadLetters, silentLoss: true,
		effect: "is combined with the x-dead-letter-exchange of %s, which drops the messages if it has no binding for that key",
		remedy: "remove the routing key, exclude those queues from the pattern",
	},
	{
		key: keyMessageTTL, affects: expiresEarlier, remedy: raiseOrExclude,
		effect: "drops or releases the messages of %s earlier than x-message-ttl or x-dead-letter-exchange alone",
	},
	{
		key: keyDeliveryLimit, affects: lowersDeliveryLimit, remedy: raiseOrExclude,
		effect: "drops or dead-letters the messages of %s before x-delivery-limit is reached",
	},
	{
		key: keyOverflow, affects: dropsInsteadOfRejecting, silentLoss: true,
		effect: "overrides x-overflow reject-publish of %s, so the oldest messages are dropped at the limit and dead-lettering is at most once",
		remedy: "use RejectPublish, exclude those queues from the pattern",
	},
	{
		key: keyOverflow, affects: deadLettersNewest,
		effect: "dead-letters or drops the newest messages of %s, whose own length limit keeps them",
		remedy: "remove the overflow, exclude those queues from the pattern",
	},
	{
		key: "consumer-timeout", affects: belowArgument("consumer-timeout"), remedy: raiseOrExclude,
		effect: "takes messages from the consumers of %s before x-consumer-timeout has passed",
	},
	{
		key: "delayed-retry-min", affects: belowArgument("delayed-retry-min"), remedy: raiseOrExclude,
		effect: "releases the messages of %s before x-delayed-retry-min has passed",
	},
	{
		key: "delayed-retry-max", affects: belowArgument("delayed-retry-max"), remedy: raiseOrExclude,
		effect: "releases the messages of %s before x-delayed-retry-max has passed",
	},
	{
		key: "delayed-retry-type", affects: delaysFewer,
		effect: "releases messages of %s at once that x-delayed-retry-type delays",
		remedy: "use the type All, exclude those queues from the pattern",
	},
}

func redirectsDeadLetters(queue *broker.Queue, definition map[string]any) bool {
	return keepsRoutingKeys(queue) && ownArgument(queue, keyExchange) != definition[keyExchange]
}

func expiresEarlier(queue *broker.Queue, definition map[string]any) bool {
	if own := ownArgument(queue, keyMessageTTL); own != nil {
		return lowerOf(definition[keyMessageTTL], own)
	}

	// A delay queue can leave the TTL to each message.
	return ownArgument(queue, keyExchange) != nil
}

func dropsInsteadOfRejecting(queue *broker.Queue, definition map[string]any) bool {
	return queue.Type == broker.Quorum && ownArgument(queue, keyOverflow) == rejectPublish && definition[keyOverflow] != rejectPublish
}

func deadLettersNewest(queue *broker.Queue, definition map[string]any) bool {
	return queue.Type == broker.Classic && dropsAtOwnLimit(queue) && definition[keyOverflow] == rejectPublishDLX
}

func belowArgument(key string) func(*broker.Queue, map[string]any) bool {
	return func(queue *broker.Queue, definition map[string]any) bool {
		return lowerOf(definition[key], ownArgument(queue, key))
	}
}

func delaysFewer(queue *broker.Queue, definition map[string]any) bool {
	const key = "delayed-retry-type"
	own := ownArgument(queue, key)
	if own == nil || own == "disabled" {
		return false
	}
	return definition[key] != "all" && definition[key] != own
}

// addConflicts names the keys of the user that work against queue arguments. A write that would bring such a key to a queue needs
// acceptDataLoss. A queue that has the key already, because it was declared later, is reported.
func (a *assessment) addConflicts(dangers *Dangers) {
	definition := broker.MergeOperator(a.want.Policy.Definition, a.want.operator())
	if addsDeliveryLimit(a.p) || liftsDeliveryLimit(a.p) {
		delete(definition, keyDeliveryLimit)
	}

	for _, c := range conflicts {
		if definition[c.key] != nil {
			a.addConflict(dangers, c, definition)
		}
	}
	if definition[keyOverflow] == rejectPublish {
		a.addRejections(dangers, definition)
	}
	a.addDroppedDeadLetters(dangers)
	a.addRoutingKeyWarnings(dangers)
}

func (a *assessment) addConflict(dangers *Dangers, c conflict, definition map[string]any) {
	affected := func(o outlook) bool { return c.affects(o.queue, definition) }
	hasKey := func(o outlook) bool { return same(o.queue.EffectiveDefinition, definition, c.key) }
	describe := func(counts func(outlook) bool) string {
		n, examples := a.count(func(o outlook) bool { return affected(o) && counts(o) })
		if n == 0 {
			return ""
		}
		return fmt.Sprintf("%s %v ", c.key, definition[c.key]) + fmt.Sprintf(c.effect, queuesOf(n, examples))
	}
	problem := func(description string) *status.Problem {
		message := description + ": " + c.remedy + ", or set acceptDataLoss: true"
		return &status.Problem{Reason: v1alpha1.ReasonNeedsAcceptDataLoss, Message: message}
	}

	present := describe(hasKey)
	if present != "" {
		dangers.Warnings = append(dangers.Warnings, present)
	}
	if a.p.Spec.AcceptDataLoss {
		return
	}

	if present != "" && c.silentLoss {
		dangers.Ongoing = problem(present)
	}
	if coming := describe(func(o outlook) bool { return !hasKey(o) }); coming != "" {
		dangers.Refusals = append(dangers.Refusals, *problem(coming + a.cannotTell()))
	}
}

// addRejections names the queues that reject new messages at their own limit, although their arguments keep the newest.
func (a *assessment) addRejections(dangers *Dangers, definition map[string]any) {
	rejection := conflict{
		key:    keyOverflow,
		effect: "makes %s reject new messages at a length limit of the queue's own, instead of dropping the oldest",
		remedy: "confirm it with limits.overflow: RejectPublish, exclude those queues from the pattern",
	}

	// At-least-once dead-lettering and a lower hard limit leave no room for an exemption, so the user has to choose.
	unconfirmed := !specifies(a.p, keyOverflow)
	chosenStrategy := definition[keyStrategy] == atLeastOnce && !addsStrategy(a.p)
	rejection.affects = func(queue *broker.Queue, _ map[string]any) bool {
		if !dropsAtOwnLimit(queue) {
			return false
		}
		rejectsNow := queue.EffectiveDefinition[keyOverflow] == rejectPublish
		unavoidable := chosenStrategy || belowOwnLimits(queue, a.want.operator())
		return rejectsNow || (unconfirmed && unavoidable)
	}
	a.addConflict(dangers, rejection, definition)
}

// addRoutingKeyWarnings names the queues whose dead letters arrive only with a routing key that they do not declare.
func (a *assessment) addRoutingKeyWarnings(dangers *Dangers) {
	n, examples := a.count(func(o outlook) bool { return slices.Contains(o.queue.Exempt, keyRoutingKey) })
	if n > 0 {
		dangers.Warnings = append(dangers.Warnings, fmt.Sprintf("the x-dead-letter-exchange of %s needs a routing key, which an exemption supplies; "+
			"a new queue of this kind can lose dead-lettered messages: set deadLetter.routingKey, or declare x-dead-letter-routing-key", queuesOf(n, examples)))
	}
	if !a.want.collects() {
		return
	}

	dead := a.want.DeadLetter
	exchange := topology.FindExchange(a.v.Exchanges, dead.Exchange.Name)
	n, examples = a.count(func(o outlook) bool {
		namesExchange := keepsRoutingKeys(o.queue) && ownArgument(o.queue, keyExchange) == dead.Exchange.Name
		return namesExchange && a.guard.routingKeyFor(o.queue) == ""
	})
	if n > 0 && exchange != nil && routesByKey(exchange) {
		dangers.Warnings = append(dangers.Warnings, fmt.Sprintf("the x-dead-letter-exchange of %s routes messages by their own routing keys, and can drop "+
			"those that match no binding: set deadLetter.routingKey to send them to %q", queuesOf(n, examples), dead.Queue.Name))
	}
}

// withoutOwnLimit removes the length settings from the outlook of a queue that is exempt from the policy's, and so behaves as it was declared.
func (a *assessment) withoutOwnLimit(queue *broker.Queue, settings map[string]any) map[string]any {
	if !a.guard.keepsOwnLimit(queue, a.guard.added) {
		return settings
	}

	// Under a new pattern that only the broker can evaluate, the queue has the policy's limits until the broker has reported the match.
	stored := topology.Find(a.v.Policies, a.want.Policy.Name)
	if stored != nil && stored.Pattern != a.want.Policy.Pattern {
		if _, known := topology.NewMatcher(a.want.Policy.Pattern).Match(queue.Name); !known {
			return settings
		}
	}

	rest := broker.NormalizeDefinition(settings)
	for _, key := range lengthKeys {
		delete(rest, key)
	}
	return rest
}
