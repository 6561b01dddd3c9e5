package shapes

import (
	"crypto/sha256"
	"fmt"
	"regexp"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

var teams = []string{"orders", "billing", "search", "mail"}

type variants map[string]func(*service)

// traits are applied in this order: the first two decide where a service is, and its name. Every name ends in the service's number.
var traits = []struct {
	name     string
	variants variants
}{
	{"vhosts", vhosts}, {"names", names}, {"type", types}, {"routing", routing}, {"dead-letters", deadLetters},
	{"policies", policies}, {"consumers", consumers}, {"backlog", backlogs}, {"others", others},
}

var vhosts = variants{
	"three":   func(s *service) { s.vhost = fmt.Sprint("vhost", s.number%3) },
	"tenants": func(s *service) { s.vhost = fmt.Sprint("tenant", s.number/10) },
}

var names = variants{
	"own-prefix": func(s *service) { s.name = fmt.Sprintf("app%d.work%d", s.number, s.number) },
	"numbered":   func(s *service) { s.name = fmt.Sprint("w", s.number) },
	"non-ascii":  func(s *service) { s.name = fmt.Sprint("订单.größe", s.number) },
	"hashed": func(s *service) {
		sum := sha256.Sum256([]byte(s.name))
		s.name = fmt.Sprintf("%x-%d", sum[:8], s.number)
	},
}

var types = variants{
	"quorum": func(s *service) { s.main.Type = broker.Quorum },
	"mixed": func(s *service) {
		s.main.Type = []broker.QueueType{broker.Classic, broker.Quorum, broker.Stream}[s.number%7%3]
	},
}

var routing = variants{
	"own":    func(s *service) { s.ownExchange() },
	"direct": func(s *service) { s.bind(s.exchange("work", "direct", nil), s.name, s.name) },
	"topic":  func(s *service) { s.bind(s.exchange("events", "topic", nil), s.name, "*."+s.name+".#") },
	"fanout": func(s *service) { s.bind(s.exchange("all", "fanout", nil), s.name, "") },
	"headers": func(s *service) {
		s.bind(s.exchange("match", "headers", nil), s.name, "")
		s.Bindings[len(s.Bindings)-1].Arguments = map[string]any{"service": s.name}
	},
	"bus": func(s *service) {
		bus := s.exchange("bus", "topic", nil)
		s.forward(s.exchange(s.name+".out", "fanout", nil), bus, "")
		s.forward(bus, s.ownExchange(), s.name+".#")
	},
	"two-way-bus": func(s *service) {
		bus := s.exchange("bus", "topic", nil)
		s.forward(s.ownExchange(), bus, "")
		s.forward(bus, s.ownExchange(), s.name+".#")
	},
	"audited-bus": func(s *service) {
		bus, out := s.exchange("bus", "fanout", nil), s.exchange(s.name+".out", "topic", nil)
		s.bind(out, s.queue(s.name+".audit", nil), "audit.#")
		s.forward(out, bus, "#")
		s.forward(bus, s.ownExchange(), "")
	},
	"chain": func(s *service) {
		if own := s.ownExchange(); s.previous != nil {
			s.forward(s.previous.ownExchange(), own, "")
		}
	},
	"alternates": func(s *service) {
		var arguments map[string]any
		if s.previous != nil {
			arguments = map[string]any{"alternate-exchange": s.previous.name + ".try"}
		}
		s.bind(s.exchange(s.name+".try", "direct", arguments), s.name, s.name)
	},
}

var deadLetters = variants{
	"own-queue": func(s *service) {
		s.bind(s.exchange("dead", "direct", nil), s.queue(s.name+".dead", nil), s.name)
		s.deadLetters("dead", s.name)
	},
	"topic": func(s *service) {
		s.bind(s.exchange("dead", "topic", nil), s.queue(s.name+".dead", nil), s.name+".#")
		s.deadLetters("dead")
	},
	"one-queue": func(s *service) {
		if s.previous == nil {
			s.bind(s.exchange("dead", "topic", nil), s.queue("dead-letters", nil), "#")
		}
		s.deadLetters("dead", s.name)
	},
	"own-exchange": func(s *service) { s.deadLetters(s.exchange(s.name+".out", "fanout", nil)) },
	"retry": func(s *service) {
		back := map[string]any{"x-message-ttl": int64(5000), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": s.name}
		s.deadLetters("", s.queue(s.name+".retry", back))
	},
	"chain": func(s *service) {
		if s.previous != nil {
			s.deadLetters("", s.previous.name)
		}
	},
	"missing": func(s *service) { s.deadLetters(s.name + ".gone") },
}

var policies = variants{
	"one": func(s *service) {
		s.policy(broker.Policy{VHost: s.vhost, Name: "all", Pattern: ".*", ApplyTo: broker.ApplyToAll,
			Definition: map[string]any{"max-length-bytes": int64(1 << 30)}})
	},
	"exact":    func(s *service) { s.policy(s.policyOf("^" + regexp.QuoteMeta(s.name) + "$")) },
	"prefix":   func(s *service) { s.policy(s.policyOf("^" + regexp.QuoteMeta(s.name) + `(\..*)?$`)) },
	"suffix":   func(s *service) { s.policy(s.policyOf(fmt.Sprintf("[^0-9]%d$", s.number))) },
	"any-case": func(s *service) { s.policy(s.policyOf("(?i)^(" + regexp.QuoteMeta(s.name) + "|unused)$")) },
	"operator": func(s *service) {
		s.OperatorPolicies = append(s.OperatorPolicies, s.policyOf("^"+regexp.QuoteMeta(s.name)+"$"))
	},
	"exchanges": func(s *service) {
		p := s.policyOf("^" + regexp.QuoteMeta(s.ownExchange()) + "$")
		p.ApplyTo = broker.ApplyToExchanges
		p.Definition = map[string]any{"alternate-exchange": s.exchange("unroutable", "fanout", nil)}
		s.policy(p)
	},
}

var consumers = variants{
	"own":      func(s *service) { s.consume(s.name, s.name) },
	"monolith": func(s *service) { s.consume("monolith", s.name) },
	"groups": func(s *service) {
		for replica := range 3 {
			s.consume(fmt.Sprint(s.number/40, "/", replica), s.name)
		}
	},
	"subscribers": func(s *service) {
		temporary := broker.Queue{VHost: s.vhost, Name: fmt.Sprint("amq.gen-", s.number), Type: broker.Classic, Exclusive: true, AutoDelete: true}
		s.Queues = append(s.Queues, temporary)
		s.bind(s.exchange("notices", "topic", nil), temporary.Name, s.name+".*")
		s.consume(s.name, s.name)
		s.consume(s.name, temporary.Name)
	},
}

var backlogs = variants{
	"all":  func(s *service) { s.main.Ready = new(int64(200_000)) },
	"some": func(s *service) { s.main.Ready = new(int64(s.number % 5 * 20_000)) },
}

var others = variants{
	"users": func(s *service) {
		user, own := fmt.Sprint("user", s.number), "^"+regexp.QuoteMeta(s.name)
		s.Users = append(s.Users, definitions.User{Name: user})
		s.Permissions = append(s.Permissions, definitions.Permission{User: user, VHost: s.vhost, Configure: own, Write: own, Read: own})
	},
	"shovels": func(s *service) {
		s.Parameters = append(s.Parameters, definitions.Parameter{VHost: s.vhost, Component: "shovel", Name: fmt.Sprint("shovel", s.number),
			Value: map[string]any{"src-uri": "amqp://", "src-exchange": s.ownExchange(), "dest-uri": "amqp://", "dest-queue": "archive"}})
	},
}
