package split

import (
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// FederationPlugins are needed on a cluster whose subscribers get the messages of other clusters.
var FederationPlugins = []string{"rabbitmq_federation", "rabbitmq_federation_management"}

// LinkPlugins are those without which the target of a split with relays would miss messages.
func LinkPlugins() []string { return slices.Concat(ShovelPlugins, FederationPlugins) }

// HasAll reports whether a cluster with these plugins has all that are wanted.
func HasAll(plugins, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(plugins, name) })
}

// Internal reports whether Warren or federation created an exchange or a queue for its own use.
func Internal(name string) bool {
	return ownership.OfName(name).IsMove() || strings.HasPrefix(name, "federation: ")
}

// Unfederable returns why federation cannot bring a subscriber the messages of its binding; "" if it can. own is the user's policy for
// the exchange, or nil.
func Unfederable(e *broker.Exchange, b broker.Binding, own *broker.Policy) string {
	switch match, _ := b.Arguments["x-match"].(string); {
	case !slices.Contains(StandardTypes, e.Type):
		return "its type comes with a plugin"
	case strings.HasSuffix(match, "-with-x"):
		return "a binding matches x- headers"
	case FederationKey(DefinitionOf(own)) != "":
		return "policy " + own.Name + " federates it already"
	}
	return ""
}

// generatedWord matches a word of a routing key that holds a UUID, a long hexadecimal number, or the end of a generated queue name.
var generatedWord = regexp.MustCompile(`(?i)[0-9a-f]{8}-[0-9a-f]{4}-|[0-9a-f]{16}|^gen-.{22}$`)

// Generated reports whether a name has a part that was made for one process.
func Generated(name string) bool { return generatedWord.MatchString(name) }

// EveryKey is the topic pattern that matches all routing keys.
const EveryKey = "#"

// ReplyPattern returns the topic pattern of the keys of all callers, if the binding of a temporary queue has a key that was made for one
// caller; "" otherwise. A key that is just the name of the queue shows no pattern.
func ReplyPattern(e *broker.Exchange, b broker.Binding) string {
	if (e.Type != "direct" && e.Type != "topic") || strings.ContainsAny(b.RoutingKey, "*#") {
		return ""
	}
	words := strings.Split(b.RoutingKey, ".")
	for i, word := range words {
		if generatedWord.MatchString(word) {
			words[i] = "*"
		}
	}
	switch {
	case slices.Contains(words, "*"):
		return strings.Join(words, ".")
	case e.Type == "direct" && b.RoutingKey == b.Destination:
		return EveryKey
	}
	return ""
}

// FederationKey returns a key with which a policy definition federates; "" for none.
func FederationKey(definition map[string]any) string {
	for key := range definition {
		if strings.HasPrefix(key, "federation-upstream") {
			return key
		}
	}
	return ""
}

// DefinitionOf returns nil for no policy.
func DefinitionOf(p *broker.Policy) map[string]any {
	if p == nil {
		return nil
	}
	return p.Definition
}
