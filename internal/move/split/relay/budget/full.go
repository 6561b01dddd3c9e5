package budget

import (
	"cmp"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A publisher has to learn that its queue is full, on whichever cluster it is. So the relays of a full queue are closed: they reject
// below their share.

// fullness is since when a queue has been full at home and has rejected messages.
type fullness struct {
	since time.Time
	// delivered has not changed since moved. stuck: it takes no message, and no consumer makes room.
	delivered int64
	moved     time.Time
	stuck     bool
}

func (f fullness) full() bool { return !f.since.IsZero() }

// watchHome notes whether a queue is full at home.
func (r *Result) watchHome(q *snapshot.Queue) {
	settings := homeSettings(q)
	if !rejecting(settings) {
		return
	}

	home := q.AtHome()
	previous := r.previous.full[q.Object()]
	percent := filledPercent(home, settings)

	// A quorum queue rejects until it is a fifth below its limit. A classic queue accepts at once, but its relays would fill it again.
	recovering := previous.full() && percent > 80
	rejects := percent >= 100 || (recovering && home.Type == broker.Quorum)
	refills := recovering && q.BackloggedRelays() > 0
	if !rejects && !refills {
		return
	}

	next := fullness{since: cmp.Or(previous.since, r.snap.Now), delivered: snapshot.OrZero(home.Delivered), moved: r.snap.Now}
	if previous.full() && next.delivered == previous.delivered {
		next.moved = previous.moved
	}
	next.stuck = rejects && r.snap.Age(next.moved) >= link.Patience(q.Home.Vhost, snapshot.StatisticsLag)

	r.Memory.full[q.Object()] = next
	r.Filling = true
}

// filledPercent is how much of its limit a queue has used. One without room for another message of its usual size is full.
func filledPercent(q *broker.Queue, settings map[string]any) (percent int64) {
	ready := snapshot.OrZero(q.Ready)
	if limit, _ := settings[maxLength].(int64); limit > 0 {
		percent = 100 * ready / limit
	}
	if limit, _ := settings[maxBytes].(int64); limit > 0 && ready > 0 {
		averageSize := snapshot.OrZero(q.MessageBytes) / max(1, snapshot.OrZero(q.Messages))
		percent = max(percent, 100*(ready+1)*averageSize/(limit+1))
	}
	return percent
}

// fullness returns how full a queue is, as far as that concerns its relay on a site.
func (r *Result) fullness(q *snapshot.Queue, s *snapshot.Site) fullness {
	// Consumers need both homes of a cutover, and without the operator nothing would open a relay again.
	servesConsumers := isNextHome(q, s) || (isPreviousHome(q, s) && s.Consumed(q.Name))
	if servesConsumers || r.snap.Unattended() {
		return fullness{}
	}
	return r.Memory.full[q.Object()]
}

// Stuck reports whether the home of a relay takes no message. A link would retry at full speed.
func (r *Result) Stuck(q *snapshot.Queue, s *snapshot.Site) bool { return r.fullness(q, s).stuck }

// LinkWouldOverspend reports whether the link of a relay would take its cluster beyond the budget. Into a home with an alarm it collects
// unacknowledged messages, which no length limit counts.
func (r *Result) LinkWouldOverspend(q *snapshot.Queue, s *snapshot.Site) bool {
	alarm := q.Home.Readable() && len(q.Home.Alarms) > 0
	return alarm && r.spent[s.Key] && !r.snap.Unattended()
}

// IntakeStops reports whether a relay is closed by stopping its intake.
func (r *Result) IntakeStops(q *snapshot.Queue, s *snapshot.Site) bool {
	quorumRelay := q.Relayed(s) && r.wanted.CopyOn(q, s).Type == broker.Quorum
	return quorumRelay && r.closed(q, s) && r.closable(q, s)
}

// closed reports whether a relay rejects below its share: its queue is full at home, or its outbox is.
func (r *Result) closed(q *snapshot.Queue, s *snapshot.Site) bool {
	if home := r.fullness(q, s); home.full() && r.snap.Age(home.since) >= snapshot.StatisticsLag {
		return true
	}

	outbox := s.Outbox(q.Name)
	if outbox == nil || !q.Relayed(s) || r.snap.Unattended() {
		return false
	}
	h := r.holder(outbox.Name, s)
	nearlyFull := h.limit > 0 && !h.fixed && h.used >= h.limit-h.limit/8
	return nearlyFull && !split.AlwaysDropsHead(outbox)
}

// closedLength is the limit of a closed relay. With 1, it accepts messages for as long as its link takes them.
func (r *Result) closedLength(q *snapshot.Queue, s *snapshot.Site) int64 {
	if r.Stuck(q, s) || s.Outbox(q.Name) != nil {
		return 0
	}
	return 1
}

// closable reports whether a relay with an outbox can be made to reject. A quorum queue rejects only while a message waits in it, so
// its intake has to stop, and it could then expire.
func (r *Result) closable(q *snapshot.Queue, s *snapshot.Site) bool {
	relay := r.wanted.CopyOn(q, s)
	return relay.Type == broker.Classic || relay.Arguments["x-expires"] == nil
}

// reportClosed reports why a relay rejects messages. That is a problem if messages are stuck in it, or its budget is the cause.
func (r *Result) reportClosed(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	if !r.fullness(q, s).full() {
		r.reportUsedUp(s.Cluster, "queue "+q.String(), out)
		return
	}

	report := out.Warn
	if r.Stuck(q, s) && s.HoldsMessages(q.Name) {
		report = out.Problem
	}
	cause := cmp.Or(link.Obstacle(q.Home.Name, q.Home.Vhost, q.AtHome()), "the queue is nearly full at home")
	report("the relays of %s reject messages: %s", q, cause)
}
