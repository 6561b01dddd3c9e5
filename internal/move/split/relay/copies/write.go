package copies

import (
	"cmp"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	whyRemoved  = "an application has removed it, or declared it with other arguments"
	whyDeclared = "every cluster routes as one broker does"
)

// Write gives a readable site the exchanges, queues and bindings that applications want.
func (r *Result) Write(s *snapshot.Site, use *traffic.Result, out *effects.List) {
	r.writeMarkers(s, out)
	r.prunePlaceholders(s, out)
	r.writePlaceholders(s, out)
	if r.snap.Leaving() || s.Former {
		return
	}
	g := r.graphs[s.Parent]
	exchanges := slices.SortedFunc(maps.Values(g.exchanges), func(a, b *exchange) int { return cmp.Compare(a.name, b.name) })

	// Deletions come first, so that an object that is replaced gets its bindings back at once.
	for _, b := range g.bindings {
		g.dropBinding(b, s, out)
		g.dropSuperseded(b, s, out)
	}
	for _, x := range exchanges {
		g.dropExchange(x, s, out)
	}
	for _, q := range s.Parent.Queues {
		if r.Outdated(q, s) {
			r.dropOutdated(q, s, use, out)
		} else if r.leases.RenewalDue(q, s) {
			r.renew(q, s, out)
		}
	}
	if s.Retired {
		return
	}

	for _, x := range exchanges {
		g.copyExchange(x, s, out)
	}
	for _, q := range s.Parent.Queues {
		r.copyQueue(q, s, out)
	}
	for _, b := range g.bindings {
		r.copyBinding(b, s, out)
	}
}

// writeMarkers keeps the markers of a site for as long as it takes part in routing.
func (r *Result) writeMarkers(s *snapshot.Site, out *effects.List) {
	wanted := !r.snap.Dismantles(s)
	neededForRemoval := r.Memory.Confirming() && !r.snap.Leaving()

	durable, transient := s.Parent.Names.Markers(s.Key)
	for _, marker := range []broker.Exchange{durable, transient} {
		exists := s.Exchange(marker.Name) != nil
		switch {
		case wanted && !exists:
			out.Write(s, broker.Action{Verb: broker.DeclareExchange, Exchange: marker, Why: "its loss shows that the cluster has lost objects"})
		case exists && !wanted && !neededForRemoval:
			out.Write(s, broker.Action{Verb: broker.DeleteExchange, Exchange: marker, Why: "the cluster no longer has relays"})
		}
	}
}

func (g *graph) dropBinding(b *binding, s *snapshot.Site, out *effects.List) {
	if b.Removed() && s.HasBinding(b.id) {
		out.Write(s, broker.Action{Verb: broker.Unbind, Binding: b.Binding, Why: whyRemoved})
		g.announceUnbinding(s, b)
	}
}

// dropExchange deletes an exchange that is no longer wanted in its shape. Its subscribers lose their bindings, as on one broker.
func (g *graph) dropExchange(x *exchange, s *snapshot.Site, out *effects.List) {
	listed := s.Exchange(x.name)
	if listed == nil || x.FitsOn(s.Key) {
		return
	}

	replaceable := x.Fits(record.ExchangeShape(g.modelOf(x)))
	if x.Removed() || replaceable {
		out.Write(s, broker.Action{Verb: broker.DropExchange, Exchange: *listed, Why: whyRemoved})
		g.announceDeletion(s, x.Entry)
	}
}

// dropOutdated deletes an outdated copy once its link is gone. A relay that is in use keeps forwarding until then.
func (r *Result) dropOutdated(q *snapshot.Queue, s *snapshot.Site, use *traffic.Result, out *effects.List) {
	if s.Retired && q.Relayed(s) {
		return // it is removed together with its link
	}

	droppable := r.Droppable(q, s, use)
	switch {
	case droppable && !q.HasLink(s, q.Home) && snapshot.IsZero(q.On(s).Consumers):
		r.removeOutdated(q, s, out)
	case r.Deleted(q) && snapshot.HasMessages(q.On(s)):
		r.discardBacklog(q, s, use, out)
	case !r.Deleted(q) && !droppable:
		out.Problem("queue %s was declared with other arguments, and %s rejects that declaration until its copy has been empty and "+
			"unused for migration.quiet", q, s.Name)
	}
}

// DeleteQueue deletes one copy of a queue, so that the other clusters do not follow.
func (r *Result) DeleteQueue(q *snapshot.Queue, s *snapshot.Site, why string, out *effects.List) {
	out.Write(s, broker.Action{Verb: broker.DeleteQueue, Queue: *q.On(s), Why: why})
	r.graphs[q.VHost].announceDeletion(s, r.entry(q))
}

// renew declares the copy of a queue with x-expires again.
func (r *Result) renew(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	const why = "the queue may be in use on another cluster"
	out.WriteUnawaited(s, broker.Action{Verb: broker.DeclareQueue, Queue: declarationLike(q, *q.On(s)), Why: why})
	r.leases.NoteDeclared(q, s)
}

func (g *graph) copyExchange(x *exchange, s *snapshot.Site, out *effects.List) {
	if !g.lacks(s, x.Entry) {
		return
	}
	model := g.modelOf(x)
	if !x.Fits(record.ExchangeShape(model)) {
		return
	}

	// An exchange that needs a plugin or belongs to a QueuePolicy is copied only for a binding.
	ordinary := slices.Contains(split.StandardTypes, model.Type) && model.Arguments[policy.MadeFor] == nil
	if ordinary || slices.ContainsFunc(g.attached[x.Entry], (*binding).Wanted) {
		out.Write(s, broker.Action{Verb: broker.DeclareExchange, Exchange: *model, Why: whyDeclared})
		g.announceCreation(s, x.Entry)
	}
}

func (r *Result) copyQueue(q *snapshot.Queue, s *snapshot.Site, out *effects.List) {
	g := r.graphs[q.VHost]
	needed := g.lacks(s, r.entry(q)) && !r.leases.Dormant(q)
	if !needed || !r.hasModel(q) {
		return
	}

	action := broker.Action{Verb: broker.DeclareQueue, Queue: r.declaration(q, s), Why: whyDeclared}
	action.Untyped = s.SetsNoQueueType && action.Queue.Type == broker.Classic && r.model(q).Arguments["x-queue-type"] == nil
	if r.leases.Local(q) {
		out.WriteUnawaited(s, action)
	} else {
		out.Write(s, action)
	}
	g.announceCreation(s, r.entry(q))
	r.leases.NoteDeclared(q, s)
}

func (r *Result) copyBinding(b *binding, s *snapshot.Site, out *effects.List) {
	g := r.graphs[s.Parent]
	absent := func(end *record.Entry) bool { return !g.willHave(s, end) }
	if !g.lacks(s, b.Entry) || slices.ContainsFunc(b.ends, absent) {
		return
	}
	if superseded, _ := g.supersededOn(s, b); superseded {
		return
	}

	// The write would fail in every reconcile, and so keep the cluster from getting anything after it.
	if s.Rejects(b.Binding) {
		out.Fail("%s drops the messages that are published there for binding %s, which it cannot have. %s %s",
			s.Name, s.Parent.Describe(b.Route()), broker.WildcardRule, broker.WildcardRemedy)
		return
	}

	action := broker.Action{Verb: broker.Bind, Binding: b.Binding, Why: whyDeclared}
	if !b.ToExchange && r.leases.Local(s.Parent.Queue(b.Destination)) {
		out.WriteUnawaited(s, action)
	} else {
		out.Write(s, action)
	}
	g.announceCreation(s, b.Entry)
}
