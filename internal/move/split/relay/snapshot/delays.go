package snapshot

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// KeepDelays marks the queues without consumers, and the sites on which their messages are left to expire.
func (Builder) KeepDelays(queues map[*Queue][]*Site) {
	for q, sites := range queues {
		q.Unconsumed = true
		q.expiresOn = sites

		// Those messages are yet to be routed there.
		for _, s := range sites {
			s.Retired = false
		}
	}
}

// ExpiresOn reports whether the copy on a site becomes a relay only after its messages have expired.
func (q *Queue) ExpiresOn(s *Site) bool { return slices.Contains(q.expiresOn, s) }

// DelayOf returns how a queue would expire messages on a readable site if it were not a relay.
func (s *Site) DelayOf(q *broker.Queue) split.Delay {
	ordinary := *q
	if names := s.Parent.Names; names.OwnsPolicy(q.Policy) || names.OwnsPolicy(q.OperatorPolicy) {
		ordinary.EffectiveDefinition = nil
	}

	// Without its exchange, the queue drops what expires.
	delay := split.DelayOf(s.WithDefinition(&ordinary))
	if delay.Exchange != "" && s.Exchange(delay.Exchange) == nil {
		return split.Delay{}
	}
	return delay
}

// DelaysEverywhere reports whether a queue has no consumer, and every readable site dead-letters its messages after a TTL.
func (q *Queue) DelaysEverywhere() bool {
	keepsMessages := func(s *Site) bool {
		if q.On(s) == nil {
			return false
		}
		delay := s.DelayOf(q.On(s))
		return !delay.DeadLetters || delay.TTL == nil
	}
	return q.Unconsumed && !q.VHost.AnySite(keepsMessages)
}
