package topology

import (
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// AlternateExchange is the argument and the policy key that name an alternate exchange.
const AlternateExchange = "alternate-exchange"

// FindExchange returns the named exchange of a listing; nil for none.
func FindExchange(exchanges []broker.Exchange, name string) *broker.Exchange {
	for i := range exchanges {
		if exchanges[i].Name == name && name != "" {
			return &exchanges[i]
		}
	}
	return nil
}

// AlternateOf is the exchange that gets what no binding of an exchange takes.
func AlternateOf(e broker.Exchange, v Vhost) (string, bool) {
	return alternateOf(&e, func(name string) *broker.Policy { return Find(v.Policies, name) })
}

func alternateOf(e *broker.Exchange, policyNamed func(string) *broker.Policy) (string, bool) {
	if rest, given := e.Arguments[AlternateExchange].(string); given {
		return rest, true
	}
	if e.Policy == nil {
		return "", false
	}
	if p := policyNamed(*e.Policy); p != nil {
		rest, given := p.Definition[AlternateExchange].(string)
		return rest, given
	}
	return "", false
}

// Surely tells whether a binding takes a message with this routing key, whatever its headers are.
func Surely(kind string, b broker.Binding, key *string) bool {
	switch kind {
	case "fanout":
		return true
	case "direct":
		return key != nil && *key == b.RoutingKey
	case "topic":
		return b.RoutingKey == "#" || key != nil && topicMatches(b.RoutingKey, *key)
	case "headers":
		for argument := range b.Arguments {
			if argument != "x-match" {
				return false
			}
		}
		return b.Arguments["x-match"] == nil || b.Arguments["x-match"] == "all"
	}
	return false
}

// Never tells whether a binding takes no message with this routing key.
func Never(kind string, b broker.Binding, key *string) bool {
	return key != nil && (kind == "direct" || kind == "topic") && !Surely(kind, b, key)
}

// topicMatches works on words between dots: * is one of them, # any number.
func topicMatches(pattern, key string) bool {
	words := strings.Split(key, ".")
	// reached[i]: the pattern so far takes the first i words.
	reached := make([]bool, len(words)+1)
	reached[0] = true
	for _, part := range strings.Split(pattern, ".") {
		next := make([]bool, len(words)+1)
		for i := range reached {
			if part == "#" {
				next[i] = reached[i] || i > 0 && next[i-1]
			} else {
				next[i] = i > 0 && reached[i-1] && (part == "*" || part == words[i-1])
			}
		}
		reached = next
	}
	return reached[len(words)]
}
