package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func init() {
	meanings[split.AlreadyMoved] = meaning{split.AboutQueues, split.Blocks, "These queues have moved to the named cluster, and a split without relays moves " +
		"each queue once. Revert the edit of their class. " + split.MoveAgain}
	meanings[split.AlreadySplit] = meaning{split.AboutVHosts, split.Blocks, "These vhosts have the relays of another ClusterSplit. Edit the classes of that " +
		"one instead: it can add a class, move a pattern and replace a target. If it was deleted, apply it again."}
	meanings[split.CutoverInProgress] = meaning{split.AboutClasses, split.Blocks, "The edit changes these classes, which are in a cutover. Wait until they " +
		"are Settled, or set their rollBack."}
	meanings[split.HomeUnreadable] = meaning{split.AboutClusters, split.Blocks, "Warren cannot read these clusters, which have queues of the split. Start or " +
		"restore them. A cluster that was deleted has to be created again before its queues can move."}
	meanings[split.PolicyConflicts] = meaning{split.AboutQueues, split.Blocks, "These queues stay on a target that would get the named policy with the " +
		"arriving queues, and the policy would apply to them too. Narrow its pattern, or create it on the target yourself."}
	meanings[split.QueueTypeFixed] = meaning{split.AboutQueues, split.Blocks, "The edit changes the queueType of these queues, whose relays already have " +
		"another type. Keep their queueType. To convert classic queues, give their class a target that is not in the split yet."}
	meanings[split.ConsumersChangeService] = meaning{split.AboutQueues, split.Notes, "These queues change their class, so the named consumers have to use the " +
		"Service or the address of the new class. Change them after the approval. Each queue stays on its cluster until they arrive."}
}

// origin is the cluster that one part of an edit is planned from.
type origin struct {
	key          string
	reclassified map[split.Object]bool
}

func (o *origin) is(key string) bool { return o != nil && o.key == key }

func (o *origin) reclassifies(q *split.Queue) bool {
	return o != nil && o.reclassified[q.Object()]
}

// fromTarget reports whether the cluster that the queues leave is a target too.
func (p *planner) fromTarget() bool { return p.from != nil && p.plan.Relays.IsTarget(p.from.key) }

// newEdit reports whether it plans an edit that is not approved yet.
func (p *planner) newEdit() bool { return p.from != nil && p.in.Layout.Edited }

// unchanged reports whether an edit leaves all these queues where they are.
func (v *vhost) unchanged(queues []string) bool {
	return !slices.ContainsFunc(queues, func(name string) bool { return !v.queues[v.at[name]].Unchanged })
}

// joinsOthers reports whether target number i has queues of its own, and gets others from a cluster that is not the source.
func (p *planner) joinsOthers(i int) bool {
	return p.from != nil && p.from.key != split.SourceKey && p.in.Layout.Homes[p.plan.Targets[i].Key].Live
}

// withheld reports whether a target does without a policy, because it has policies of its own and no arriving queue needs this one.
func (v *vhost) withheld(i int, p broker.Policy) bool {
	return v.joinsOthers(i) && !slices.ContainsFunc(v.queues, func(q *split.Queue) bool {
		return q.TargetIndex == i && !staysPut(q) && (q.Policy == p.Name || q.OperatorPolicy == p.Name)
	})
}

// judgeResidents reports the queues of target number i that a policy of the arriving queues would change.
func (p *planner) judgeResidents(i int, t split.Target) {
	if !p.joinsOthers(i) || t.Has == nil {
		return
	}
	own := [2]map[split.Object]bool{{}, {}}
	for kind, all := range [2][]broker.Policy{t.Has.Policies, t.Has.OperatorPolicies} {
		for _, one := range all {
			own[kind][split.Object{VHost: one.VHost, Name: one.Name}] = true
		}
	}
	for at := range t.Has.Queues {
		q := &t.Has.Queues[at]
		v := p.byName[q.VHost]
		if v == nil || v.all&(1<<i) == 0 || ownership.IsRelay(q) || split.Internal(q.Name) || definitions.Nature(q) != "" {
			continue
		}
		for kind, ranking := range v.rankings[i] {
			if then, _ := ranking.OnQueue(q); then != nil && !own[kind][split.Object{VHost: q.VHost, Name: then.Name}] {
				p.find(split.PolicyConflicts, fmt.Sprintf("%s on %s (policy %s)", v.named(q.Name), t.Name, then.Name))
			}
		}
	}
}

// judge reports what keeps an edit from being executed, and the consumers that it concerns.
func (e *editor) judge() {
	for _, key := range slices.Sorted(maps.Keys(e.Unreadable)) {
		e.base.find(split.HomeUnreadable, split.RefOfKey(key).Name+": "+e.Unreadable[key])
	}
	e.judgeTargets()
	all, changed := entries(e.base.plan), maps.Clone(e.touched)
	for _, q := range e.queues {
		if q.was != nil && (q.class == nil || q.changesClass()) {
			changed[q.was.Name] = true
		}
		if q.class != nil && q.changesClass() {
			changed[q.class.Name] = true
		}
		e.judgeQueue(q, all[q.Object])
	}
	for _, c := range e.approved.Relays.Classes {
		if e.Busy[c.Name] && (changed[c.Name] || e.rules.Class(c.Name) == nil) {
			e.base.find(split.CutoverInProgress, c.Name)
		}
	}
}

