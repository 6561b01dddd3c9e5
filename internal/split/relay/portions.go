package relay

import (
	"cmp"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
)

// A full queue with reject-publish-dlx dead-letters a message and rejects it, and a shovel then sends it again at once: one message
// becomes thousands of dead letters. While such a queue has little room, its links deliver portions that fit, and end after each.

const (
	// spareBytes is the room below which the size of the next messages matters.
	spareBytes = 16 << 20
	// A portion that has not ended after downAfter is reported, and after abandonAfter its link is created again.
	abandonAfter = 2 * time.Minute
)

// fitting returns how many messages of a relay fit into the home, if that is so few that its link could fill it.
func fitting(home, relay *broker.Queue) (fit int64, tight bool) {
	if home == nil || relay == nil || !split.DeadLettersRejected(home) {
		return 0, false
	}
	settings, backlog := broker.WithArguments(home.Type, home.Arguments, home.EffectiveDefinition), count(relay.Messages)
	fit = backlog
	if most, limited := settings["max-length"].(int64); limited {
		left := most - count(home.Ready)
		fit, tight = min(fit, left), left < backlog+link.Prefetch
	}
	if most, limited := settings["max-length-bytes"].(int64); limited {
		left, bytes := most-count(home.MessageBytes), count(relay.MessageBytes)
		fit, tight = min(fit, left/(1+bytes/max(backlog, 1))), tight || left < bytes+spareBytes
	}
	if home.Ready == nil {
		fit = 0
	}
	return fit, tight
}

// portion lets a link deliver its share of what fits, once the statistics of the home include the last portion.
func (v *vhost) portion(l Link, q *queue, fit int64) {
	runner, _ := l.Ends()
	from, at := v.at(l.From), place{l.From, v.name, q.name}
	began, report := v.in.Memory.portions[at], v.warn
	if fit < count(from.queues[q.name].Messages) {
		report = v.problem
	}
	switch since := v.in.Now.Sub(began); {
	case !v.at(runner).readable() || v.at(runner).Shovels[l.Name].Most > 0:
		began = cmp.Or(began, v.in.Now)
		if v.wanted[l.Name] = v.in.Now.Sub(began) < abandonAfter; v.in.Now.Sub(began) >= downAfter {
			v.problem("the link of %s from %s does not finish its delivery: check the log of %s", v.named(q.name), from.Cluster.Name,
				v.at(runner).Cluster.Name)
		}
	case fit > 0 && since >= link.Patience(q.home.Vhost, link.StalledAfter):
		l.Most, began, v.wanted[l.Name] = max(1, fit/int64(max(1, v.backlogged(q)))), v.in.Now, true
		v.out.Link = append(v.out.Link, l.reading(from.queues[q.name], from))
		if seen := v.traffic(q, from); l.Most == count(from.queues[q.name].Messages) { // a relay with a publisher is never seen empty
			seen.drained = v.in.Now
			v.out.Memory.traffic[at] = seen
		}
	}
	v.out.Memory.portions[at] = began
	report("queue %s has overflow reject-publish-dlx and little room, so its links deliver only what fits, with pauses: use "+
		"reject-publish, or raise its limit", v.named(q.name))
}

// backlogged counts the relays of a queue that hold messages.
func (v *vhost) backlogged(q *queue) (n int) {
	for _, s := range v.sites {
		if has := s.queues[q.name]; has != nil && q.relayed(s) && count(has.Messages) > 0 {
			n++
		}
	}
	return n
}
