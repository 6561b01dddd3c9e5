package relay

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
)

// queue is a queue of the split, with all its copies.
type queue struct {
	name string
	// planned is nil for a queue that was declared after the approval, and class for one that stays on the source.
	planned *split.Queue
	class   *class
	reach   split.Reach
	// from is the key of the cluster that it comes from. away is the other cluster of its move while home is one of them.
	from       string
	home, away *site
	*Entry
	// linked are the clusters that have one of its relays or links.
	linked []string
	// lease is nil unless it has x-expires, which is expiry. paired: only the source and its homes have its local copies.
	lease  *lease
	expiry time.Duration
	paired bool
}

// deleted reports whether an application has deleted the queue.
func (q *queue) deleted() bool { return q.Want == "" }

// settled reports whether it is not in a cutover.
func (q *queue) settled() bool { return !q.moves() || q.class.settled() }

// moves reports whether it changes its cluster when its class does.
func (q *queue) moves() bool { return q.class != nil && q.from != q.class.Target }

// reclassified reports whether it comes from another class, whose Service its consumers may still use.
func (q *queue) reclassified() bool { return q.planned != nil && q.planned.Reclassified }

// key is the cluster that it is on when its class has a home.
func (q *queue) key(home v1alpha1.SplitHome) string {
	if home == v1alpha1.HomeTarget {
		return q.class.Target
	}
	return q.from
}

// belongsOn reports whether a site is the source, or one of its homes.
func (q *queue) belongsOn(s *site) bool {
	return s.Key == Source || (q.class != nil && (s.Key == q.class.Target || s.Key == q.from))
}

// has reports whether a cluster is to have a copy.
func (q *queue) has(s *site) bool {
	return (q.reach != split.SourceAndTarget && !q.paired) || q.belongsOn(s)
}

// relayed reports whether the copy on a cluster is a relay.
func (q *queue) relayed(s *site) bool {
	switch {
	case s.Former:
		return slices.Contains(q.linked, s.Key)
	case s == q.home || q.reach == split.LocalCopies:
		return false
	case q.reach == split.SharedCopies:
		return !s.hosts || (q.class != nil && s.Key == q.class.Target)
	}
	return q.reach == split.Everywhere || q.belongsOn(s)
}

// planned are the queues of the plan that have relays or copies, by name.
func (v *vhost) planned() map[string]*split.Queue {
	out := map[string]*split.Queue{}
	for i := range v.in.Plan.Queues {
		if q := &v.in.Plan.Queues[i]; q.VHost == v.name && q.Relay != "" {
			out[q.Name] = q
		}
	}
	return out
}

// find lists the queues of the plan, and those that applications have declared since.
func (v *vhost) find() {
	planned, names, linked := v.planned(), map[string]bool{}, map[string][]string{}
	for name := range planned {
		names[name] = true
	}
	all := v.merged()
	for i := range all.Queues {
		if q := &all.Queues[i]; definitions.Nature(q) == "" && !split.Internal(q.Name) && q.Arguments[policy.MadeFor] == nil {
			names[q.Name] = true
		}
	}
	for _, foreign := range v.in.Plan.Relays.Foreign {
		if foreign.VHost == v.name && planned[foreign.Name] == nil {
			delete(names, foreign.Name)
		}
	}
	for _, l := range v.links {
		if l.Queue != "" {
			names[l.Queue], linked[l.Queue] = true, append(linked[l.Queue], l.From, l.To)
		}
	}
	reachable := v.in.Plan.Relays.Reachable(all.Queues, all.Bindings)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if q := v.queue(name, planned[name], linked[name], reachable); q != nil {
			v.add(q)
		}
	}
}

func (v *vhost) add(q *queue) {
	v.followLease(q)
	if v.queues, v.byName[q.name] = append(v.queues, q), q; q.moves() {
		q.class.queues = append(q.class.queues, placed{v, q})
	}
}

// queue returns nil for one that gets no relays. linked are the ends of its links.
func (v *vhost) queue(name string, planned *split.Queue, linked []string, reachable func(string, *split.RelayClass) bool) *queue {
	rules, shared := v.classify(split.Object{VHost: v.name, Name: name})
	q := &queue{name: name, planned: planned, home: v.sites[0], reach: split.SourceAndTarget}
	if rules != nil && (planned == nil || planned.Fate != split.Stays) {
		q.class = v.class(rules.Name)
		q.from = q.class.move.Origin(planned)
		q.home, q.away = v.at(q.key(q.class.Home)), v.at(q.key(q.class.other(q.class.Home)))
		v.followConsumers(q)
	}
	for _, s := range v.sites {
		if v.protected(s.queues[name], s) {
			linked = append(linked, s.Key)
		}
	}
	q.linked = linked
	grown := slices.ContainsFunc(linked, func(key string) bool { return !q.has(v.at(key)) && !v.at(key).Former })
	v.reachOf(q, shared, reachable(name, rules) || grown)
	known := planned != nil || len(linked) > 0 || v.in.Record.VHosts[v.name][queueID(name)] != nil
	if why := v.unadoptable(q); !known && why != "" {
		v.unrelayed(q, why)
		return nil
	}
	return q
}

