package relay

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
)

// deletedAfter is how long a queue may be missing at home until it counts as deleted. Applications declare queues again after a restart.
const deletedAfter = 10 * time.Minute

// queue is a queue of the split, with all its copies.
type queue struct {
	name string
	// planned is nil for a queue that was declared after the approval, and class for one that stays on the source.
	planned *split.Queue
	class   *class
	reach   split.Reach
	home    *site
	// deleted: it has been missing at home for deletedAfter.
	deleted bool
	// linked are the clusters that have one of its relays or links.
	linked []string
}

// has reports whether a cluster is to have a copy.
func (q *queue) has(s *site) bool {
	return q.reach != split.SourceAndTarget || s.Key == Source || (q.class != nil && s.Key == q.class.Target)
}

// relayed reports whether the copy on a cluster is a relay.
func (q *queue) relayed(s *site) bool {
	if s.Former {
		return slices.Contains(q.linked, s.Key)
	}
	own := s.Key == Source || (q.class != nil && s.Key == q.class.Target)
	return s != q.home && q.reach != split.LocalCopies && (own || q.reach == split.Everywhere)
}

// find lists the queues of the plan, and those that applications have declared since.
func (v *vhost) find() {
	planned, names, linked := map[string]*split.Queue{}, map[string]bool{}, map[string][]string{}
	for i := range v.in.Plan.Queues {
		if q := &v.in.Plan.Queues[i]; q.VHost == v.name && q.Relay != "" {
			planned[q.Name], names[q.Name] = q, true
		}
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
	if v.queues = append(v.queues, q); q.class != nil {
		q.class.queues = append(q.class.queues, placed{v, q})
	}
}

// queue returns nil for one that gets no relays. linked are the ends of its links.
func (v *vhost) queue(name string, planned *split.Queue, linked []string, reachable func(string, *split.RelayClass) bool) *queue {
	rules, shared := v.classify(split.Object{VHost: v.name, Name: name})
	q := &queue{name: name, planned: planned, home: v.sites[0], reach: split.SourceAndTarget}
	if rules != nil && (planned == nil || planned.Fate != split.Stays) {
		q.class = v.class(rules.Name)
		q.home = v.at(q.class.key(q.class.Home))
	}
	for _, s := range v.sites {
		if v.protected(s.queues[name]) {
			linked = append(linked, s.Key)
		}
	}
	q.linked = linked
	grown := slices.ContainsFunc(linked, func(key string) bool { return !q.has(v.at(key)) && !v.at(key).Former })
	v.reachOf(q, shared, reachable(name, rules) || grown)
	if why := v.unadoptable(q); planned == nil && len(linked) == 0 && why != "" {
		v.unrelayed(q, why)
		return nil
	}
	return q
}

// unrelayed reports a queue that misses messages. One that only a target has, and no class, may belong to other applications.
func (v *vhost) unrelayed(q *queue, why string) {
	report := v.problem
	if q.class == nil && q.home.queues[q.name] == nil {
		report = v.warn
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
	has := q.home.queues[q.name]
	switch {
	case has == nil && q.class == nil:
		return "no class matches it. Add it to a class, and approve the new plan"
	case has == nil:
		return "it belongs to class " + q.class.Name + ", but does not exist on " + q.home.Cluster.Name + ". Declare it there"
	case has.Type == broker.Stream:
		return "it is a stream that is not in the approved plan"
	case split.Unrelayable(has) != "":
		return "its relays would drop messages because of " + split.Unrelayable(has) + ". Use a policy instead of that argument"
	}
	for _, s := range v.sites {
		if q.relayed(s) && len(s.applications(q.name)) > 0 {
			return "it has consumers on " + s.Cluster.Name + ", but its home is " + q.home.Cluster.Name + ". Move them there"
		}
	}
	return ""
}

// protected reports whether a queue has both policies of this split's relays.
func (v *vhost) protected(q *broker.Queue) bool {
	ours := func(name *string) bool { return name != nil && strings.HasPrefix(*name, v.owner) }
	return q != nil && ours(q.Policy) && ours(q.OperatorPolicy)
}

// original is the queue at home, or else any copy; nil for none.
func (v *vhost) original(q *queue) *broker.Queue {
	has := q.home.queues[q.name]
	for _, s := range v.sites {
		has = cmp.Or(has, s.queues[q.name])
	}
	return has
}

// copyOn returns the queue as a cluster has it, or is to get it; nil if no cluster has it.
func (v *vhost) copyOn(q *queue, s *site) *broker.Queue {
	has := v.original(q)
	if there := s.queues[q.name]; there != nil || has == nil {
		return there
	}
	want := split.RelayOf(*has)
	switch {
	case s.Key == Source && q.planned != nil && q.planned.Type == broker.Classic:
		want.Type = broker.Classic
	case s.Key == Source || q.class == nil:
	case q.planned != nil:
		want.Type, want.Arguments = q.planned.TargetType, q.planned.Arguments
	case q.home.Key == Source:
		if becomes := definitions.Retype(*has, q.class.QueueType); len(becomes.Hindrances) == 0 {
			want = becomes.Queue
		}
	}
	want = broker.Queue{VHost: v.name, Name: q.name, Type: want.Type, Durable: want.Durable, Arguments: want.Arguments}
	if mapped, _ := definitions.Map(definitions.Document{Queues: []broker.Queue{want}}, s.Capabilities); len(mapped.Queues) == 1 {
		return &mapped.Queues[0]
	}
	return &want
}

// keeps reports whether Warren maintains the copy of a queue on a cluster.
func (v *vhost) keeps(q *queue, s *site) bool {
	return s.readable() && q.has(s) && !v.leaving && !q.deleted && !v.retired(s.Cluster)
}

// declare creates the missing copies of a queue. A queue that is missing at home is not recreated: an application may have deleted it.
func (v *vhost) declare(q *queue) {
	for _, s := range v.sites {
		if v.keeps(q, s) && s.queues[q.name] == nil && q.home.queues[q.name] != nil {
			v.act(s, broker.Action{Verb: broker.DeclareQueue, Queue: *v.copyOn(q, s), Why: "every cluster routes as the source does"})
		}
	}
}

// watchHome notes since when a queue is missing at home.
func (v *vhost) watchHome(q *queue) {
	if !q.home.readable() || q.home.queues[q.name] != nil || q.reach == split.LocalCopies {
		return
	}
	at := split.Object{VHost: v.name, Name: q.name}
	since := cmp.Or(v.in.Memory.homeless[at], v.in.Now)
	consumed := slices.ContainsFunc(v.sites, func(s *site) bool { return q.relayed(s) && len(s.applications(q.name)) > 0 })
	v.out.Memory.homeless[at], q.deleted = since, v.in.Now.Sub(since) >= deletedAfter && !consumed
	for _, s := range v.sites {
		if has := s.queues[q.name]; q.relayed(s) && has != nil && (!link.Empty(has) || consumed || !v.protected(has)) {
			v.problem("queue %s is missing on %s, and its copy on %s is in use: declare the queue at home again, or delete the copy",
				v.named(q.name), q.home.Cluster.Name, s.Cluster.Name)
		}
	}
}
