package link

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// StuckAfter is how long a shovel may get nothing done before it is restarted, and how long it has to work to count as recovered.
	// Some wait forever after a node of their peer was lost.
	StuckAfter = 30 * time.Second
	// StalledAfter is how long a backlog may stay unacknowledged before that is reported.
	StalledAfter = 15 * time.Second
	// flapsWithin is the time in which three reconnects mean that a shovel keeps restarting.
	flapsWithin = time.Minute
	// startsWithin is how long a shovel may try to connect before it gets new credentials and addresses.
	startsWithin = 2 * time.Minute
	// connecting is how long the state of a restarted shovel may still be the previous one.
	connecting = 10 * time.Second
	// mostRestarts of a shovel are followed by a pause of backoff. It still reconnects by itself.
	mostRestarts = 3
	backoff      = 10 * time.Minute
)

// Shovel is what a cluster reports of one.
type Shovel struct {
	// Declared: its parameter exists. Queue and Most are those of its Link.
	Declared bool
	Queue    string
	Most     int64
	// FailoverSafe: it may empty a mirrored queue.
	FailoverSafe bool
	// NoInlet: it is declared and does not publish to a bound inlet.
	NoInlet bool
	Remote  broker.Remote
	// State is "" if no node reports it. Reason is why it terminated, and Since when it entered its state.
	State         broker.ShovelState
	Reason, Since string
}

// Runs reports whether the shovel is connected at both ends.
func (s Shovel) Runs() bool {
	return s.State != "" && s.State != broker.ShovelStarting && s.State != broker.ShovelTerminated
}

// Sample is one observation of a declared link.
type Sample struct {
	Shovel Shovel
	// Queue that it empties; nil if that is unknown.
	Queue *broker.Queue
	// Patience is StuckAfter, extended to the interval of that queue's statistics.
	Patience time.Duration
	// Blocked: the destination accepts no messages, so a restart would not help.
	Blocked bool
	// Peer is the address that a new link would connect to; "" if that is unknown.
	Peer string
}

// Health is what was seen of a link over time. It is not stored. The zero value has seen nothing.
type Health struct {
	// Fault is why the link needs a restart; "" if it does not.
	Fault string
	// Restarts counts those since the link last worked, and Cause is the last Fault in that time.
	Restarts int
	Cause    string
	// Reason is why the shovel terminated, without credentials. It is kept until the link delivers again.
	Reason string

	// started is when the shovel last began to run, in the broker's words, and reconnects are when that changed, latest first.
	started    string
	reconnects [3]time.Time
	// inARow counts the reconnects since two samples last showed the same run.
	inARow int
	// slowing: the queue has a backlog, and the broker measures no acknowledgements.
	slowing           bool
	restarted, failed time.Time
	// runs is whether the shovel ran in the last sample, and changed since when that is so. mute is since when no node reports it.
	runs          bool
	changed, mute time.Time
	// stalled is since when the queue has a backlog of which nothing is acknowledged; zero if it has none.
	stalled               time.Time
	backlog, acknowledged int64
	// peer is the last known Peer, and createdFor the one that the link has.
	peer, createdFor string
	replacing        bool
}

// Observe adds a sample.
func (h Health) Observe(s Sample, now time.Time) Health {
	if runs := s.Shovel.Runs(); h.changed.IsZero() || runs != h.runs {
		h.runs, h.changed = runs, now
	}
	if s.Shovel.State != "" {
		h.mute = time.Time{}
	} else if h.mute.IsZero() {
		h.mute = now
	}
	h.peer = cmp.Or(s.Peer, h.peer)
	h.createdFor = cmp.Or(h.createdFor, h.peer)
	if h.runs && now.Sub(h.restarted) >= connecting {
		h.replacing = false
	}
	h.follow(s.Queue, now)
	h.listen(s.Shovel, now)
	if h.Fault = h.fault(s, now); h.Fault != "" {
		h.Cause, h.failed = h.Fault, now
	} else if h.runs && now.Sub(h.restarted) >= StuckAfter && now.Sub(h.failed) >= StuckAfter {
		h.Restarts, h.Cause = 0, ""
	}
	return h
}

