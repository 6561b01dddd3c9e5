package retries

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// reach is what a user would need for each queue to which it may be able to publish.
type reach map[string]Need

func (r reach) add(need Need, queues ...string) {
	for _, queue := range queues {
		r[queue] = max(r[queue], need)
	}
}

// reachedBy returns the reach of a user among the queues that can have relays.
func (v *VHost) reachedBy(writable topology.Matcher, topics []broker.TopicPermission) reach {
	everyQueue := Nothing
	bound := reach{}
	switch writes, known := writable.Match(defaultExchange); {
	case !known:
		everyQueue = Unknown
	case writes:
		everyQueue = Grant
	default:
		bound = v.reachedByBindings(writable, topics)
	}

	reached := reach{}
	for i := range v.has.Queues {
		q := &v.has.Queues[i]
		relayable := definitions.Nature(q) == "" && !ownership.OfName(q.Name).IsMove()
		ofMQTT := strings.HasPrefix(q.Name, "mqtt-subscription-") // its client cannot name an exchange
		if need := max(everyQueue, bound[q.Name]); relayable && !ofMQTT && need != Nothing {
			reached[q.Name] = need
		}
	}
	return reached
}

func (v *VHost) reachedByBindings(writable topology.Matcher, topics []broker.TopicPermission) reach {
	if v.router == nil {
		v.router = topology.NewRouter(*v.has)
	}

	reached := reach{}
	var possible []*topology.Reach
	visited := map[string]bool{}
	for i := range v.has.Exchanges {
		e := &v.has.Exchanges[i]
		if writes, _ := writable.Match(e.Name); !writes || e.Internal || ownership.OfName(e.Name).IsMove() {
			continue
		}

		if keys := v.permittedKeys(e, topics); !matchesAll(keys) {
			possible = append(possible, v.restricted(e.Name, keys))
			continue
		}
		possible = append(possible, v.router.Possible(e.Name, nil))
		v.addCertain(reached, e.Name, visited)
	}

	// That is every queue behind the exchanges, although the bindings on the way may exclude each other.
	reached.add(Consent, topology.Union(possible...).Names()...)
	return reached
}

// permittedKeys returns the expression for the routing keys with which a user may publish to an exchange.
func (v *VHost) permittedKeys(e *broker.Exchange, topics []broker.TopicPermission) string {
	at := slices.IndexFunc(topics, func(t broker.TopicPermission) bool { return t.VHost == v.has.Name && t.Exchange == e.Name })
	if at < 0 || e.Type != "topic" {
		return ".*"
	}
	return topics[at].Write
}

// addCertain adds the queues that are bound to an exchange directly or through fanouts. A publisher can always match one binding.
func (v *VHost) addCertain(reached reach, exchange string, visited map[string]bool) {
	visited[exchange] = true
	for _, fan := range v.router.Fans(exchange) {
		reached.add(Grant, fan.Queues...)
		for _, name := range fan.Exchanges {
			if next := v.router.Exchange(name); next != nil && next.Type == "fanout" && !visited[name] {
				v.addCertain(reached, name, visited)
			}
		}
	}
}

// restricted returns the queues behind a topic exchange that may get one of the permitted keys. An inlet would accept every key.
func (v *VHost) restricted(exchange, keys string) *topology.Reach {
	var parts []*topology.Reach
	for _, fan := range v.router.Fans(exchange) {
		if !mayOverlap(keys, fan.Binding.RoutingKey) {
			continue
		}
		parts = append(parts, &topology.Reach{Queues: fan.Queues})
		for _, name := range fan.Exchanges {
			parts = append(parts, v.router.Possible(name, nil))
		}
	}
	return topology.Union(parts...)
}

// mayOverlap is false only if no routing key can match both a permission and a binding. It compares their literal beginnings.
func mayOverlap(permitted, bindingKey string) bool {
	if matchesNothing(permitted) {
		return false
	}
	rest, anchored := strings.CutPrefix(permitted, "^")
	if !anchored || strings.Contains(rest, "|") {
		return true
	}

	literal := before(rest, `\.[({*+?$`)
	lastIsOptional := literal != "" && strings.IndexAny(rest, "*?{") == len(literal)
	if lastIsOptional {
		literal = literal[:len(literal)-1]
	}
	word := before(bindingKey, ".*#")
	return strings.HasPrefix(word, literal) || strings.HasPrefix(literal, word)
}

// before returns the text up to the first of some characters.
func before(text, characters string) string {
	if at := strings.IndexAny(text, characters); at >= 0 {
		return text[:at]
	}
	return text
}
