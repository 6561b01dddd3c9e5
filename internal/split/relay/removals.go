package relay

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
)

const (
	// removedAfter is how long an object stays missing on one cluster before the others follow. The listings of a cluster are not of one
	// instant, and applications delete objects in order to declare them again.
	removedAfter = 10 * time.Second
	// noticeFor is how long the status reports a deletion that Warren has overruled.
	noticeFor = time.Hour
)

// judgeRemovals decides which missing objects the other clusters lose too, and which are restored.
func (v *vhost) judgeRemovals() {
	for _, q := range v.queues {
		v.judgeQueue(q)
	}
	v.judgeExchanges()
	for _, b := range v.bindings { // a binding shares the fate of its ends
		unbound := b.missing() && v.overdue(b.id) && !slices.ContainsFunc(b.ends, (*Entry).missing)
		if unbound || slices.ContainsFunc(b.ends, func(e *Entry) bool { return e.Want == "" }) {
			b.remove()
		}
	}
	maps.DeleteFunc(v.entries, func(_ string, e *Entry) bool { return e.forgotten() })
}

// subscribed are the exchanges that have a binding to a queue without relays, on any cluster.
func (v *vhost) subscribed() map[string]bool {
	subscribed := map[string]bool{}
	for _, s := range v.observed() {
		for id, b := range s.bindings {
			subscribed[b.Source] = subscribed[b.Source] || (v.entries[id] == nil && !split.Internal(b.Destination))
		}
	}
	return subscribed
}

func (v *vhost) judgeExchanges() {
	subscribed := v.subscribed()
	for again := true; again; { // a restored exchange keeps the auto-delete exchanges that lead to it
		again = false
		for _, x := range v.exchanges {
			if x.missing() && v.stays(x, subscribed[x.name]) {
				v.restore(x.Entry, func(b *binding) bool { return b.Source != x.name || !v.exchangeOf(x).AutoDelete })
				again = true
			}
		}
	}
	for _, x := range v.exchanges {
		if x.missing() && v.overdue(exchangeID(x.name)) && (v.complete() || !v.exchangeOf(x).AutoDelete) {
			x.remove()
		}
	}
}

// remind keeps the notices of the last hour among the warnings, and its faults among the problems.
func (p *pass) remind() {
	p.out.Warnings = append(p.out.Warnings, p.recent(p.in.Memory.notices, p.out.Memory.notices)...)
	p.out.Problems = append(p.out.Problems, p.recent(p.in.Memory.faults, p.out.Memory.faults)...)
}

// recent adds the events of the last hour to those of this reading, and returns all.
func (p *pass) recent(earlier, now map[string]time.Time) []string {
	for text, at := range earlier {
		if _, again := now[text]; !again && p.in.Now.Sub(at) < noticeFor {
			now[text] = at
		}
	}
	return slices.Sorted(maps.Keys(now))
}

// overdue reports whether an object has been missing on a cluster for long enough. One that has stopped responding may be restarting.
func (v *vhost) overdue(id string) (is bool) {
	for _, s := range v.sites {
		if at := (place{s.Key, v.name, id}); v.entries[id].Copies[s.Key].Missing {
			since := cmp.Or(v.in.Memory.missing[at], v.in.Now)
			v.out.Memory.missing[at] = since
			is = is || ((s.readable() || s.retired) && v.in.Now.Sub(since) >= removedAfter)
		}
	}
	return is
}

// restore overrules the removal of a queue or an exchange, and of the bindings that went with it.
func (v *vhost) restore(e *Entry, wentWithIt func(*binding) bool) {
	for _, b := range v.attached[e] {
		for key, c := range b.Copies {
			if c.Missing && e.Copies[key].Missing && wentWithIt(b) {
				delete(b.Copies, key)
			}
		}
	}
	e.keep()
}

// judgeQueue restores a deleted queue that has consumers. A relay is also restored if another copy holds messages: whoever deleted it
// could not see them.
func (v *vhost) judgeQueue(q *queue) {
	if !q.missing() {
		return
	}
	if q.lease != nil || v.expires(q) {
		v.restore(q.Entry, func(*binding) bool { return true })
		return
	}
	atHome := q.Copies[q.home.Key].Missing && q.reach != split.LocalCopies
	for _, s := range v.observed() {
		has := s.queues[q.name]
		if has != nil && (len(s.applications(q.name)) > 0 || (!atHome && count(has.Messages) > 0)) {
			v.out.Memory.notices["queue "+v.named(q.name)+" was deleted on one cluster, and is restored there because it is in use on "+
				s.Cluster.Name] = v.in.Now
			v.restore(q.Entry, func(*binding) bool { return true })
			return
		}
	}
	if v.overdue(queueID(q.name)) && (atHome || q.emptyAtHome()) {
		q.remove()
	}
}

// emptyAtHome reports whether the home of a queue is known to hold none of its messages.
func (q *queue) emptyAtHome() bool {
	has := q.home.queues[q.name]
	return (has == nil && (q.home.readable() || q.home.retired)) || (has != nil && link.Empty(has))
}

// expires reports whether a queue is a real queue on several clusters, of which one can expire while another is used.
func (v *vhost) expires(q *queue) bool {
	has := v.original(q)
	return (q.reach == split.SharedCopies || q.reach == split.LocalCopies) && has != nil &&
		broker.WithArguments(has.Type, has.Arguments, has.EffectiveDefinition)["expires"] != nil
}

// stays reports whether a missing exchange would still exist on one broker. An auto-delete exchange goes with the last binding on its
// own cluster, and a QueuePolicy deletes its dead-letter exchange only from the clusters that it selects.
func (v *vhost) stays(x *exchange, subscribed bool) bool {
	has := v.exchangeOf(x)
	return has.Arguments[policy.MadeFor] != nil ||
		(has.AutoDelete && (subscribed || slices.ContainsFunc(x.bindings, func(b *binding) bool { return b.wanted() })))
}

// forgotten reports whether no cluster has the object or may have it. If none has it in the shape that is wanted, it is removed.
func (e *Entry) forgotten() bool {
	for _, c := range e.Copies {
		if c.Written || (!c.Missing && e.fits(c.Shape)) {
			return false
		}
	}
	e.remove()
	return len(e.Copies) == 0
}

// exchangeOf returns an exchange in the shape that is wanted, or else in any.
func (v *vhost) exchangeOf(x *exchange) (has *broker.Exchange) {
	for _, s := range v.observed() {
		if there := s.exchanges[x.name]; there != nil && (has == nil || x.fits(x.Copies[s.Key].Shape)) {
			has = there
		}
	}
	return has
}