// judgeTargets reports a retired source that is listed as a target. It would be a member of the split twice.
func (e *editor) judgeTargets() {
	for _, t := range e.base.plan.Targets {
		if e.NoSource && t.Identity != "" && t.Identity == e.approved.Relays.Source {
			e.base.find(split.SourceIsTarget, t.Name)
		}
	}
}

func (e *editor) judgeQueue(q *resident, entry *split.Queue) {
	report := func(code split.Code, detail string) {
		if entry.Reasons = append(entry.Reasons, split.Reason{Code: code, Detail: detail}); meanings[code].weight == split.Blocks {
			entry.Fate, entry.Unchanged = split.Blocked, false
		}
		e.base.find(code, fmt.Sprintf("%s (%s)", (&vhost{has: topology.Vhost{Name: q.VHost}}).named(q.Name), detail))
	}
	switch {
	case q.was != nil && q.class == nil && q.home != split.SourceKey:
		report(split.Unassigned, "it has left the source, so it needs a class")
	case q.was == nil || q.class == nil:
	case q.was.QueueType != q.class.QueueType && e.fixedType(q, entry) != "":
		report(split.QueueTypeFixed, e.fixedType(q, entry))
	case entry.Reclassified && e.pending(q.class.Name), q.changesClass() && q.home != split.SourceKey:
		if names := e.consumers(q); names != "" {
			report(split.ConsumersChangeService, "to class "+q.class.Name+": "+names)
		}
	}
}

// fixedType describes the copy that keeps a queue from getting the queueType of its new class; "" for none.
func (e *editor) fixedType(q *resident, entry *split.Queue) string {
	copies := maps.Clone(e.copies[q.Object])
	if has := e.in.Targets[q.class.Target].Has; has != nil {
		if at := slices.IndexFunc(has.Queues, func(one broker.Queue) bool { return one.VHost == q.VHost && one.Name == q.Name }); at >= 0 {
			copies[q.class.Target] = &has.Queues[at]
		}
	}
	wanted := entry.TargetType
	if q.class.QueueType == broker.Quorum && !q.moves() && len(definitions.Retype(*q.has, broker.Quorum).Hindrances) == 0 {
		wanted = broker.Quorum
	}
	for _, key := range slices.Sorted(maps.Keys(copies)) { // only a class with quorum queues accepts copies of both types
		if kind := split.TypeOf(copies[key]); kind != wanted && (key == q.class.Target || q.class.QueueType != broker.Quorum) {
			return fmt.Sprintf("%s on %s", kind, cmp.Or(split.RefOfKey(key).Name, "the source"))
		}
	}
	return ""
}

// consumers names the applications that consume from a queue at home.
func (e *editor) consumers(q *resident) string {
	home := e.in.Source
	if q.home != split.SourceKey {
		home = e.Homes[q.home]
	}
	var names []string
	for _, c := range home.Consumers[q.Object] {
		if !c.Relay && len(names) < split.MostNames {
			names = append(names, fmt.Sprintf("connection %s of user %s", c.Connection, c.User))
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}

// otherSplits blocks a new split in the vhosts in which another one has relays.
func (p *planner) otherSplits() {
	if p.in.Owner == "" || p.in.Relayed || p.in.Accepted != nil || (p.in.Layout == nil && len(p.in.Begun) > 0) {
		return
	}
	check := func(cluster string, has *definitions.Document) {
		for _, e := range has.Exchanges {
			v := p.byName[e.VHost]
			owner := e.Name[:min(len(e.Name), len(p.in.Owner))]
			if ownership.OfName(e.Name) == ownership.Split && strings.HasSuffix(e.Name, "-"+split.DurableMarker) && owner != p.in.Owner &&
				(p.in.Layout != nil || (v != nil && v.all != 0)) {
				p.find(split.AlreadySplit, fmt.Sprintf("%s on %s (%s)", e.VHost, cluster, cmp.Or(p.in.Splits[owner], "not in this namespace")))
			}
		}
	}
	check(p.plan.Source, &p.in.Source.Has)
	for _, t := range p.plan.Targets {
		check(t.Name, cmp.Or(p.in.Targets[t.Key].Has, &definitions.Document{}))
	}
}

// migrated blocks an edit that gives another target to a queue that has moved without relays.
func (p *planner) migrated() {
	if len(p.in.Migrated) == 0 {
		return
	}
	classify := p.in.Rules().Classifier()
	for _, at := range slices.SortedFunc(maps.Keys(p.in.Migrated), compareObjects) {
		if class, _ := classify(at); class != nil && class.Target != p.in.Migrated[at] {
			p.find(split.AlreadyMoved, fmt.Sprintf("%s (on %s)", at.Name, split.RefOfKey(p.in.Migrated[at]).Name))
		}
	}
}
