package snapshot

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Unrelayed is a queue that misses the messages of other clusters.
type Unrelayed struct {
	Name, Why string
	// Foreign: only a target that others use too has it, and no class matches it, so it may belong to other applications.
	Foreign bool
}

// PlaceQueues adds the classes, the queues of the plan, and those that applications have declared since.
func (b Builder) PlaceQueues(classes []*Class) {
	b.Classes = classes
	for _, v := range b.VHosts {
		p := b.placerOf(v)
		for _, name := range p.candidates() {
			p.place(name)
		}
	}
}

// KeepLocal turns the copies of some queues into ordinary queues without links.
func (b Builder) KeepLocal(local func(*Queue) bool) {
	for _, v := range b.VHosts {
		for _, q := range v.Queues {
			if local(q) {
				q.Reach = split.LocalCopies
			}
		}

		// Only now is it known which copies are relays.
		v.findDeadLetterReceivers()
	}
}

// placer finds the queues of one vhost.
type placer struct {
	snap  *Snapshot
	vhost *VHost
	// listed are the queues of all clusters together, and bound the names of those with a binding.
	listed []broker.Queue
	bound  map[string]bool
	// linked are the ends of the links of each queue.
	linked   map[string][]string
	expected func(queue string) bool
}

func (b Builder) placerOf(v *VHost) *placer {
	p := &placer{snap: b.Snapshot, vhost: v, bound: map[string]bool{}, linked: map[string][]string{}}

	var bindings []broker.Binding
	for _, s := range v.Observed() {
		p.listed = append(p.listed, s.Queues...)
		for _, binding := range s.Bindings {
			if OfApplication(binding) {
				bindings = append(bindings, binding)
				p.bound[binding.Destination] = true
			}
		}
	}
	p.expected = b.Plan.Relays.ExpectedEverywhere(p.listed, bindings)

	for l := range v.Links() {
		if l.Queue != "" {
			p.linked[l.Queue] = append(p.linked[l.Queue], l.From, l.To)
		}
	}
	return p
}

// OfApplication reports whether neither end of a binding is an internal object.
func OfApplication(b broker.Binding) bool {
	return !split.Internal(b.Source) && !split.Internal(b.Destination)
}

// candidates returns the sorted names of the queues that may get relays.
func (p *placer) candidates() []string {
	names := map[string]bool{}
	for i := range p.listed {
		q := &p.listed[i]
		lasting := definitions.Nature(q) == ""
		if lasting && !split.Internal(q.Name) && q.Arguments[policy.MadeFor] == nil {
			names[q.Name] = true
		}
	}
	for _, foreign := range p.snap.Plan.Relays.Foreign {
		if foreign.VHost == p.vhost.Name {
			delete(names, foreign.Name)
		}
	}

	for name := range p.vhost.planned {
		names[name] = true
	}
	for name := range p.linked {
		names[name] = true
	}
	return slices.Sorted(maps.Keys(names))
}

// place adds a queue to its vhost and its class, unless it is new and cannot get relays.
func (p *placer) place(name string) {
	v := p.vhost
	q := p.locate(name)

	recorded := p.snap.entry(v, name) != nil
	adopted := q.Planned != nil || len(q.linked) > 0 || recorded
	if why := unadoptable(q); !adopted && why != "" {
		if p.missesMessages(q) {
			v.Unrelayed = append(v.Unrelayed, Unrelayed{Name: name, Why: why, Foreign: q.foreign()})
		}
		return
	}

	v.Queues = append(v.Queues, q)
	v.queues[name] = q
	if q.Moves() {
		q.Class.Queues = append(q.Class.Queues, q)
	}
}

// locate returns a queue with its class, its home and its reach.
func (p *placer) locate(name string) *Queue {
	v := p.vhost
	q := &Queue{Name: name, VHost: v, Planned: v.Planned(name), Home: v.Sites[0], linked: p.linked[name]}

	rules, shared := p.snap.classify(q.Object())
	q.Stream = p.isStream(q)
	for _, s := range v.Sites {
		if s.Protected(q.On(s)) || (q.MayLackPolicies() && q.On(s) != nil) {
			q.linked = append(q.linked, s.Key)
		}
	}

	switch {
	case q.Planned != nil && q.Planned.Fate == split.Stays:
		// Its home is the source.
	case q.Stream || (rules == nil && q.Planned == nil):
		q.Apart = rules != nil
		q.Home = p.declaredOn(q)
	case rules != nil:
		p.assign(q, rules.Name, shared)
	}

	q.Reach = initialReach(q, shared)
	if q.Reach == split.SourceAndTarget && p.expected(name) {
		q.Reach = split.Everywhere
	}

	q.Usual = q.Home
	q.Home = p.visited(q)
	return q
}

func initialReach(q *Queue, shared bool) split.Reach {
	if q.Planned != nil {
		return q.Planned.Relay
	}
	if shared && q.Class != nil && q.AnyCopy() != nil {
		return split.SharedReach(q.AnyCopy())
	}
	return split.SourceAndTarget
}

// join gives a queue its class, and the home that follows from it.
func (q *Queue) join(c *Class) {
	q.Class = c
	q.From = c.Move.Origin(q.Planned)
	q.Home = q.SiteAt(c.Home)
	q.Away = q.SiteAt(c.Other(c.Home))

	// The consumers of a queue that comes from another class may still use the Service of that class. A change of home would leave them
	// with a relay, and the messages of other clusters without a consumer. So such a queue changes its home when its consumers do.
	if q.Reclassified() && c.Switching() && q.consumersHaveMoved() {
		q.Home = q.SiteAt(c.Other(c.Home))
		q.Away = q.SiteAt(c.Home)
	}
	q.Usual = q.Home
}

// consumersHaveMoved reports whether the consumers of a queue are gone from its home, and have come to the other cluster of its move.
func (q *Queue) consumersHaveMoved() bool {
	if q.ConsumersUnknown(q.Home) || q.Home.Consumed(q.Name) {
		return false
	}

	// A link shows that an earlier decision has seen them there.
	return q.HasLink(q.Home, q.Away) || (q.Home.Readable() && q.Away.Consumed(q.Name))
}

// foreign reports whether a queue has no class, and has got no home.
func (q *Queue) foreign() bool { return q.Class == nil && q.AtHome() == nil }

// unadoptable returns why a queue that was declared after the approval cannot get relays; "" if it can.
func unadoptable(q *Queue) string {
	switch {
	case q.AnyCopy() == nil || q.foreign():
		return "no class matches it. Add it to a class, and approve the new plan if there is one"
	case q.Stream && len(q.VHost.SitesWhere(func(s *Site) bool { return q.On(s) != nil })) > 1:
		return "it is a stream on one cluster, and exists on another one too. Delete all but one"
	}
	return ""
}

// missesMessages reports whether a queue without relays is known to miss what is published on other clusters.
func (p *placer) missesMessages(q *Queue) bool {
	expires := q.AnyCopy() != nil && q.AnyCopy().Arguments["x-expires"] != nil
	servedAsSubscriber := expires && q.Class == nil && p.bound[q.Name]
	return !servedAsSubscriber && q.Reach == split.Everywhere && p.vhost.Complete()
}
