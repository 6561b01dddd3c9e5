// Package writes executes the writes of a reconcile. Each names the writes that it depends on, and the others run concurrently.
package writes

import (
	"context"
	"time"
)

// List is the writes of one decision. Its zero value is empty.
type List struct{ all []*Write }

// Write is one request, or a few that only make sense together.
type Write struct {
	send func(context.Context) error
	// needs have to succeed before it.
	needs []*Write
	// brokers are those that it is sent to.
	brokers []string
	// budget is how long after the start of the List it may begin; 0 for no limit.
	budget time.Duration

	// waitsFor counts the writes before it that have yet to end, and next are those that wait for it.
	waitsFor int
	next     []*Write

	succeeded bool
	failure   error
}

// Add adds a write. Among those of a broker that may begin, the earlier one goes first.
func (l *List) Add(send func(context.Context) error) *Write {
	w := &Write{send: send}
	l.all = append(l.all, w)
	return w
}

// Join returns a write that ends with the last of some others, and succeeds if all of them do.
func (l *List) Join(others ...*Write) *Write { return l.Known(nil).Needs(others...) }

// Known stands for a reading that writes depend on. It fails with the error of that reading, so nothing relies on what is unknown.
func (l *List) Known(err error) *Write {
	return l.Add(func(context.Context) error { return err })
}

// Needs leaves the write out unless the others have succeeded. A nil write is one that the decision does not have, and is ignored.
func (w *Write) Needs(others ...*Write) *Write {
	for _, other := range others {
		if other != nil {
			w.needs = append(w.needs, other)
		}
	}
	return w.After(others...)
}

// After delays the write until the others have ended, whether they have succeeded or not. A nil write is ignored.
func (w *Write) After(others ...*Write) *Write {
	for _, other := range others {
		if other != nil {
			w.waitsFor++
			other.next = append(other.next, w)
		}
	}
	return w
}

// To names the brokers of the write. Once one of them has failed, the later writes to it are left out, because each could wait for a timeout.
// A broker that only rejects an object has not failed.
func (w *Write) To(brokers ...string) *Write {
	w.brokers = brokers
	return w
}

// Within leaves the write out unless it can begin this soon after the start of the List. The next decision has it again.
func (w *Write) Within(budget time.Duration) *Write {
	w.budget = budget
	return w
}

// Succeeded reports whether the write was sent, and is known to have taken effect.
func (w *Write) Succeeded() bool { return w.succeeded }
