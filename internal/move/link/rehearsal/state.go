package rehearsal

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// PerCluster is how many scratch queues, and how many connections, a rehearsal has at most in one vhost of a cluster.
	PerCluster = 4
	// mostAtOnce is how many trials run together.
	mostAtOnce = 16
	// Within is how long a link may take to deliver its message.
	Within = 20 * time.Second
	// validFor is how long a successful rehearsal lets its move begin, and retryAfter when a failed one is repeated.
	validFor   = 5 * time.Minute
	retryAfter = 30 * time.Second
)

// Script is the trials of one move.
type Script struct {
	// Subject names the move, as in "the rehearsal of Subject".
	Subject string
	Trials  []Trial
}

// Add adds a trial unless the script has one like it.
func (s *Script) Add(t Trial) {
	if !slices.ContainsFunc(s.Trials, func(other Trial) bool { return other.Link.Name == t.Link.Name }) {
		s.Trials = append(s.Trials, t)
	}
}

// State is the last rehearsal of a resource. It is not stored: after a restart, the operator rehearses again.
type State struct {
	// Script has the trials that have not begun.
	Script
	// Running are the trials whose links exist, and whose messages have not arrived.
	Running []Trial
	// Places are where they and the trials that began with them have scratch objects.
	Places Places
	// Since is when they began, or when the rehearsal ended.
	Since time.Time
	// JustEnded: no decision has followed its end. It is valid for that decision, however long the reading takes.
	JustEnded bool
	// Failure names the step that failed, and quotes the broker. It stays until a rehearsal of the same subject succeeds.
	Failure string
	// Shovels are what the brokers report of the running trials, by name.
	Shovels map[string]broker.ShovelRun
}

// Places are vhosts by the key of their cluster.
type Places map[string][]string

// Active reports whether the rehearsal has trials left.
func (s *State) Active() bool { return len(s.Trials)+len(s.Running) > 0 }

// Verdict is what a rehearsal means for a move.
type Verdict struct {
	// WaitsFor is empty if the move may begin.
	WaitsFor string
	// Failure of its last rehearsal; empty if there is none.
	Failure string
	// Due: a rehearsal has to begin.
	Due bool
}

// Judge decides whether a move may begin now. A nil State stands for moves that need no rehearsal.
func (s *State) Judge(subject string, now time.Time) Verdict {
	if s == nil {
		return Verdict{}
	}

	valid := s.JustEnded || now.Sub(s.Since) < validFor
	switch {
	case s.Subject == subject && s.Failure != "":
		return Verdict{WaitsFor: "a successful rehearsal of " + subject, Due: !s.Active() && now.Sub(s.Since) >= retryAfter,
			Failure: "the rehearsal of " + subject + " failed, so nothing has switched, and it will be repeated: " + s.Failure}
	case s.Subject == subject && !s.Active() && valid:
		return Verdict{}
	}
	return Verdict{WaitsFor: "the rehearsal of " + subject, Due: !s.Active()}
}

// Begin starts a rehearsal.
func (s *State) Begin(script Script, now time.Time) {
	if script.Subject != s.Subject || len(script.Trials) == 0 {
		s.Failure = ""
	}
	s.Script, s.Since = script, now
}

// Take moves the next trials to Running.
func (s *State) Take(now time.Time) {
	ends := map[[2]string]int{}
	s.Since, s.Shovels, s.Places = now, map[string]broker.ShovelRun{}, Places{}
	s.Trials = slices.DeleteFunc(slices.Clone(s.Trials), func(t Trial) bool {
		from, to := [2]string{t.From.Cluster, t.Link.VHost}, [2]string{t.To.Cluster, t.Link.VHost}
		ends[from]++
		if ends[to]++; len(s.Running) < mostAtOnce && max(ends[from], ends[to]) <= PerCluster {
			s.Running = append(s.Running, t)
			return true
		}
		ends[from]--
		ends[to]--
		return false
	})
	for place, n := range ends {
		if n > 0 {
			s.Places[place[0]] = append(s.Places[place[0]], place[1])
		}
	}
}

// Note keeps the state of a shovel. One that restarts reports its reason only for a moment, so a reason is not replaced by none.
func (s *State) Note(run broker.ShovelRun) {
	if run.Reason != "" || s.Shovels[run.Name].Reason == "" {
		s.Shovels[run.Name] = run
	}
}

// End ends the rehearsal, with an empty failure if it has succeeded.
func (s *State) End(failure string, now time.Time) {
	*s = State{Script: Script{Subject: s.Subject}, Since: now, Failure: failure}
}
