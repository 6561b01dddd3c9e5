package expiry

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// stage is how far Warren is in finding out whether a queue is still in use.
type stage int

const (
	// inUse: it has relays. Its links pause after half a lease without a sign of use.
	inUse stage = iota
	// bridged: messages wait for a consumer, so Warren renews the home for one lease.
	bridged
	// parking: the backlog at home moves into an outbox, and the links pause to show whether applications publish there.
	// testingHome: all messages wait in outboxes, and the home may expire.
	parking
	testingHome
	// restoring: the home has expired. It returns for the messages of the outboxes.
	restoring
	// local: its copies are ordinary queues.
	local
)

func (h *history) in(stages ...stage) bool { return slices.Contains(stages, h.stage) }

func (l *lease) timeInStage() time.Duration { return l.snap.Age(l.since) }

// lasted reports whether the stage has lasted for a whole lease.
func (l *lease) lasted() bool { return l.timeInStage() >= l.length }

func (l *lease) enter(next stage) {
	l.stage = next
	l.since = l.snap.Now
}

// advance takes the queue to its next stage.
func (l *lease) advance(out *effects.List) {
	q := l.queue
	isDelayQueue := l.delays && (l.in(local) || q.VHost.Complete())

	switch {
	case q.Reach == split.LocalCopies || isDelayQueue:
		l.stage = local
	case l.used || l.snap.Unattended():
		l.enter(inUse)
	case l.needsBridge():
		l.enter(bridged)
	case !l.testable():
		// The stage lasts until it is.
	case l.in(bridged) && l.lasted():
		l.beginTest(out)
	case l.nextTest() != l.stage:
		l.enter(l.nextTest())
	}
}

// testable reports whether all clusters respond, all copies report their length, and no client is moving.
func (l *lease) testable() bool {
	q := l.queue
	return q.VHost.Complete() && !q.VHost.AnySite(q.LengthUnknown) && q.Settled()
}

// needsBridge reports whether the queue could lose messages if it stayed in its stage.
func (l *lease) needsBridge() bool {
	q := l.queue
	switch l.stage {
	case inUse:
		// A queue that was just declared has no length yet, so an unknown one counts only when the home may soon expire.
		mayHoldMessages := l.timeInStage() > l.length/2 && q.VHost.AnySite(q.LengthUnknown)
		return l.holdsMessages() || mayHoldMessages
	case parking, testingHome:
		return !q.Settled() || l.fed(q.Home)
	case restoring:
		return !q.Settled()
	case local:
		_, busy := l.suspects()
		scattered := l.holdsMessages() && (len(busy) > 1 || !q.Settled())
		return scattered || l.declared() || q.VHost.AnySite(l.strandedOn)
	}
	return false
}

// beginTest chooses the order of the tests, so that the copy that receives messages is the last.
func (l *lease) beginTest(out *effects.List) {
	q := l.queue
	fed := q.VHost.SitesWhere(func(s *snapshot.Site) bool { return !s.Retired && l.fed(s) })

	switch {
	case !l.holdsMessages():
		l.enter(inUse)
	case len(fed) == 0 || (len(fed) == 1 && fed[0] == q.Home):
		l.enter(local)
	case len(fed) == 1 && q.Home.Shovelling: // a home without shovels cannot park
		l.enter(parking)
	default:
		out.Warn("queue %s has had no consumer for longer than its x-expires. Warren keeps it, because it receives messages and an "+
			"application may declare it on another cluster: if it is abandoned, remove its bindings on all clusters", q)
	}
}

// nextTest returns the stage that follows from the outcome of the current test, or the current stage while there is none.
func (l *lease) nextTest() stage {
	switch {
	case l.in(inUse) && l.expiredAtHome():
		return local
	case l.in(restoring) && l.restored():
		return local
	case l.in(parking) && l.parked():
		return testingHome
	case l.in(parking, testingHome) && l.queue.AtHome() == nil:
		return restoring
	case l.in(testingHome) && l.outlives(l.queue.Home):
		return bridged
	}
	return l.stage
}

// parked reports whether the backlog at home is in its outbox, and the links have paused for a whole lease.
func (l *lease) parked() bool {
	q := l.queue
	home := q.Home.QueueAlone(q.Name)
	if home == nil || q.Home.Outbox(q.Name) == nil {
		return false
	}
	return snapshot.IsZero(home.Ready) && l.timeInStage() >= l.length+snapshot.StatisticsLag
}

// restored reports whether the home has the messages of the outboxes.
func (l *lease) restored() bool {
	q := l.queue
	if q.AtHome() == nil {
		return false
	}

	for _, s := range q.VHost.Sites {
		outbox := s.Outbox(q.Name)
		if outbox == nil || snapshot.IsZero(outbox.Ready) {
			continue
		}

		// A busy outbox may never be seen empty, so it is enough that its link has run for a whole lease.
		health := l.health[q.LinkName(s, q.Home)]
		interrupted := health.Down(l.snap.Now)+health.Stalled(l.snap.Now) >= snapshot.StatisticsLag
		if interrupted || !l.lasted() {
			return false
		}
	}
	return true
}

// expiredAtHome reports whether the home has lost the queue since the last reading, without an outage.
func (l *lease) expiredAtHome() bool {
	q := l.queue
	return q.AtHome() == nil && l.recordedOn(q.Home) && q.Home.Losses == snapshot.Losses{}
}

// holdsMessages reports whether any copy is known to hold messages.
func (l *lease) holdsMessages() bool {
	return l.queue.VHost.AnySite(func(s *snapshot.Site) bool { return s.HoldsMessages(l.queue.Name) })
}

// strandedOn reports whether an outbox holds messages although its relay is gone.
func (l *lease) strandedOn(s *snapshot.Site) bool {
	return l.queue.On(s) == nil && s.HoldsMessages(l.queue.Name)
}
