package follow

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// guard compares what a change of a policy does to the queues of a target with what the source's policies would do on one broker.
type guard struct {
	source, target *VHost
	// originals are the source's queues by name. A relay there has the type that its queue had.
	originals map[string]*broker.Queue
	// oneBroker are the source's policies, and current the target's, with the changes so far.
	oneBroker, current policySet
}

func newGuard(source, target *VHost) *guard {
	g := &guard{source: source, target: target, originals: map[string]*broker.Queue{},
		oneBroker: policiesOf(source), current: policiesOf(target)}
	for i := range source.Queues {
		g.originals[source.Queues[i].Name] = &source.Queues[i]
	}
	return g
}

func (g *guard) apply(key Key, value Value) { g.current = g.current.with(key, value) }

// harm describes how a change could drop messages that one broker would keep; "" if it cannot.
func (g *guard) harm(key Key, value Value) string {
	next := g.current.with(key, value)
	var patterns []topology.Matcher
	for _, set := range []policySet{g.current, next} {
		if p := topology.Find(set.policies[key.Kind], key.Name); p != nil {
			patterns = append(patterns, topology.NewMatcher(p.Pattern))
		}
	}

	for i := range g.target.Queues {
		q := &g.target.Queues[i]
		harm := ""
		switch {
		case !slices.ContainsFunc(patterns, func(m topology.Matcher) bool { return mayMatch(m, q) }):
		case ownership.IsRelay(q):
			harm = harmToRelay(q, key.Kind, value.Policy(key))
		case !ownership.OfQueue(q).IsMove():
			harm = g.harmAtHome(q, key, next)
		}
		if harm != "" {
			return fmt.Sprintf("%s queue %q %s", q.Type, q.Name, harm)
		}
	}
	return ""
}

func harmToRelay(q *broker.Queue, kind Kind, p broker.Policy) string {
	if p.Priority >= link.Priority {
		return "would lose the policy that protects it as a relay"
	}

	shielded := kind == Policy || (q.OperatorPolicy != nil && ownership.OfPolicy(*q.OperatorPolicy) == ownership.Split)
	if limit := split.Limit(p.Definition); limit != "" && !shielded {
		return "is a relay, and would get " + limit
	}
	return ""
}

func (g *guard) harmAtHome(q *broker.Queue, key Key, next policySet) string {
	original := cmp.Or(g.originals[q.Name], q)
	reference := g.oneBroker.settings(original)
	before := g.current.settings(q)
	after := next.settings(q)

	if !reference.known || !after.known {
		equallyUnknown := reference.known == after.known && original.Type == q.Type
		matters := g.oneBroker.mayDrop() || next.mayDrop()
		if equallyUnknown || !matters {
			return ""
		}
		return "matches policies of equal priority, or a pattern that only the broker can evaluate"
	}

	if g.skips(q, original, key, next) {
		return "would not get it, because of its type"
	}
	if harm := after.worseThan(before, reference); harm != "" {
		return harm
	}
	return g.harmOfDistance(q, before, after)
}

// skips reports whether a policy decides what becomes of a queue's messages on one broker, and cannot apply to it on the target.
func (g *guard) skips(q, original *broker.Queue, key Key, next policySet) bool {
	applied, _ := g.oneBroker.rankings[key.Kind].OnQueue(original)
	copied := topology.Find(next.policies[key.Kind], key.Name)
	if applied == nil || copied == nil || applied.Name != key.Name {
		return false
	}
	return concernsMessages(*applied) && !topology.TakesPart(*copied, next.can, q)
}

// harmOfDistance covers the settings that are equal to those of one broker, and depend on something that the target does not see.
func (g *guard) harmOfDistance(q *broker.Queue, before, after settings) string {
	exchange, _ := after.definition[deadLetterExchange].(string)
	fromExchange := func(b broker.Binding) bool { return b.Source == exchange }
	if exchange != "" && !slices.ContainsFunc(g.target.Bindings, fromExchange) && slices.ContainsFunc(g.source.Bindings, fromExchange) {
		return fmt.Sprintf("would dead-letter to exchange %q, which has no binding there", exchange)
	}

	consumed := q.Consumers != nil && *q.Consumers > 0
	if after.limit("expires") < before.limit("expires") && !consumed && definitions.Nature(q) == "" {
		return "has no consumer, and would expire even if applications declare it on another cluster"
	}
	return ""
}
