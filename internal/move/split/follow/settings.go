package follow

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	deadLetterExchange = "dead-letter-exchange"
	deadLetterKey      = "dead-letter-routing-key"
	deliveryLimit      = "delivery-limit"
)

// policySet is the policies and operator policies of a vhost, without those of relays.
type policySet struct {
	can      broker.Capabilities
	policies map[Kind][]broker.Policy
	rankings map[Kind]*topology.Ranking
}

func policiesOf(v *VHost) policySet {
	s := policySet{can: v.Capabilities, policies: map[Kind][]broker.Policy{}, rankings: map[Kind]*topology.Ranking{}}
	ofRelays := func(p broker.Policy) bool { return ownership.OfPolicy(p.Name) == ownership.Split }

	for kind, all := range map[Kind][]broker.Policy{Policy: v.Policies, OperatorPolicy: v.OperatorPolicies} {
		s.policies[kind] = slices.DeleteFunc(slices.Clone(all), ofRelays)
		s.rankings[kind] = topology.Rank(s.policies[kind], s.can)
	}
	return s
}

// with returns the set after a write.
func (s policySet) with(key Key, value Value) policySet {
	all := slices.DeleteFunc(slices.Clone(s.policies[key.Kind]), func(p broker.Policy) bool { return p.Name == key.Name })
	if value != Absent {
		all = append(all, value.Policy(key))
	}

	next := policySet{can: s.can, policies: maps.Clone(s.policies), rankings: maps.Clone(s.rankings)}
	next.policies[key.Kind] = all
	next.rankings[key.Kind] = topology.Rank(all, s.can)
	return next
}

func (s policySet) mayDrop() bool {
	return slices.ContainsFunc(slices.Concat(s.policies[Policy], s.policies[OperatorPolicy]), concernsMessages)
}

func concernsMessages(p broker.Policy) bool {
	has := func(key string) bool { return p.Definition[key] != nil }
	return has(deliveryLimit) || slices.ContainsFunc(definitions.MessageKeys, has)
}

// settings are those of a queue, from its policies, its arguments and the broker's defaults.
type settings struct {
	queueType  broker.QueueType
	definition map[string]any
	// known is false if only the broker can tell which policy applies.
	known bool
}

func (s policySet) settings(q *broker.Queue) settings {
	out := settings{queueType: q.Type, known: true}
	applied := map[Kind]map[string]any{}
	for kind, ranking := range s.rankings {
		p, known := ranking.OnQueue(q)
		out.known = out.known && known
		if p != nil {
			applied[kind] = p.Definition
		}
	}

	out.definition = broker.WithArguments(q.Type, q.Arguments, broker.MergeOperator(applied[Policy], applied[OperatorPolicy]))
	limited := out.definition[deliveryLimit] != nil || q.Arguments["x-"+deliveryLimit] != nil
	if q.Type == broker.Quorum && !limited && s.can.DefaultDeliveryLimit != nil {
		out.definition[deliveryLimit] = int64(*s.can.DefaultDeliveryLimit)
	}
	return out
}

// limit returns the value of a key from which the queue drops messages. A length at which it rejects them drops none.
func (s settings) limit(key string) int64 {
	overflow := s.definition["overflow"]
	rejects := overflow == "reject-publish" || (overflow == "reject-publish-dlx" && s.queueType == broker.Classic)
	if rejects && strings.HasPrefix(key, "max-length") {
		return math.MaxInt64
	}

	value, set := s.definition[key].(int64)
	if !set || value < 0 {
		return math.MaxInt64
	}
	return value
}

func (s settings) sameDeadLetters(other settings) bool {
	return s.definition[deadLetterExchange] == other.definition[deadLetterExchange] && s.definition[deadLetterKey] == other.definition[deadLetterKey]
}

// worseThan describes what a queue would drop that it keeps today, and would keep on one broker; "" for nothing.
func (s settings) worseThan(today, oneBroker settings) string {
	tightened := false
	for _, key := range split.LimitKeys {
		limit := s.limit(key)
		if limit < min(today.limit(key), oneBroker.limit(key)) {
			return fmt.Sprintf("would drop messages at %s %d", key, limit)
		}
		tightened = tightened || limit < today.limit(key)
	}

	exchange := oneBroker.definition[deadLetterExchange]
	strays := exchange != nil && !s.sameDeadLetters(oneBroker)
	if strays && (tightened || !s.sameDeadLetters(today)) {
		return fmt.Sprintf("would not dead-letter to exchange %q as on the source", exchange)
	}
	return ""
}
