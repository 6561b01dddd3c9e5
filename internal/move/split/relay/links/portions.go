package links

import (
	"cmp"
	"math"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A full queue with reject-publish-dlx dead-letters a message and rejects it, and a shovel then sends it again at once: one message
// becomes thousands of dead letters. While such a queue has little room, its links deliver portions that fit, and end after each.

const (
	// spareBytes is the room below which the size of the next messages matters.
	spareBytes = 16 << 20
	// abandonAfter is when the link of a portion that has not ended is removed, to be created again.
	abandonAfter = 2 * time.Minute
	// unknownFit stands for the size of a portion while a broker does not report what that depends on.
	unknownFit = math.MinInt64
)

// fitting returns how many messages of a relay fit into the home. tight: that is so few that its link could fill it.
func fitting(home, relay *broker.Queue) (fit int64, tight bool) {
	if home == nil || relay == nil || !split.DeadLettersRejected(home) {
		return 0, false
	}
	if home.Ready == nil {
		return unknownFit, true
	}

	settings := broker.WithArguments(home.Type, home.Arguments, home.EffectiveDefinition)
	backlog := snapshot.OrZero(relay.Messages)
	fit = backlog

	if limit, limited := settings["max-length"].(int64); limited {
		free := limit - *home.Ready
		fit = min(fit, free)
		tight = free < backlog+link.Prefetch
	}

	if limit, limited := settings["max-length-bytes"].(int64); limited {
		if home.MessageBytes == nil || (backlog > 0 && relay.MessageBytes == nil) {
			return unknownFit, true
		}

		free := limit - *home.MessageBytes
		backlogBytes := snapshot.OrZero(relay.MessageBytes)
		averageSize := 1 + backlogBytes/max(backlog, 1)
		fit = min(fit, free/averageSize)
		tight = tight || free < backlogBytes+spareBytes
	}

	return fit, tight
}

// deliverPortion lets a link deliver its share of what fits, once the statistics of the home include the last portion.
func (r *Result) deliverPortion(l snapshot.Link, q *snapshot.Queue, fit int64, out *effects.List) {
	from := q.VHost.Site(l.From)
	runner := q.VHost.Runner(l)
	backlog := snapshot.OrZero(q.On(from).Messages)
	began := r.previous.portions[from.Place(q.Name)]

	observed := observeRelayLink(l, q, from)
	delivering := runner.Shovels[l.Name].Most > 0
	lastIsCounted := r.snap.ReadAfter(q.Home, began) >= link.Patience(q.Home.Vhost, link.StalledAfter)
	switch {
	case delivering:
		began = cmp.Or(began, r.snap.Now)
		if r.snap.Age(began) < abandonAfter {
			r.Keep(q.VHost, l.Name)
		}
		if r.snap.Age(began) >= snapshot.LinkStartsWithin {
			out.Problem("the link of %s from %s does not finish its delivery: check the log of %s", q, from.Name, runner.Name)
		}

	case observed.refusal() != "":
		out.Fail("%s is down: %s", observed.title, observed.refusal())

	case fit > 0 && !observed.creatable:
		// Until the relay has its policies, a delivery limit could drop the messages that an ending shovel returns.
		out.Wait("%s", observed.title)

	case fit > 0 && lastIsCounted:
		began = r.snap.Now
		l.Most = max(1, fit/int64(max(1, q.BackloggedRelays())))
		r.Keep(q.VHost, l.Name)
		r.Create = append(r.Create, l.Consuming(q.On(from), from))
		if l.Most == backlog { // a relay with a publisher is never seen empty
			r.in.Traffic.NoteDrained(q, from)
		}
	}
	r.Memory.portions[from.Place(q.Name)] = began
}

// roomOfVisitor returns how many messages of a relay fit into the cluster that its queue visits. crowded: its link could exceed that.
func (r *Result) roomOfVisitor(q *snapshot.Queue, s *snapshot.Site) (fit int64, crowded bool) {
	if !q.Visiting() || q.On(s) == nil {
		return 0, false
	}

	room, known := r.in.Budgets.RoomOfVisitor(q, s)
	backlog := snapshot.OrZero(q.On(s).Messages)
	return min(room, backlog), known && room < max(backlog, 1)
}

// reportPortions reports a problem if messages have to wait, and a warning otherwise.
func reportPortions(q *snapshot.Queue, from *snapshot.Site, fit int64, out *effects.List) {
	backlog := snapshot.OrZero(q.On(from).Messages)
	report := out.Warn
	if fit == unknownFit {
		if backlog > 0 {
			report = out.Problem
		}
		report("the link of %s from %s is paused, because the queue has overflow reject-publish-dlx and the brokers do not report how "+
			"many messages fit: check the queue and its statistics on %[2]s and %s", q, from.Name, q.Home.Name)
		return
	}

	if fit < backlog {
		report = out.Problem
	}
	report("queue %s has overflow reject-publish-dlx and little room, so its links deliver only what fits, with pauses: use "+
		"reject-publish, or raise its limit", q)
}
