package relay

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/topology"
)

const (
	maxLength   = "max-length"
	maxBytes    = "max-length-bytes"
	overflowKey = "overflow"

	dropHead      = "drop-head"
	rejectPublish = "reject-publish"
	rejectToDead  = "reject-publish-dlx"
)

var deadLetterKeys = []string{"dead-letter-exchange", "dead-letter-routing-key"}

// limit adds to the definition of a relay or an outbox its share of the budget, and what happens to messages beyond that.
func (v *vhost) limit(definition map[string]any, q *queue, one *broker.Queue, s *site) {
	h, relay := v.holder(one.Name, s), v.copyOn(q, s)
	overflow, from := v.overflowOf(q, one, s)
	if definition[overflowKey] = overflow; overflow != rejectPublish {
		for _, key := range deadLetterKeys {
			if delete(definition, key); from[key] != nil {
				definition[key] = from[key]
			}
		}
	}
	closed := v.closed(q, s)
	switch {
	case overflow == dropHead:
	case one.Type == broker.Classic && !v.rejects(h, s):
		return
	case alwaysDrops(one): // its queue drops nothing
		v.warn("the budget of %s does not bound the relay of %s, whose x-overflow would drop messages: give the queue a length limit",
			s.Cluster.Name, v.named(q.name))
		return
	case one.Name != q.name && (relay.Arguments["x-"+deliveryLimit] != nil || (closed && v.closable(q, s))):
		return // its intake would return rejected messages to the relay, which drops them in the end
	case one.Name == q.name && closed:
		h.enforce(definition)
		definition[maxLength] = v.closedLength(q, s)
		v.reportClosed(q, s)
		return
	}
	h.enforce(definition)
}

// alwaysDrops reports whether a queue has an argument that prevails over the overflow of its policy.
func alwaysDrops(q *broker.Queue) bool {
	return q.Type == broker.Classic && q.Arguments["x-overflow"] == dropHead
}

// rejects reports whether a classic holder can get a limit. It applies a new limit before a new overflow, so one policy with both
// would drop its oldest messages.
func (v *vhost) rejects(h *holder, s *site) bool {
	if h.is == nil {
		return true
	}
	matches := func(r *topology.Ranking) bool {
		found, known := r.OnQueue(h.is)
		return found != nil || !known
	}
	if s.dropping == nil {
		of := func(holds func(map[string]any) bool) *topology.Ranking {
			return topology.Rank(slices.DeleteFunc(slices.Clone(s.Policies), func(p broker.Policy) bool {
				return !v.owns(&p.Name) || !holds(p.Definition)
			}), s.Capabilities)
		}
		s.dropping = of(func(d map[string]any) bool { return !rejecting(d) })
		s.limiting = of(func(d map[string]any) bool { return rejecting(d) && d[maxLength] != nil })
	}
	is := !matches(s.dropping) && (rejecting(h.current) || matches(s.limiting))
	v.out.Filling = v.out.Filling || !is
	return is
}

func rejecting(settings map[string]any) bool {
	overflow, _ := settings[overflowKey].(string)
	return strings.HasPrefix(overflow, rejectPublish)
}

func (v *vhost) holder(name string, s *site) *holder {
	return cmp.Or(v.out.Memory.holders[place{s.Key, v.name, name}], &holder{})
}

func (h *holder) enforce(definition map[string]any) {
	if h.share > 0 && h.cost > 0 {
		definition[maxBytes], definition[maxLength] = h.share, max(1, h.share/h.cost)
	}
}

// overflowOf returns how a relay or an outbox overflows, and the settings that this follows from. While the home does not report its
// settings, the last ones stay.
func (v *vhost) overflowOf(q *queue, one *broker.Queue, s *site) (overflow string, from map[string]any) {
	h, relay := v.holder(one.Name, s), v.copyOn(q, s)
	was, _ := h.current[overflowKey].(string)
	if from = v.homeSettings(q); from == nil && h.current[maxLength] != nil {
		return was, h.current
	} else if from == nil {
		from = map[string]any{}
		maps.Copy(from, s.base(0, relay).Definition)
		maps.Copy(from, s.base(1, relay).Definition)
		from = broker.WithArguments(relay.Type, relay.Arguments, from)
	}
	switch overflow, _ = from[overflowKey].(string); {
	case from[maxLength] == nil && from[maxBytes] == nil:
	case overflow == rejectToDead && one.Type == broker.Classic && one.Name == q.name:
		return rejectToDead, from
	case rejecting(from):
	case alwaysDrops(one):
		return dropHead, from
	case h.covers(from) && !h.mayReject(): // a quorum queue that has begun to reject would never stop
		return dropHead, from
	}
	return rejectPublish, from
}

// covers reports whether the share of a holder has room for all that a queue with these settings holds.
func (h *holder) covers(settings map[string]any) bool {
	length, byLength := settings[maxLength].(int64)
	bytes, byBytes := settings[maxBytes].(int64)
	return h.cost > 0 && ((byLength && length <= h.share/max(h.cost, h.size)) || (byBytes && bytes <= h.share))
}

// mayReject reports whether a holder is near its share or closed, under a policy that rejects.
func (h *holder) mayReject() bool {
	length, limited := h.current[maxLength].(int64)
	return rejecting(h.current) && limited && (h.used > h.share/2 || length <= 1)
}

