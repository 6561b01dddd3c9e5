// Package effects collects the writes and reports that several parts of a relay decision contribute to, in the order of their steps.
//
// No part stores the List. A function that does not take it as an argument adds nothing to it.
package effects

import (
	"fmt"

	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// List is what a decision writes to exchanges, queues, bindings and policies, and what it reports.
type List struct {
	// Actions by cluster key. The split waits for them.
	Actions map[string][]broker.Action
	// Unawaited follow the Actions. They concern queues that come and go at any time.
	Unawaited map[string][]broker.Action

	// Pending is the first thing that Warren is still working on.
	Pending string
	// Problems need a user.
	Problems, Warnings []string
	// Broken is the first problem that keeps all classes from moving to their targets, and Blockers keep one class, by its name.
	Broken   string
	Blockers map[string]string
	// Notices are warnings about an event, and Faults such problems. Later readings do not show them.
	Notices, Faults []string
	// Unlinked are the pairs of clusters that lack a link.
	Unlinked map[encryption.Pair]bool
}

// New returns an empty List.
func New() *List {
	return &List{Actions: map[string][]broker.Action{}, Unawaited: map[string][]broker.Action{}, Blockers: map[string]string{},
		Unlinked: map[encryption.Pair]bool{}}
}

// NeedLink notes that a cluster is to get a link to a peer.
func (l *List) NeedLink(runner, peer string) {
	l.Unlinked[encryption.Pair{Runner: runner, Peer: peer}] = true
}

// Write adds writes to a site, and waits for them.
func (l *List) Write(s *snapshot.Site, actions ...broker.Action) {
	for _, action := range actions {
		l.Actions[s.Key] = append(l.Actions[s.Key], action)

		kind := "write"
		if action.RemovesRoute() || action.Verb == broker.DeletePolicy || action.Verb == broker.DeleteOperatorPolicy {
			kind = "removal"
		}
		l.Wait("the %s of %s on %s", kind, broker.Subject(action), s.Name)
	}
}

// WriteUnawaited adds a write that nothing waits for.
func (l *List) WriteUnawaited(s *snapshot.Site, action broker.Action) {
	l.Unawaited[s.Key] = append(l.Unawaited[s.Key], action)
}

// Wait notes unfinished work. Only the first is reported.
func (l *List) Wait(format string, args ...any) {
	if l.Pending == "" {
		l.Pending = fmt.Sprintf(format, args...)
	}
}

// WaitFirst notes unfinished work that all earlier work depends on.
func (l *List) WaitFirst(format string, args ...any) { l.Pending = fmt.Sprintf(format, args...) }

// Warn reports a warning.
func (l *List) Warn(format string, args ...any) {
	l.Warnings = append(l.Warnings, fmt.Sprintf(format, args...))
}

// Problem reports something that needs a user.
func (l *List) Problem(format string, args ...any) {
	l.Problems = append(l.Problems, fmt.Sprintf(format, args...))
}

// Fail reports a problem that keeps all classes from moving to their targets.
func (l *List) Fail(format string, args ...any) {
	l.Problem(format, args...)
	if l.Broken == "" {
		l.Broken = fmt.Sprintf(format, args...)
	}
}

// Block keeps one class from moving to its target. The last reason is reported.
func (l *List) Block(c *snapshot.Class, format string, args ...any) {
	l.Blockers[c.Name] = fmt.Sprintf(format, args...)
}

// Notice reports an event as a warning.
func (l *List) Notice(format string, args ...any) {
	l.Notices = append(l.Notices, fmt.Sprintf(format, args...))
}

// Fault reports an event as a problem.
func (l *List) Fault(format string, args ...any) {
	l.Faults = append(l.Faults, fmt.Sprintf(format, args...))
}
