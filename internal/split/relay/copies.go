package relay

import (
	"cmp"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
)

const (
	whyRemoved  = "an application has removed it, or declared it with other arguments"
	whyDeclared = "every cluster routes as one broker does"
)

// copyTo gives a cluster the exchanges, queues and bindings that applications want. Deletions come first, so that an object that is
// replaced gets its bindings back at once.
func (v *vhost) copyTo(s *site) {
	if v.mark(s); v.leaving || s.Former {
		return
	}
	names := slices.Sorted(maps.Keys(v.exchanges))
	for _, b := range v.bindings {
		if _, has := s.bindings[b.id]; has && b.Want == "" {
			v.act(s, broker.Action{Verb: broker.Unbind, Binding: b.Binding, Why: whyRemoved})
			v.unbound(s, b)
		}
	}
	for _, name := range names {
		v.dropExchange(v.exchanges[name], s)
	}
	for _, q := range v.queues {
		v.dropQueue(q, s)
		v.renew(q, s)
	}
	if !s.retired {
		v.createMissing(s, names)
	}
}

func (v *vhost) createMissing(s *site, exchanges []string) {
	for _, name := range exchanges {
		v.declareExchange(v.exchanges[name], s)
	}
	for _, q := range v.queues {
		if has := v.original(q); has != nil && q.has(s) && s.lacks(q.Entry) && q.fitting(v.observed()) && !v.dormant(q) {
			v.create(s, q.Entry, broker.Action{Verb: broker.DeclareQueue, Queue: v.copyOf(q, *has, s)})
			if q.lease != nil {
				q.lease.renewed[s.Key] = v.in.Now
			}
		}
	}
	for _, b := range v.bindings {
		if s.lacks(b.Entry) && !slices.ContainsFunc(b.ends, func(end *Entry) bool { return !s.holds(end) }) {
			v.create(s, b.Entry, broker.Action{Verb: broker.Bind, Binding: b.Binding})
		}
	}
}

// holds reports whether a cluster has an object once the writes so far are done.
func (s *site) holds(e *Entry) bool {
	if created, written := s.written[e]; written {
		return created
	}
	return e.Copies[s.Key].Shape != "" && !e.Copies[s.Key].Missing
}

func (s *site) lacks(e *Entry) bool { return e.wanted() && !s.holds(e) }

// announce records a write, so that the next reading does not take its outcome for an application's wish.
func (s *site) announce(e *Entry, creates bool) {
	e.Copies[s.Key], s.written[e] = Copy{Shape: e.Copies[s.Key].Shape, Written: true}, creates
}

func (v *vhost) create(s *site, e *Entry, a broker.Action) {
	a.Why = whyDeclared
	if q := v.byName[cmp.Or(a.Queue.Name, a.Binding.Destination)]; q != nil && q.is(local) && !a.Binding.ToExchange {
		v.out.Subscriptions[s.Key] = append(v.out.Subscriptions[s.Key], a)
	} else {
		v.act(s, a)
	}
	s.announce(e, true)
}

// unbound announces the deletion of a binding, and of the auto-delete exchange that goes with its last one.
func (v *vhost) unbound(s *site, b *binding) {
	s.announce(b.Entry, false)
	x, has := v.exchanges[b.Source], s.exchanges[b.Source]
	if x != nil && has != nil && has.AutoDelete && s.holds(x.Entry) &&
		!slices.ContainsFunc(x.bindings, func(other *binding) bool { return s.holds(other.Entry) }) {
		v.deleted(s, x.Entry)
	}
}

// deleted announces the deletion of a queue or an exchange, and of its bindings.
func (v *vhost) deleted(s *site, e *Entry) {
	s.announce(e, false)
	for _, b := range v.attached[e] {
		if s.holds(b.Entry) {
			v.unbound(s, b)
		}
	}
}

// dropExchange deletes an exchange that is no longer wanted in its shape. Its subscribers lose their bindings, as on one broker.
func (v *vhost) dropExchange(x *exchange, s *site) {
	has := s.exchanges[x.name]
	if has != nil && !x.fits(x.Copies[s.Key].Shape) && (x.Want == "" || x.fits(exchangeShape(v.exchangeOf(x)))) {
		v.act(s, broker.Action{Verb: broker.DropExchange, Exchange: *has, Why: whyRemoved})
		v.deleted(s, x.Entry)
	}
}

// declareExchange copies an exchange. One that needs a plugin or belongs to a QueuePolicy is copied only for a binding.
func (v *vhost) declareExchange(x *exchange, s *site) {
	if !s.lacks(x.Entry) {
		return
	}
	has := v.exchangeOf(x)
	ordinary := slices.Contains(split.StandardTypes, has.Type) && has.Arguments[policy.MadeFor] == nil
	if x.fits(exchangeShape(has)) && (ordinary || slices.ContainsFunc(v.attached[x.Entry], func(b *binding) bool { return b.wanted() })) {
		v.create(s, x.Entry, broker.Action{Verb: broker.DeclareExchange, Exchange: *has})
	}
}

// fitting reports whether one of these sites has a queue in the shape that is wanted.
func (q *queue) fitting(sites []*site) bool {
	return slices.ContainsFunc(sites, func(s *site) bool { return q.has(s) && q.fits(q.shapeOn(s)) })
}

// outdated reports whether a cluster has a copy of a queue that was deleted, or declared again with other arguments.
func (q *queue) outdated(s *site) bool {
	return s.queues[q.name] != nil && q.has(s) && !s.Former && !q.fits(q.Copies[s.Key].Shape)
}

// droppable reports whether an outdated copy can be deleted: it is unused, and another cluster shows what replaces it.
func (v *vhost) droppable(q *queue, s *site) bool {
	return q.outdated(s) && v.unused(q, s) && (q.Want == "" || q.fitting(v.observed()))
}

// dropQueue deletes an outdated copy once its link is gone. A relay that is in use keeps forwarding until then.
func (v *vhost) dropQueue(q *queue, s *site) {
	if !q.outdated(s) || (s.retired && q.relayed(s)) {
		return
	}
	has := s.queues[q.name]
	_, linked := v.links[v.linkName(q.name, s.Key, q.home.Key)]
	switch {
	case v.droppable(q, s) && !linked && count(has.Consumers) == 0:
		v.act(s, broker.Action{Verb: broker.DeleteQueue, Queue: *has, Why: whyRemoved})
		v.deleted(s, q.Entry)
	case q.Want == "" && count(has.Messages) > 0:
		v.problem("queue %s was deleted, but its copy on %s holds messages: declare the queue again, or delete the copy",
			v.named(q.name), s.Cluster.Name)
	case q.Want != "" && !v.droppable(q, s):
		v.problem("queue %s was declared with other arguments, and %s rejects that declaration until its copy has been empty and unused for "+
			"migration.quiet", v.named(q.name), s.Cluster.Name)
	}
}
