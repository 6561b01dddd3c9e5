package link

import (
	"regexp"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/broker"
)

const (
	// StuckAfter is how long a shovel may get nothing done before it is restarted, and how long it has to work to count as recovered.
	// Some wait forever after a node of their peer was lost.
	StuckAfter = 30 * time.Second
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
	// NoInlet: it is declared and does not publish to a bound inlet.
	NoInlet bool
	// State is "" if no node reports it. Reason is why it terminated.
	State  broker.ShovelState
	Reason string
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
}

// Health is what was seen of a link over time. It is not stored. The zero value has seen nothing.
type Health struct {
	// Fault is why the link needs a restart; "" if it does not.
	Fault string
	// Restarts counts those since the link last worked, and Cause is the last Fault in that time.
	Restarts int
	Cause    string

	restarted, failed time.Time
	// runs is whether the shovel ran in the last sample, and changed since when that is so. mute is since when no node reports it.
	runs          bool
	changed, mute time.Time
	// stalled is since when the queue has a backlog of which nothing is acknowledged; zero if it has none.
	stalled               time.Time
	backlog, acknowledged int64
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
	h.follow(s.Queue, now)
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
		h.stalled = time.Time{}
		return
	}
	backlog, acknowledged := count(q.Messages), count(q.Acknowledged)
	switch {
	case backlog == 0:
		h.stalled = time.Time{}
	case h.stalled.IsZero() || acknowledged > h.acknowledged || backlog < h.backlog:
		h.stalled = now
	}
	h.backlog, h.acknowledged = backlog, acknowledged
}

func (h Health) fault(s Sample, now time.Time) string {
	switch since := now.Sub(h.restarted); {
	case since < connecting:
	case s.Shovel.State == broker.ShovelTerminated:
		return strings.TrimSuffix("it terminated: "+Redact(s.Shovel.Reason), ": ")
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
	h.Restarts, h.restarted = h.Restarts+1, now
	return true
}

// Created notes that a link that was incomplete is created now. That is no restart, but needs as much time.
func (h *Health) Created(now time.Time) { h.restarted = now }

// NextRestart is when the backoff ends.
func (h Health) NextRestart() time.Time { return h.restarted.Add(backoff) }

// secrets matches the credentials in an address, and a password as Warren generates it.
var secrets = regexp.MustCompile(`[^/\s]*:[^/\s]*@|[A-Z2-7]{26,}`)

// Redact removes credentials from a broker's text about a shovel.
func Redact(text string) string { return secrets.ReplaceAllString(text, "…") }
