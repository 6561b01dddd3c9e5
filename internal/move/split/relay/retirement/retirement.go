// Package retirement closes the vhosts of the source before their relays are deleted.
//
// Exchanges and logins outlast the relays. A publisher that connects only now and then learns of that most clearly if it is refused: the
// placeholders that the relays leave reject only the messages that it sends with confirms.
package retirement

import (
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
)

// longestAttempt is how long the relays wait for a source that does not accept the limit.
const longestAttempt = time.Minute

// Result has vhosts of the source.
type Result struct {
	// Close are to refuse clients, and Open to get their previous limit back.
	Close, Open []string
	// Closures are those of the next Record; nil for none.
	Closures map[string]record.Closure
	// AllClosed: no vhost of the source takes clients.
	AllClosed bool

	closed, waiting map[snapshot.Place]bool
}

// Closed reports whether a site refuses new connections, and so new links, while its relays are being removed.
func (r *Result) Closed(s *snapshot.Site) bool { return r.closed[s.Place("")] }

// KeepsRelays reports whether the relays of a site wait for its closure.
func (r *Result) KeepsRelays(s *snapshot.Site) bool { return r.waiting[s.Place("")] }

// Decide returns the vhosts to close and to open.
func Decide(snap *snapshot.Snapshot, copied *copies.Result, use *traffic.Result, out *effects.List) Result {
	r := Result{AllClosed: true, closed: map[snapshot.Place]bool{}, waiting: map[snapshot.Place]bool{}}
	for _, v := range snap.VHosts {
		s := site{Site: v.Site(snapshot.Source), snap: snap, copies: copied, idle: use.Idle(snapshot.Source)}
		r.AllClosed = r.AllClosed && s.Admission.Refuses(v.Name)
		if closure, begun := snap.Record.Closures[v.Name]; begun {
			r.advance(s, closure, out)
		} else {
			r.begin(s, out)
		}
	}
	return r
}

// begin closes a vhost whose relays are due for deletion. One that has lost them earlier is left as it is.
func (r *Result) begin(s site, out *effects.List) {
	due := s.idle && !s.needed() && s.hasRelays()
	if !due || s.snap.Leaving() || s.usedByOthers() {
		return
	}

	switch {
	case s.Admission.Failure != "":
		r.awaitLimits(s, out)
	case s.closedForNow():
		// The limit is that of a hold, whose end would open the vhost again.
		r.awaitClosure(s, out)
	case s.Admission.MayClose(s.Parent.Name):
		r.setLimit(s, record.Closure{Previous: s.Admission.Limits[s.Parent.Name], Began: s.now()}, out)
	}
}

// advance continues a closure. One that it does not record again has ended.
func (r *Result) advance(s site, closure record.Closure, out *effects.List) {
	switch {
	case !s.Readable(), closure.Done && s.snap.Retires(s.Cluster):
		r.record(s, closure)
	case s.Admission.Limits == nil:
		r.record(s, closure)
		r.awaitLimits(s, out)
	case s.needed():
		r.reopen(s, closure, out)
	case !s.hasRelays():
		closure.Done = true
		r.record(s, closure)
	case s.Admission.Refuses(s.Parent.Name):
		r.confirm(s, closure, out)
	case s.idle:
		r.setLimit(s, closure, out)
	}
}

func (r *Result) setLimit(s site, closure record.Closure, out *effects.List) {
	closure.Confirmed = time.Time{}
	r.record(s, closure)
	r.Close = append(r.Close, s.Parent.Name)

	if s.snap.Age(closure.Began) < longestAttempt {
		r.awaitClosure(s, out)
	}
}

// confirm keeps the relays until the broker's statistics would show a client that connected just before the vhost closed.
func (r *Result) confirm(s site, closure record.Closure, out *effects.List) {
	if closure.Confirmed.IsZero() {
		closure.Confirmed = s.now()
	}
	r.record(s, closure)
	r.closed[s.Place("")] = true

	if s.snap.ReadAfter(s.Site, closure.Confirmed) < link.Patience(s.Vhost, snapshot.StatisticsLag) {
		r.awaitClosure(s, out)
	}
}

// reopen restores the previous limit, unless a user has set the present one.
func (r *Result) reopen(s site, closure record.Closure, out *effects.List) {
	closedByUser := closure.Previous != nil && *closure.Previous == 0
	if closedByUser || !s.Admission.Refuses(s.Parent.Name) {
		return
	}

	r.record(s, record.Closure{Previous: closure.Previous, Began: s.now()})
	out.Wait("vhost %q of %s to take clients again", s.Parent.Name, s.Name)

	// A retired vhost gets no relay back, and opens only so that a link can fetch a message that has arrived late.
	if s.Retired || s.copies.RoutesForCertain(s.Site) {
		r.Open = append(r.Open, s.Parent.Name)
	}
}

func (r *Result) awaitClosure(s site, out *effects.List) {
	r.waiting[s.Place("")] = true
	out.Wait("vhost %q of %s to close, before its relays are deleted", s.Parent.Name, s.Name)
}

func (r *Result) awaitLimits(s site, out *effects.List) {
	r.waiting[s.Place("")] = true
	out.Wait("%s to report its vhost limits: %s", s.Name, s.Admission.Failure)
}

func (r *Result) record(s site, closure record.Closure) {
	if r.Closures == nil {
		r.Closures = map[string]record.Closure{}
	}
	r.Closures[s.Parent.Name] = closure
}
