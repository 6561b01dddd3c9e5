package copies

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A relay has the arguments of its queue, so that applications can declare it. With x-expires it would be deleted while its link is down,
// with x-message-ttl its messages would expire meanwhile, and with x-delivery-limit it would drop what the link has to return. So a
// shovel within the cluster, the intake, empties such a relay at once into an outbox without those arguments, and the link takes the
// messages from there. A length limit only makes a relay reject, which is no use for dead letters.
//
// A mirrored relay gets an outbox too if its link would otherwise take one message at a time. That outbox is a quorum queue, and only
// the intake needs to be cancelled when a mirror takes over.

// UsesOutbox reports whether the relay of a queue on a readable site has an outbox or is to get one, while the queue has this home.
func (r *Result) UsesOutbox(q *snapshot.Queue, s, home *snapshot.Site) bool {
	relay := r.CopyOn(q, s)
	if relay == nil || !s.Shovelling {
		return false
	}

	rejectsDeadLetters := relay.Type == broker.Classic && split.LimitsLength(relay) && q.GetsDeadLettersOn(s)
	dropsMessages := split.NeedsOutbox(s.WithDefinition(relay)) != "" || rejectsDeadLetters
	return s.Outbox(q.Name) != nil || dropsMessages || r.Slowed(q, s, home)
}

// Slowed reports whether a link from the copy of a queue on a readable site to this home would take one message at a time.
func (r *Result) Slowed(q *snapshot.Queue, s, home *snapshot.Site) bool {
	if home.Key == snapshot.Source || !home.Readable() {
		return false
	}
	return !home.Capabilities.ShovelsCancelOnFailover && s.Mirrored(r.CopyOn(q, s))
}

// OutboxOn returns the outbox that a site has for a relay with this home, or is to get.
func (r *Result) OutboxOn(q *snapshot.Queue, s, home *snapshot.Site) *broker.Queue {
	if outbox := s.Outbox(q.Name); outbox != nil {
		return outbox
	}

	relay := r.CopyOn(q, s)
	outbox := &broker.Queue{VHost: q.VHost.Name, Name: q.OutboxName(), Type: relay.Type, Durable: true, Arguments: maps.Clone(relay.Arguments)}
	if r.Slowed(q, s, home) {
		outbox.Type = broker.Quorum
		outbox.Arguments = map[string]any{}
		for _, key := range []string{"x-dead-letter-exchange", "x-dead-letter-routing-key"} { // for messages that expire there
			if value, given := relay.Arguments[key]; given {
				outbox.Arguments[key] = value
			}
		}
	}

	maps.DeleteFunc(outbox.Arguments, func(key string, _ any) bool {
		return key == "x-single-active-consumer" || slices.Contains(split.LimitKeys, strings.TrimPrefix(key, "x-"))
	})
	return outbox
}

// RelayAndOutbox returns those of the two that a queue has on a readable site, or is about to get.
func (r *Result) RelayAndOutbox(q *snapshot.Queue, s *snapshot.Site) (found []*broker.Queue) {
	if q.AnyCopy() == nil {
		return nil
	}

	getsCopy := !r.Deleted(q) && !r.snap.Dismantles(s)
	hasRelay := q.Relayed(s) && (q.On(s) != nil || getsCopy)
	if hasRelay {
		found = append(found, r.CopyOn(q, s))
	}
	if s.Outbox(q.Name) != nil || (hasRelay && r.UsesOutbox(q, s, q.Home)) {
		found = append(found, r.OutboxOn(q, s, q.Home))
	}
	return found
}
