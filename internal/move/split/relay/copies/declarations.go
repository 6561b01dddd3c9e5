package copies

import (
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// modelOf returns the copy of an exchange that others are declared from: one in the shape that is wanted, or else any.
func (g *graph) modelOf(x *exchange) (model *broker.Exchange) {
	for _, s := range g.vhost.Observed() {
		listed := s.Exchange(x.name)
		if listed != nil && (model == nil || x.FitsOn(s.Key)) {
			model = listed
		}
	}
	return model
}

// model is modelOf for a queue; nil if no cluster has it. The copy at home goes first.
func (r *Result) model(q *snapshot.Queue) *broker.Queue {
	if entry := r.entry(q); entry != nil {
		for _, s := range append([]*snapshot.Site{q.Home}, q.VHost.Sites...) {
			if q.On(s) != nil && entry.FitsOn(s.Key) {
				return q.On(s)
			}
		}
	}
	return q.AnyCopy()
}

// CopyOn returns a queue as a readable site has it, or is to get it; nil if no cluster has it.
func (r *Result) CopyOn(q *snapshot.Queue, s *snapshot.Site) *broker.Queue {
	if listed := q.On(s); listed != nil {
		return listed
	}
	if q.AnyCopy() == nil {
		return nil
	}
	return new(r.declaration(q, s))
}

// declaration returns how to declare a queue that some cluster has on another one.
func (r *Result) declaration(q *snapshot.Queue, s *snapshot.Site) broker.Queue {
	want := split.RelayOf(*r.model(q))
	if converted(q) {
		want = r.convert(q, want, s)
	}
	want = declarationLike(q, want)

	mapped, _ := definitions.Map(definitions.Document{Queues: []broker.Queue{want}}, s.Capabilities)
	if len(mapped.Queues) == 1 {
		return mapped.Queues[0]
	}
	return want
}

// declarationLike keeps only the properties of a copy that a declaration has.
func declarationLike(q *snapshot.Queue, like broker.Queue) broker.Queue {
	return broker.Queue{VHost: q.VHost.Name, Name: q.Name, Type: like.Type, Durable: like.Durable, Arguments: like.Arguments}
}

// converted reports whether the class of a queue turns classic queues into quorum queues.
func converted(q *snapshot.Queue) bool { return q.Class != nil && q.Class.QueueType == broker.Quorum }

func plannedClassic(q *snapshot.Queue) bool {
	return q.Planned != nil && q.Planned.Type == broker.Classic
}

// convert gives a queue of such a class its type on a site: classic where it comes from, and quorum elsewhere.
func (r *Result) convert(q *snapshot.Queue, want broker.Queue, s *snapshot.Site) broker.Queue {
	comesFromHere := s.Key == snapshot.Source || (s.Key == q.From && q.From != q.Class.Target)

	switch {
	case LaterClassic(q) && !r.staysClassic(q):
		return convertLater(q, want, s)
	case comesFromHere:
		if plannedClassic(q) && canBeClassic(want) {
			want.Type = broker.Classic
		}
	case r.staysClassic(q):
		want.Type = broker.Classic
	case becomesQuorum(q):
		if retyped := definitions.Retype(want, broker.Quorum); len(retyped.Hindrances) == 0 {
			return retyped.Queue
		}
	}
	return want
}

func canBeClassic(q broker.Queue) bool {
	for name := range q.Arguments {
		if !broker.Classic.TakesArgument(name) {
			return false
		}
	}
	return true
}

// becomesQuorum reports whether the plan converts a queue. One that it lacks is converted while its home is the source.
func becomesQuorum(q *snapshot.Queue) bool {
	if q.Planned != nil {
		return q.Planned.TargetType == broker.Quorum
	}
	return q.Usual.Key == snapshot.Source
}

// staysClassic reports whether a classic queue with x-expires keeps its type, because declaring a quorum queue does not renew it. Only the
// relays of a plan that converts it do not.
func (r *Result) staysClassic(q *snapshot.Queue) bool {
	if q.Planned != nil {
		return plannedClassic(q) && r.leases.Local(q)
	}
	classicOn := func(s *snapshot.Site) bool { return q.On(s) != nil && q.On(s).Type == broker.Classic }
	return r.leases.Expires(q) && q.VHost.AnySite(classicOn)
}
