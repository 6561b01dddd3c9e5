package expiry

import (
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A copy of a queue with x-expires that is left to age would take its messages with it. So the copies without messages are tested first,
// and one that receives messages only when no other is left: the queue then expires with it, as it would on one broker. A delay queue
// empties itself, so it is not tested at all while it receives messages.

// fedFor is for how many leases after its last message a copy may get another.
const fedFor = 5

// expiresWithin is how long after the end of its lease a queue may still be listed, if Warren has renewed it late.
const expiresWithin = 30 * time.Second

// trial is what is known of one copy of a queue with x-expires.
type trial struct {
	// arrivals grows with the messages that reach it, and fed is when an application last sent one.
	arrivals int64
	fed      time.Time
	// cleared: it has expired since, so no application declares the queue there.
	cleared bool
	// held is the number of its messages, and dropped that with which it expired.
	held, dropped int64
}

// observeTrials adds this reading to the trial of each copy.
func (l *lease) observeTrials(previous *history) {
	v := l.queue.VHost
	for _, s := range v.Sites {
		l.trials[s.Key] = l.nextTrial(s, previous)
	}

	// The trials begin again with any sign of use, with the messages of a delay queue, and with a cutover, which moves clients.
	alive := l.in(inUse, bridged) || l.declared()
	delaying := l.delays && v.AnySite(l.fed)
	restart := alive || delaying || l.snap.InCutover()

	for _, s := range v.Sites {
		t := l.trials[s.Key]
		if s.Readable() && l.queue.On(s) == nil {
			t.cleared = true
		} else if restart || !s.Readable() {
			t.cleared = false
		}
		l.trials[s.Key] = t
	}
}

// nextTrial returns the trial of a copy with the messages that it holds and has received.
func (l *lease) nextTrial(s *snapshot.Site, previous *history) trial {
	q := l.queue
	before, known := previous.trials[s.Key]
	if !s.Readable() {
		return before
	}
	listed := s.QueueAlone(q.Name)
	if listed == nil {
		return trial{dropped: before.dropped + before.held}
	}

	t := before
	t.held = snapshot.OrZero(listed.Messages)
	t.arrivals = snapshot.OrZero(listed.Published) + t.held
	if s != q.Home {
		t.arrivals += snapshot.OrZero(listed.Delivered) // dead-lettered messages are not counted as published
	}
	if t.arrivals <= before.arrivals {
		return t
	}

	if !known {
		// When its messages came is unknown, so it counts as fed for one lease.
		t.fed = l.snap.Now.Add((1 - fedFor) * l.length)
	} else if s != q.Home || previous.withoutLinks(s.Outbox(q.Name)) {
		t.fed = l.snap.Now
		t.cleared = false
	}
	return t
}

// withoutLinks reports whether the statistics of a home, at this reading and since, showed no message of a link.
func (h *history) withoutLinks(outbox *broker.Queue) bool {
	if h.in(testingHome) {
		return true
	}
	linksStopped := h.in(parking) || (h.in(local) && outbox == nil)
	return linksStopped && h.read.Sub(h.since) >= snapshot.StatisticsLag
}

// reportExpiredCopies names each copy that expired with messages, once the queue turns out to be in use.
func (l *lease) reportExpiredCopies(out *effects.List) {
	if !l.in(inUse) && !l.declared() {
		return
	}

	for _, s := range l.queue.VHost.Sites {
		t := l.trials[s.Key]
		if t.dropped == 0 {
			continue
		}

		// One broker would have kept the messages for an application that went on declaring the queue, but not for one that
		// returned afterwards, and declared a new copy.
		event := fmt.Sprintf("queue %s expired on %s with %s", l.queue, s.Name, split.Counted(int(t.dropped), "messages"))
		if l.declared() && l.survived() {
			out.Fault("%s or more, although an application declares it on another cluster: let its publishers declare it", event)
		} else {
			out.Notice("%s, and is in use again: let its publishers declare it", event)
		}

		t.dropped = 0
		l.trials[s.Key] = t
	}
}

// fed reports whether applications have lately sent messages to the copy on a site.
func (l *lease) fed(s *snapshot.Site) bool { return l.snap.Age(l.trials[s.Key].fed) < fedFor*l.length }

func (l *lease) neverFed(s *snapshot.Site) bool { return l.trials[s.Key].fed.IsZero() }

// suspects returns the sites on which an application may still declare the queue. The busy ones may have messages to lose.
func (l *lease) suspects() (quiet, busy []*snapshot.Site) {
	for _, s := range l.queue.VHost.Members() {
		if l.trials[s.Key].cleared {
			continue
		}
		if l.fed(s) || s.HoldsMessages(l.queue.Name) || l.queue.LengthUnknown(s) {
			busy = append(busy, s)
		} else {
			quiet = append(quiet, s)
		}
	}
	return quiet, busy
}

// outlives reports whether the copy on a site shows that an application uses it there.
func (l *lease) outlives(s *snapshot.Site) bool {
	return l.queue.On(s) != nil && l.snap.ReadAfter(s, l.renewed[s.Key]) > l.length+expiresWithin
}

// survived reports whether a copy that Warren had kept alive has outlived its test.
func (l *lease) survived() bool {
	survivor := func(s *snapshot.Site) bool { return l.outlives(s) && !l.renewed[s.Key].IsZero() }
	return l.in(local, testingHome) && l.queue.VHost.AnySite(survivor)
}

// declared reports whether one of the ordinary copies shows that the queue is in use.
func (l *lease) declared() bool { return l.in(local) && l.queue.VHost.AnySite(l.outlives) }

func (l *lease) dormant() bool {
	if !l.in(local) || l.declared() {
		return false
	}
	quiet, busy := l.suspects()
	return len(quiet)+len(busy) == 0
}

// spared reports whether an ordinary copy is not to be tested now.
func (l *lease) spared(s *snapshot.Site) bool {
	quiet, busy := l.suspects()
	isBusy := slices.Contains(busy, s)

	switch {
	case len(busy) > 0 && (l.delays || l.snap.InCutover()):
		return true
	case isBusy && len(busy) > 1:
		return true
	case l.declared(): // the copy that shows the declarations has to go on showing them
		return !l.outlives(s)
	case isBusy:
		return len(quiet) > 0
	case slices.Contains(quiet, s): // the next message is likeliest where there has been one
		return !l.neverFed(s) && slices.ContainsFunc(quiet, l.neverFed)
	}
	return !l.dormant()
}
