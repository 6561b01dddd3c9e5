package policy

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// MadeFor is the argument of exchanges and queues that Warren made; its value is the QueuePolicy that first wanted them. The
// broker keeps arguments that it does not know, and does not compare them when somebody declares the same again.
const MadeFor = ownership.MadeFor

// deadLetterKeys give the keys of spec.deadLetter.
func deadLetterKeys(spec *v1alpha1.QueuePolicySpec, c broker.Capabilities) ([]setting, error) {
	dead := spec.DeadLetter
	if dead == nil {
		return nil, nil
	}
	exchange := dead.Exchange
	if usesCollector(dead) {
		exchange = CollectorName(dead.Exchange, dead.Queue)
	}
	keys := []setting{{"dead-letter-exchange", exchange, "deadLetter.exchange"}}
	if dead.RoutingKey != "" {
		keys = append(keys, setting{"dead-letter-routing-key", dead.RoutingKey, "deadLetter"})
	}
	switch dead.Strategy {
	case v1alpha1.AtLeastOnce:
		if !quorumOnly(spec) {
			return nil, invalid("deadLetter.strategy AtLeastOnce is for quorum queues, and RabbitMQ would skip the policy on all others: use replication mode Quorum, or AtMostOnce")
		}
		keys = append(keys, setting{"dead-letter-strategy", "at-least-once", "deadLetter.strategy"})
	case v1alpha1.AtMostOnce:
		if quorumOnly(spec) {
			keys = append(keys, setting{"dead-letter-strategy", "at-most-once", "deadLetter.strategy"})
		}
	}
	return keys, nil
}

// addsStrategy reports whether Warren makes the dead-lettering at least once by default. RabbitMQ allows that only for quorum queues that
// reject messages at their length limit.
func addsStrategy(p *v1alpha1.QueuePolicy) bool {
	dead := p.Spec.DeadLetter
	if dead == nil || dead.Strategy != "" || !quorumOnly(&p.Spec) {
		return false
	}

	raw, err := extraKeys(p)
	if err != nil || raw[keyStrategy] != nil {
		return false
	}
	if limits := p.Spec.Limits; limits != nil && limits.Overflow != "" {
		return limits.Overflow == v1alpha1.RejectPublish
	}
	// A raw length limit drops the oldest messages, unless it has an overflow too.
	return raw[keyOverflow] == rejectPublish || (raw[keyOverflow] == nil && !limitsLength(raw))
}

// quorumOnly tells whether the spec is about quorum queues and no others.
func quorumOnly(spec *v1alpha1.QueuePolicySpec) bool {
	return spec.Replication.Mode == v1alpha1.ReplicationQuorum || spec.ApplyTo == v1alpha1.TargetQuorumQueues
}

// deadRoutingKey is the key with which the dead-letter queue is bound to the exchange.
func deadRoutingKey(dead *v1alpha1.DeadLetterSpec) string {
	if dead.RoutingKey != "" {
		return dead.RoutingKey
	}
	return dead.Queue
}

// DeadLetterOf is what must exist before a policy with spec.deadLetter is sent; nil without one.
func DeadLetterOf(p *v1alpha1.QueuePolicy) (*DeadLetter, error) {
	dead := p.Spec.DeadLetter
	if dead == nil {
		return nil, nil
	}
	vhost := p.Spec.VHost
	made := p.Namespace + "/" + p.Name
	out := &DeadLetter{Exchange: broker.Exchange{VHost: vhost, Name: dead.Exchange, Type: "direct", Durable: true, Arguments: map[string]any{MadeFor: made}}}
	if dead.Queue == "" {
		return out, nil
	}
	if strings.ContainsAny(dead.Queue, "\r\n") || strings.HasPrefix(dead.Queue, "amq.") {
		return nil, invalid("deadLetter.queue %q is not a queue name that RabbitMQ allows clients to declare", dead.Queue)
	}
	if specifies(p, keyRoutingKey) {
		return nil, invalid("definition must not set %q together with deadLetter.queue: use deadLetter.routingKey", keyRoutingKey)
	}
	arguments, err := deadLetterArguments(dead.Limits)
	if err != nil {
		return nil, err
	}
	arguments[MadeFor] = made
	kind := broker.Quorum
	if dead.QueueType == v1alpha1.DeadLetterClassic {
		kind = broker.Classic
	}
	out.Queue = &broker.Queue{VHost: vhost, Name: dead.Queue, Type: kind, Durable: true, Arguments: arguments}
	out.Binding = &broker.Binding{VHost: vhost, Source: dead.Exchange, Destination: dead.Queue, RoutingKey: deadRoutingKey(dead)}
	if usesCollector(dead) {
		out.Collector = &broker.Exchange{VHost: vhost, Name: CollectorName(dead.Exchange, dead.Queue), Type: "fanout", Durable: true,
			Arguments: map[string]any{MadeFor: made}}
	}
	return out, nil
}

func deadLetterArguments(limits *v1alpha1.DeadLetterLimits) (map[string]any, error) {
	arguments := map[string]any{}
	if limits == nil {
		return arguments, nil
	}
	var keys keyList
	keys.whole("x-max-length", limits.MaxLength, "deadLetter.limits.maxLength")
	keys.bytes("x-max-length-bytes", limits.MaxLengthBytes, "deadLetter.limits.maxLengthBytes")
	keys.time("x-message-ttl", limits.MessageTTL, 0, "deadLetter.limits.messageTTL")
	for _, s := range keys.settings {
		arguments[s.key] = s.value
	}
	return arguments, keys.err
}