// homeSettings are the limits that a queue has at home; nil if they are unknown. The retention of a stream is no limit.
func (v *vhost) homeSettings(q *queue) map[string]any {
	switch home := q.home.queues[q.name]; {
	case home == nil || home.EffectiveDefinition == nil || v.owns(home.Policy) || v.owns(home.OperatorPolicy):
		return nil
	case home.Type == broker.Stream:
		return map[string]any{}
	default:
		return broker.WithArguments(home.Type, home.Arguments, home.EffectiveDefinition)
	}
}

// fullness is since when a queue has been full at home and has rejected messages.
type fullness struct {
	since time.Time
	// delivered has not changed since moved. stuck: it takes no message, and no consumer makes room.
	delivered int64
	moved     time.Time
	stuck     bool
}

// watchHome notes whether a queue is full at home. A quorum queue rejects until it is a fifth below its limit.
func (v *vhost) watchHome(q *queue) {
	at, home, settings := place{vhost: v.name, queue: q.name}, q.home.queues[q.name], v.homeSettings(q)
	if !rejecting(settings) {
		return
	}
	was, known := v.in.Memory.full[at]
	filled, quorum := filledPercent(home, settings), home.Type == broker.Quorum
	if filled < 100 && (!known || filled <= 80 || (!quorum && v.backlogged(q) == 0)) {
		return
	}
	is := fullness{since: cmp.Or(was.since, v.in.Now), delivered: count(home.Delivered), moved: v.in.Now}
	if known && is.delivered == was.delivered {
		is.moved = was.moved
	}
	is.stuck = (filled >= 100 || quorum) && v.in.Now.Sub(is.moved) >= link.Patience(q.home.Vhost, statisticsLag)
	v.out.Memory.full[at], v.out.Filling = is, true
}

// filledPercent is how much of its limit a queue has used. One without room for another message of its usual size is full.
func filledPercent(q *broker.Queue, settings map[string]any) (percent int64) {
	ready := count(q.Ready)
	if most, limited := settings[maxLength].(int64); limited && most > 0 {
		percent = 100 * ready / most
	}
	if most, limited := settings[maxBytes].(int64); limited && most > 0 && ready > 0 {
		percent = max(percent, 100*(ready+1)*(count(q.MessageBytes)/max(1, count(q.Messages)))/(most+1))
	}
	return percent
}

// fullness returns how full a queue is, as far as that concerns its relay on a site. Consumers need the next home of a cutover and the
// previous one, and without the operator nothing would open a relay again.
func (v *vhost) fullness(q *queue, s *site) fullness {
	if v.unattended() || (q.changesHome(s) && (q.class.switching() || len(s.applications(q.name)) > 0)) {
		return fullness{}
	}
	return v.out.Memory.full[place{vhost: v.name, queue: q.name}]
}

// suspended reports whether a link would do harm. Into a stuck queue it retries at full speed. Into a cluster with an alarm it collects
// unacknowledged messages, which no length limit counts.
func (v *vhost) suspended(q *queue, s *site) bool {
	if !v.spent[s.Key] || v.unattended() || !q.home.readable() || len(q.home.Alarms) == 0 {
		return v.fullness(q, s).stuck
	}
	v.warn("the links from %s to %s are removed until the end of the %s, to keep %[1]s within its relay budget", s.Cluster.Name,
		q.home.Cluster.Name, q.home.Alarms[0])
	return true
}

// closed reports whether the relay of a queue on a site rejects below its share: the queue is full at home, or its outbox is.
func (v *vhost) closed(q *queue, s *site) bool {
	if since := v.fullness(q, s).since; !since.IsZero() && v.in.Now.Sub(since) >= statisticsLag {
		return true
	}
	if box := s.outboxes[q.name].Queue; box != nil && q.relayed(s) && !v.unattended() {
		h := v.holder(box.Name, s)
		overflow, _ := v.overflowOf(q, box, s)
		return overflow != dropHead && h.share > 0 && !h.fixed && h.used >= h.share-h.share/8
	}
	return false
}

// closedLength is the limit of a closed relay. With 1, it accepts messages for as long as its link takes them.
func (v *vhost) closedLength(q *queue, s *site) int64 {
	if v.fullness(q, s).stuck || s.outboxes[q.name].Queue != nil {
		return 0
	}
	return 1
}

// closable reports whether a relay with an outbox can be made to reject. A quorum queue rejects only while a message waits in it, so
// its intake has to stop, and it could then expire.
func (v *vhost) closable(q *queue, s *site) bool {
	relay := v.copyOn(q, s)
	return relay.Type == broker.Classic || relay.Arguments["x-expires"] == nil
}

// intakeStops reports whether a relay is closed by stopping its intake.
func (v *vhost) intakeStops(q *queue, s *site) bool {
	return q.relayed(s) && v.copyOn(q, s).Type == broker.Quorum && v.closed(q, s) && v.closable(q, s)
}

// reportClosed reports why a relay rejects messages. That is a problem if messages are stuck in it, or its budget is the cause.
func (v *vhost) reportClosed(q *queue, s *site) {
	full, report := v.fullness(q, s), v.warn
	if full.since.IsZero() {
		v.usedUp(s.Cluster.Name, "queue "+v.named(q.name))
		return
	}
	if full.stuck && s.holdsMessages(q.name) {
		report = v.problem
	}
	report("the relays of %s reject messages: %s", v.named(q.name),
		cmp.Or(link.Obstacle(q.home.Cluster.Name, q.home.Vhost, q.home.queues[q.name]), "the queue is nearly full at home"))
}
