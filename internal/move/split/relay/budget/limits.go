package budget

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	maxLength   = "max-length"
	maxBytes    = "max-length-bytes"
	overflowKey = "overflow"

	rejectPublish = "reject-publish"
	rejectToDead  = "reject-publish-dlx"
)

var deadLetterKeys = []string{"dead-letter-exchange", "dead-letter-routing-key"}

// AddLimits adds to the policy definition of held, which is the relay of a queue or its outbox, its share of the budget and what happens
// to messages beyond that.
func (r *Result) AddLimits(definition map[string]any, q *snapshot.Queue, buffer *broker.Queue, s *snapshot.Site, out *effects.List) {
	h := r.holder(buffer.Name, s)
	isOutbox := buffer.Name != q.Name

	overflow, settings := r.overflowOf(q, buffer, s)
	definition[overflowKey] = overflow
	if overflow != rejectPublish {
		copyDeadLettering(definition, settings)
	}

	if !isOutbox {
		keepTTL(definition, q, buffer, s)
	}

	switch {
	case buffer.Type == broker.Classic && q.GetsDeadLettersOn(s):
		// It gets no limit, because nobody would learn of a rejected dead letter. A quorum queue accepts those beyond its limit.
	case buffer.Type == broker.Classic && !r.existing[s].rejectsAlready(h):
		// A classic queue applies a new limit before a new overflow, so one policy with both would drop its oldest messages.
		// The limit follows in a later decision.
		r.Filling = true
	case split.AlwaysDropsHead(buffer):
		// It gets no limit, because no policy can make it reject.
		if !isOutbox && s.HoldsMessages(q.Name) {
			out.Warn("the budget of %s does not bound the relay of %s, whose x-overflow would drop messages: declare the queue without "+
				"that argument, which is the default", s.Name, q)
		}
	case isOutbox && r.outboxMustAccept(q, s):
		// It gets no limit.
	case !isOutbox && r.closed(q, s):
		h.enforce(definition)
		definition[maxLength] = r.closedLength(q, s)
		r.reportClosed(q, s, out)
	default:
		h.enforce(definition)
	}
}

// keepTTL gives the relay of a delay queue the TTL of its policy. A message gets its TTL when it enters a queue, so without one it would
// stay for good once the relay becomes the home.
func keepTTL(definition map[string]any, q *snapshot.Queue, relay *broker.Queue, s *snapshot.Site) {
	arrivesUnconsumed := isNextHome(q, s) && !q.Home.Consumed(q.Name)
	if !q.Unconsumed && !arrivesUnconsumed {
		return
	}

	delay := s.DelayOf(relay)
	deadLetters := broker.WithArguments(relay.Type, relay.Arguments, definition)["dead-letter-exchange"] != nil
	if delay.TTL != nil && deadLetters && relay.Arguments["x-message-ttl"] == nil {
		definition["message-ttl"] = delay.TTL.Milliseconds()
	}
}

// outboxMustAccept reports whether an intake would return rejected messages to a relay that drops them in the end.
func (r *Result) outboxMustAccept(q *snapshot.Queue, s *snapshot.Site) bool {
	limitsDeliveries := r.wanted.CopyOn(q, s).Arguments["x-delivery-limit"] != nil
	return limitsDeliveries || (r.closed(q, s) && r.closable(q, s))
}

// BufferLimits returns the policy definition of a queue of federation or of replies; nil for any other queue, and for one without a
// share. Such a queue drops its oldest messages: a rejection would fail publishers for subscribers that may be gone.
func (r *Result) BufferLimits(buffer *broker.Queue, s *snapshot.Site) map[string]any {
	if bufferRecipient(s, buffer.Name) == "" || !r.holder(buffer.Name, s).hasLimit() {
		return nil
	}

	definition := map[string]any{}
	if !s.Parent.Names.HoldsReplies(buffer.Name) {
		maps.Copy(definition, s.BasePolicy(snapshot.Ordinary, buffer).Definition)
	}
	maps.DeleteFunc(definition, func(key string, _ any) bool { return key == overflowKey || slices.Contains(deadLetterKeys, key) })
	r.holder(buffer.Name, s).enforce(definition)
	return definition
}