// follow notes whether messages leave the queue. Deliveries prove nothing: a shovel requeues what its destination rejects.
func (h *Health) follow(q *broker.Queue, now time.Time) {
	if q == nil || q.Consumers == nil { // it has no statistics
		h.stalled, h.slowing = time.Time{}, false
		return
	}
	backlog, acknowledged := count(q.Messages), count(q.Acknowledged)
	switch {
	case backlog == 0:
		h.stalled = time.Time{}
	case h.stalled.IsZero() || acknowledged > h.acknowledged || backlog < h.backlog:
		h.stalled = now
	}
	h.backlog, h.acknowledged, h.slowing = backlog, acknowledged, backlog > 0 && (q.AckRate == nil || *q.AckRate == 0)
}

// protocolError matches an AMQP error, such as "PRECONDITION_FAILED - message size …".
var protocolError = regexp.MustCompile(`[A-Z_]{6,} - [^"]+`)

// listen notes reconnects, and why the shovel terminated. One cause shows as several reasons in turn, of which an AMQP error is the
// most exact.
func (h *Health) listen(s Shovel, now time.Time) {
	if h.runs && s.Since == h.started {
		h.inARow = 0
	}
	if h.runs && s.Since != h.started {
		if h.started != "" {
			h.inARow++
			h.reconnects = [3]time.Time{now, h.reconnects[0], h.reconnects[1]}
		}
		h.started = s.Since
	}
	switch reason := Redact(s.Reason); {
	case protocolError.MatchString(reason):
		h.Reason = protocolError.FindString(reason)
	case reason != "" && !protocolError.MatchString(h.Reason):
		h.Reason = strings.Trim(reason, `"`)
	case h.runs && !h.slowing && now.Sub(h.reconnects[0]) >= flapsWithin:
		h.Reason = ""
	}
}

// Flapping reports whether the shovel keeps restarting by itself. Samples that are far apart show one reconnect each.
func (h Health) Flapping(now time.Time) bool {
	inEverySample := h.runs && h.inARow >= len(h.reconnects)
	return inEverySample || now.Sub(h.reconnects[2]) < flapsWithin
}

// Doubtful reports whether the next samples have to come soon, to decide whether the link has stalled, keeps restarting or was
// replaced with success.
func (h Health) Doubtful(now time.Time) bool {
	return h.replacing || (h.slowing && h.Stalled(now) < flapsWithin) || now.Sub(h.reconnects[0]) < flapsWithin
}

func (h Health) fault(s Sample, now time.Time) string {
	switch since := now.Sub(h.restarted); {
	case since < connecting:
	case s.Shovel.State == broker.ShovelTerminated:
		return strings.TrimSuffix("it terminated: "+Redact(s.Shovel.Reason), ": ")
	case !h.runs && h.peer != h.createdFor:
		return "the address of its peer has changed"
	case since < StuckAfter:
	case !h.mute.IsZero() && now.Sub(h.mute) >= StuckAfter:
		return "no node reports its status"
	case min(h.Down(now), since) >= startsWithin:
		return "it does not connect"
	case h.runs && min(h.Stalled(now), now.Sub(h.changed)) >= s.Patience && !s.Blocked:
		return "it acknowledges no messages"
	}
	return ""
}

// Down is how long the shovel has not been running.
func (h Health) Down(now time.Time) time.Duration {
	if h.runs || h.changed.IsZero() {
		return 0
	}
	return now.Sub(h.changed)
}

// Stalled is how long the queue has had a backlog of which nothing was acknowledged.
func (h Health) Stalled(now time.Time) time.Duration {
	if h.stalled.IsZero() {
		return 0
	}
	return now.Sub(h.stalled)
}

// Restart reports whether the link is to be restarted now, and counts that.
func (h *Health) Restart(now time.Time) bool {
	if h.Fault == "" || (h.Restarts >= mostRestarts && now.Before(h.NextRestart())) {
		return false
	}
	h.Restarts++
	h.Created(now)
	return true
}

// Created notes that Warren creates the link now: it needs time to connect, and does not count as flapping.
func (h *Health) Created(now time.Time) {
	h.restarted, h.started = now, ""
	h.createdFor = h.peer
}

// NextRestart is when the backoff ends.
func (h Health) NextRestart() time.Time { return h.restarted.Add(backoff) }

// secrets matches the credentials in an address, and a password as Warren generates it.
var secrets = regexp.MustCompile(`[^/\s]*:[^/\s]*@|[A-Z2-7]{26,}`)

// Redact removes credentials from a broker's text about a shovel.
func Redact(text string) string { return secrets.ReplaceAllString(text, "…") }
