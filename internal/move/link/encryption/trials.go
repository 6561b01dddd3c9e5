package encryption

import (
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
)

const (
	// A failed trial is repeated after retryAfter, and after recheckAfter once links do without TLS.
	retryAfter   = 15 * time.Second
	recheckAfter = 5 * time.Minute
)

// Memory is what the trials of one resource have shown. It is not stored: after a restart, links that use TLS show that they can.
type Memory struct {
	// Rehearsal runs one trial at a time.
	Rehearsal rehearsal.State
	running   attempt
	pairs     map[Pair]history
}

// attempt is a trial that has begun. Without TLS it shows whether the peer can be reached at all.
type attempt struct {
	Pair
	trust link.Trust
}

// history is what is known of one pair.
type history struct {
	// since is when the runner was first seen to have the file for these hosts.
	hosts []string
	file  string
	since time.Time

	passed bool
	// failure is that of the last trial with TLS, which ended at failed. The first one failed at firstFailed.
	failure             string
	firstFailed, failed time.Time
	// plainTried: the last trial was one without TLS. plainWorks: it passed.
	plainTried, plainWorks bool
	// onlyTLSFails: a trial with TLS failed right after one without had passed.
	onlyTLSFails bool
}

// persists reports whether trials have failed for longer than a missing CA certificate explains.
func (h history) persists() bool {
	return h.failure != "" && h.failed.Sub(h.firstFailed) >= mountedWithin
}

// rejected reports whether the links of a pair have to do without TLS. An outage of the peer is no reason for that.
func (h history) rejected(s Sample, now time.Time) bool {
	if s.Declared.Plain {
		return h.persists()
	}
	return h.onlyTLSFails && now.Sub(h.failed) < recheckAfter
}

// due reports whether a pair needs a trial now.
func (h history) due(s Sample, now time.Time) bool {
	undecided := s.Needed && !s.Required && !s.Declared.TLS
	if h.passed || !s.usable() || (!s.Declared.Plain && !undecided) {
		return false
	}
	if h.rejected(s, now) {
		return now.Sub(h.failed) >= recheckAfter
	}
	return now.Sub(h.failed) >= retryAfter
}

// Observe notes the pairs that could be read.
func (m *Memory) Observe(samples []Sample, now time.Time) {
	if m.pairs == nil {
		m.pairs = map[Pair]history{}
	}
	for _, s := range samples {
		past := m.historyOf(s, now)
		if s.usable() {
			m.pairs[s.Pair] = past
		} else {
			delete(m.pairs, s.Pair)
		}
	}
}

// Begin returns the script of the next trial; nil if none is due, or one is running.
func (m *Memory) Begin(samples []Sample, now time.Time) *rehearsal.Script {
	if m.Rehearsal.Active() {
		return nil
	}
	for _, s := range samples {
		past := m.historyOf(s, now)
		if !past.due(s, now) {
			continue
		}

		m.running = attempt{Pair: s.Pair, trust: link.Trust{Hosts: s.Hosts, File: s.File}}
		if past.persists() && !s.Declared.Plain && !past.plainTried {
			m.running.trust = link.Trust{}
		}

		trial := s.Trial
		trial.Blocked = true // only the connection is in question
		return &rehearsal.Script{Subject: "TLS", Trials: []rehearsal.Trial{trial}}
	}
	return nil
}

// TrialTrust returns how the link of the running trial connects.
func (m Memory) TrialTrust() link.Trust { return m.running.trust }

// End notes the outcome of the trial that the Rehearsal has ended.
func (m *Memory) End(now time.Time) {
	past, known := m.pairs[m.running.Pair]
	if !known {
		return // the CA certificate has changed meanwhile
	}

	failure := m.Rehearsal.Failure
	withTLS := m.running.trust.Hosts != nil
	switch {
	case !withTLS:
		past.plainWorks = failure == ""
	case failure == "":
		past = history{hosts: past.hosts, file: past.file, since: past.since, passed: true}
	default:
		if past.failure == "" {
			past.firstFailed = now
		}
		past.failure = failure
		past.failed = now
		past.onlyTLSFails = past.plainTried && past.plainWorks
	}
	past.plainTried = !withTLS
	m.pairs[m.running.Pair] = past
}