func (h *holder) hasLimit() bool { return h.limit > 0 && h.cost > 0 }

// enforce adds the limit of a holder to a policy definition.
func (h *holder) enforce(definition map[string]any) {
	if h.hasLimit() {
		definition[maxBytes] = h.limit
		definition[maxLength] = max(1, h.limit/h.cost)
	}
}

func copyDeadLettering(to, from map[string]any) {
	for _, key := range deadLetterKeys {
		delete(to, key)
		if from[key] != nil {
			to[key] = from[key]
		}
	}
}

func rejecting(settings map[string]any) bool {
	overflow, _ := settings[overflowKey].(string)
	return strings.HasPrefix(overflow, rejectPublish)
}

// ownPolicies are the policies that this split has on a site.
type ownPolicies struct {
	definitions map[string]map[string]any
	// dropping are those that do not reject, and limiting those that reject at a limit. Only classic holders need them ranked.
	dropping, limiting *topology.Ranking
}

func readOwnPolicies(s *snapshot.Site) ownPolicies {
	byName := map[string]map[string]any{}
	var dropping, limiting []broker.Policy
	for _, p := range s.Policies {
		if !s.Parent.Names.Owns(p.Name) {
			continue
		}

		byName[p.Name] = p.Definition
		if !rejecting(p.Definition) {
			dropping = append(dropping, p)
		} else if p.Definition[maxLength] != nil {
			limiting = append(limiting, p)
		}
	}

	own := ownPolicies{definitions: byName}
	if slices.ContainsFunc(s.Queues, func(q broker.Queue) bool { return q.Type == broker.Classic }) {
		own.dropping = topology.Rank(dropping, s.Capabilities)
		own.limiting = topology.Rank(limiting, s.Capabilities)
	}
	return own
}

// rejectsAlready reports whether a classic holder would reject at a new limit, or has no messages to drop because it does not exist yet.
func (p ownPolicies) rejectsAlready(h *holder) bool {
	if h.queue == nil {
		return true
	}

	mayApply := func(ranking *topology.Ranking) bool {
		found, known := ranking.OnQueue(h.queue)
		return found != nil || !known
	}
	return !mayApply(p.dropping) && (rejecting(h.definition) || mayApply(p.limiting))
}

// overflowOf returns how a relay or an outbox overflows, and the settings that this follows from. It rejects, because only the home may
// apply the queue's own rule: a consumer there would have kept the queue below its limit.
func (r *Result) overflowOf(q *snapshot.Queue, buffer *broker.Queue, s *snapshot.Site) (overflow string, settings map[string]any) {
	settings = homeSettings(q)

	// While the home does not report its settings, the last ones stay.
	if last := r.holder(buffer.Name, s).definition; settings == nil && last[maxLength] != nil {
		settings = last
	}
	if settings == nil {
		settings = localSettings(r.wanted.CopyOn(q, s), s)
	}

	limited := settings[maxLength] != nil || settings[maxBytes] != nil
	classicRelay := buffer.Type == broker.Classic && buffer.Name == q.Name
	if limited && settings[overflowKey] == rejectToDead && classicRelay {
		return rejectToDead, settings
	}
	return rejectPublish, settings
}

// homeSettings are the limits that a queue has at home; nil if they are unknown.
func homeSettings(q *snapshot.Queue) map[string]any {
	home := q.AtHome()
	names := q.VHost.Names

	switch {
	case home == nil || home.EffectiveDefinition == nil:
		return nil
	case names.OwnsPolicy(home.Policy) || names.OwnsPolicy(home.OperatorPolicy): // it was a relay until just now
		return nil
	case home.Type == broker.Stream: // its retention is no limit
		return map[string]any{}
	}
	return broker.WithArguments(home.Type, home.Arguments, home.EffectiveDefinition)
}

// localSettings are the limits that a relay would have as an ordinary queue of its site.
func localSettings(relay *broker.Queue, s *snapshot.Site) map[string]any {
	settings := map[string]any{}
	maps.Copy(settings, s.BasePolicy(snapshot.Ordinary, relay).Definition)
	maps.Copy(settings, s.BasePolicy(snapshot.Operator, relay).Definition)
	return broker.WithArguments(relay.Type, relay.Arguments, settings)
}
