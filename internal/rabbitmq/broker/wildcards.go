package broker

import (
	"fmt"
	"slices"
	"strings"
)

// mostWildcards is how many words of a binding key may be # where Capabilities.LimitsWildcards.
const mostWildcards = 2

// The rule on wildcards and the way out, for every message about such a binding.
const (
	WildcardRule   = "From RabbitMQ 4.3.5, a topic exchange rejects a binding key with more than two # wildcards."
	WildcardRemedy = "Have the applications bind with keys that have at most two, and then remove the old bindings."
)

// builtInTopics are the topic exchanges that the broker and its plugins declare. No definitions export has them.
var builtInTopics = []string{"amq.topic", "amq.rabbitmq.trace", "amq.rabbitmq.log", "amq.rabbitmq.event"}

// HasManyWildcards reports whether a key would exceed the limit on a topic exchange. Only a whole word between dots is a wildcard.
func HasManyWildcards(key string) bool {
	wildcards := 0
	for word := range strings.SplitSeq(key, ".") {
		if word == "#" {
			wildcards++
		}
	}
	return wildcards > mostWildcards
}

// ExceedsWildcards reports whether a binding exceeds the limit. exchanges are those of its vhost.
func (b Binding) ExceedsWildcards(exchanges []Exchange) bool {
	if !HasManyWildcards(b.RoutingKey) {
		return false
	}

	isTopicSource := func(e Exchange) bool { return e.Name == b.Source && e.Type == "topic" }
	return slices.Contains(builtInTopics, b.Source) || slices.ContainsFunc(exchanges, isTopicSource)
}

// RejectsBinding reports whether this version rejects a binding for its key. exchanges are those of its vhost.
func (c Capabilities) RejectsBinding(b Binding, exchanges []Exchange) bool {
	return c.LimitsWildcards && b.ExceedsWildcards(exchanges)
}

// Route names a binding within its vhost.
func (b Binding) Route() string {
	return fmt.Sprintf("%q from %s to %s", b.RoutingKey, b.Source, b.Destination)
}