// bound reports whether a queue has a binding on any cluster.
func (v *vhost) bound(queue string) bool {
	if v.boundQueues == nil {
		v.boundQueues = map[string]bool{}
		for _, b := range v.merged().Bindings {
			v.boundQueues[b.Destination] = true
		}
	}
	return v.boundQueues[queue]
}

// unrelayed reports a queue that misses messages. One that only a target has, and no class, may belong to other applications.
func (v *vhost) unrelayed(q *queue, why string) {
	report := v.problem
	if q.class == nil && q.home.queues[q.name] == nil {
		report = v.warn
	}
	if has := v.original(q); has != nil && has.Arguments["x-expires"] != nil && q.class == nil && v.bound(q.name) {
		return // it is served as a subscriber
	}
	if q.reach == split.Everywhere && v.complete() {
		report("queue %s has no relays, so messages that are published on other clusters miss it: %s", v.named(q.name), why)
	}
}

// reachOf sets the reach of a queue. It grows when a queue is bound later, and does not shrink.
func (v *vhost) reachOf(q *queue, shared, reachable bool) {
	if q.planned != nil {
		q.reach = q.planned.Relay
	} else if has := v.original(q); shared && q.class != nil && has != nil {
		q.reach = split.SharedReach(has)
	}
	if q.reach == split.SourceAndTarget && reachable {
		q.reach = split.Everywhere
	}
}

// unadoptable returns why a queue that was declared after the approval cannot get relays; "" if it can.
func (v *vhost) unadoptable(q *queue) string {
	has := v.original(q)
	switch {
	case has == nil || (q.class == nil && q.home.queues[q.name] == nil):
		return "no class matches it. Add it to a class, and approve the new plan if there is one"
	case has.Type == broker.Stream:
		return "it is a stream that is not in the approved plan"
	}
	for _, s := range v.sites {
		if q.relayed(s) && len(s.applications(q.name)) > 0 {
			return "it has consumers on " + s.Cluster.Name + ", but its home is " + q.home.Cluster.Name + ". Move them there"
		}
	}
	return ""
}

// protected reports whether a queue of a site has the policies of this split's relays. Where operator policies are locked, it needs
// only the ordinary one, unless an operator policy limits it.
func (v *vhost) protected(q *broker.Queue, s *site) bool {
	return q != nil && v.owns(q.Policy) &&
		(v.owns(q.OperatorPolicy) || (s.Capabilities.OperatorPoliciesLocked && split.Limit(s.base(1, q).Definition) == ""))
}

// original is a copy in the shape that is wanted, or else any copy; nil for none. The one at home goes first.
func (v *vhost) original(q *queue) (has *broker.Queue) {
	for _, s := range append([]*site{q.home}, v.sites...) {
		if q.Entry != nil && q.has(s) && q.fits(q.Copies[s.Key].Shape) && s.queues[q.name] != nil {
			return s.queues[q.name]
		}
		has = cmp.Or(has, s.queues[q.name])
	}
	return has
}

// copyOn returns the queue as a cluster has it, or is to get it; nil if no cluster has it.
func (v *vhost) copyOn(q *queue, s *site) *broker.Queue {
	if there := s.queues[q.name]; there != nil {
		return there
	}
	if has := v.original(q); has != nil {
		return new(v.copyOf(q, *has, s))
	}
	return nil
}

// staysClassic reports whether a classic queue with x-expires keeps its type, because declaring a quorum queue does not renew it. Only the
// relays of a plan that converts it do not.
func (v *vhost) staysClassic(q *queue) bool {
	if q.planned != nil {
		return q.is(local) && q.planned.Type == broker.Classic
	}
	return q.lease != nil &&
		slices.ContainsFunc(v.sites, func(s *site) bool { return s.queues[q.name] != nil && s.queues[q.name].Type == broker.Classic })
}

// comesFrom reports whether a cluster is the source, or the previous home of the queue.
func (q *queue) comesFrom(key string) bool { return key == Source || (q.moves() && key == q.from) }

// copyOf returns the declaration of a queue on a cluster. A class that converts its queues has them as classic queues where they come from.
func (v *vhost) copyOf(q *queue, has broker.Queue, s *site) broker.Queue {
	want := split.RelayOf(has)
	switch {
	case q.class == nil || q.class.QueueType != broker.Quorum:
	case q.comesFrom(s.Key):
		if q.planned != nil && q.planned.Type == broker.Classic && !slices.ContainsFunc(slices.Collect(maps.Keys(want.Arguments)),
			func(name string) bool { return !broker.Classic.TakesArgument(name) }) {
			want.Type = broker.Classic
		}
	case v.staysClassic(q):
		want.Type = broker.Classic
	case q.planned != nil || q.home.Key == Source:
		if becomes := definitions.Retype(want, broker.Quorum); len(becomes.Hindrances) == 0 &&
			(q.planned == nil || q.planned.TargetType == broker.Quorum) {
			want = becomes.Queue
		}
	}
	want = broker.Queue{VHost: v.name, Name: q.name, Type: want.Type, Durable: want.Durable, Arguments: want.Arguments}
	if mapped, _ := definitions.Map(definitions.Document{Queues: []broker.Queue{want}}, s.Capabilities); len(mapped.Queues) == 1 {
		return mapped.Queues[0]
	}
	return want
}
