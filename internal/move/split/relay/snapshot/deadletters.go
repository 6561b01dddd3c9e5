package snapshot

import (
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// DeadLetters is where the dead letters of a vhost's queues can go.
type DeadLetters struct {
	// Reach has the receivers of each queue that has a dead-letter exchange.
	Reach     map[string]*topology.Reach
	Receivers map[string]bool
}

// DeadLetters follows the dead-letter route that each queue has at its home.
func (v *VHost) DeadLetters() DeadLetters {
	return v.deadLettersFrom(func(q *Queue) *Site { return q.Home })
}

// findDeadLetterReceivers notes on each site which queues get dead letters from the copies there that keep their messages.
func (v *VHost) findDeadLetterReceivers() {
	for _, s := range v.Readable() {
		s.deadLetterReceivers = v.deadLettersFrom(func(q *Queue) *Site {
			if q.Relayed(s) && !s.Consumed(q.Name) {
				return nil
			}
			return s
		}).Receivers
	}
}

// GetsDeadLettersOn reports whether another queue of a site can dead-letter into its copy there.
func (q *Queue) GetsDeadLettersOn(s *Site) bool {
	// A dead letter that keeps its routing key reaches any queue through the default exchange.
	return s.deadLetterReceivers[q.Name] || s.deadLetterReceivers[""]
}

// deadLettersFrom follows the dead-letter route of one copy of each queue. siteOf returns nil to leave a queue out.
func (v *VHost) deadLettersFrom(siteOf func(*Queue) *Site) DeadLetters {
	dead := DeadLetters{Reach: map[string]*topology.Reach{}, Receivers: map[string]bool{}}
	routers := map[*Site]*topology.Router{}
	visited := topology.Visited{}

	for _, q := range v.Queues {
		s := siteOf(q)
		if s == nil {
			continue
		}
		exchange, set := Setting(q.On(s), "dead-letter-exchange")
		if !set {
			continue
		}
		if routers[s] == nil {
			routers[s] = topology.NewRouter(*s.Vhost)
		}

		dead.Reach[q.Name] = deadLetterReach(routers[s], q.On(s), exchange)
		for name := range visited.Queues(dead.Reach[q.Name]) {
			dead.Receivers[name] = true
		}
	}
	return dead
}

// deadLetterReach returns the queues that may get what a queue dead-letters to an exchange.
func deadLetterReach(router *topology.Router, q *broker.Queue, exchange string) *topology.Reach {
	// Without a key, the default exchange leads to the empty name, which stands for any queue.
	key, hasKey := Setting(q, "dead-letter-routing-key")
	if hasKey || exchange == "" {
		return router.Possible(exchange, &key)
	}
	return router.Possible(exchange, nil)
}

// Setting reports whether a queue has a policy key, or the argument for it. The text is empty if its value is a number.
func Setting(q *broker.Queue, key string) (text string, set bool) {
	if q == nil {
		return "", false
	}

	value, set := q.Arguments["x-"+key]
	if !set {
		value, set = q.EffectiveDefinition[key]
	}
	text, _ = value.(string)
	return text, set
}
