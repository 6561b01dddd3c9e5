package planner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// resident is a queue of the split, before an edit and after it.
type resident struct {
	split.Object
	// home is the key of its cluster, and has is the queue there, or else another copy.
	home string
	has  *broker.Queue
	// planned is its entry in the approved plan. was and class are its classes. Each may be nil.
	planned    *split.Queue
	was, class *split.RelayClass
	shared     bool
}

func (q *resident) moves() bool { return q.class != nil && q.class.Target != q.home }

func (q *resident) changesClass() bool {
	return q.class != nil && (q.was == nil || q.was.Name != q.class.Name)
}

// vhostsWithoutSource are those of the approved plan and those that the classes list. A split that never had a source
// also takes the vhosts of its own targets, unless all classes list theirs. Only the relays can tell a deleted vhost from a lost one.
func (e *editor) vhostsWithoutSource() (out []string) {
	approved := e.approved.VHosts()
	every := e.Sourceless && slices.ContainsFunc(e.rules.Classes, func(c split.RelayClass) bool { return len(c.VHosts) == 0 })
	if every {
		out = e.ownVHosts()
	}
	out = append(out, approved...)
	if every && len(out) == 0 {
		out = append(out, "/")
	}
	for _, c := range e.rules.Classes {
		was := cmp.Or(e.approvedClass(c.Name), &split.RelayClass{})
		out = append(out, except(c.VHosts, func(name string) bool { // such a vhost had nothing to move
			return slices.Contains(was.VHosts, name) && !slices.Contains(approved, name)
		})...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// ownVHosts are the vhosts of applications on the homes that are not shared. Relays in any other vhost could take the messages of other
// tenants away from their cluster.
func (e *editor) ownVHosts() []string {
	onOwn := map[string]bool{}
	onShared := map[string]bool{}
	for key, home := range e.Homes {
		found := onOwn
		if e.Shared[key] {
			found = onShared
		}
		for i := range home.Has.Exchanges { // every vhost has some
			found[home.Has.Exchanges[i].VHost] = true
		}
	}

	return slices.DeleteFunc(slices.Sorted(maps.Keys(onOwn)), func(name string) bool {
		// After the approval, the relays decide on a vhost that both have: they know whether the shared home had it from the start.
		leftToRelays := e.Approved != nil && onShared[name]
		return leftToRelays || ownership.OfVHost(name) != ownership.Application
	})
}

// locate finds the home of every lasting queue.
func (e *editor) locate() {
	planned := map[split.Object]*split.Queue{}
	for i := range e.approved.Queues {
		if q := &e.approved.Queues[i]; q.Relay != "" {
			planned[q.Object()] = q
		}
	}
	e.findCopies()
	relayed, foreign := e.approved.VHosts(), map[split.Object]bool{}
	for _, at := range e.approved.Relays.Foreign {
		foreign[at] = true
	}
	before, after := e.approved.Relays.Classifier(), e.rules.Classifier()
	for _, at := range slices.SortedFunc(maps.Keys(e.copies), compareObjects) {
		q := &resident{Object: at, planned: planned[at]}
		if q.class, q.shared = after(at); slices.Contains(relayed, at.VHost) && (q.planned == nil || q.planned.Fate != split.Stays) {
			q.was, _ = before(at)
		}
		if e.NoSource && q.was == nil && q.class != nil {
			delete(foreign, at)
		}
		if (!foreign[at] || q.planned != nil) && e.findHome(q) {
			e.queues = append(e.queues, q)
		}
	}
	e.foreign = slices.SortedFunc(maps.Keys(foreign), compareObjects)
}

func compareObjects(a, b split.Object) int {
	return cmp.Or(cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.Name, b.Name))
}

// findCopies lists the lasting queues of the source, and those that the homes have in the vhosts of the split.
func (e *editor) findCopies() {
	e.copies = map[split.Object]map[string]*broker.Queue{}
	add := func(key string, queues []broker.Queue) {
		for i := range queues {
			q := &queues[i]
			if at := (split.Object{VHost: q.VHost, Name: q.Name}); definitions.Nature(q) == "" && !split.Internal(q.Name) &&
				(key == split.SourceKey || slices.Contains(e.vhosts, q.VHost)) {
				if e.copies[at] == nil {
					e.copies[at] = map[string]*broker.Queue{}
				}
				e.copies[at][key] = q
			}
		}
	}
	add(split.SourceKey, e.in.Source.Has.Queues)
	for key, home := range e.Homes {
		add(key, home.Has.Queues)
	}
}

// findHome reports whether a queue is one that the split moves. One that had no class is at home where it is not a relay.
func (e *editor) findHome(q *resident) bool {
	copies := e.copies[q.Object]
	switch {
	case q.was != nil && e.Arrived[q.was.Name]:
		q.home = q.was.Target
	case q.was != nil:
		q.home = e.approved.Relays.MoveOf(q.was.Name).Origin(q.planned)
	case copies[split.SourceKey] != nil && !ownership.IsRelay(copies[split.SourceKey]):
		q.home = split.SourceKey
	case q.class == nil:
		return false
	default:
		keys := append([]string{q.class.Target}, slices.Sorted(maps.Keys(copies))...)
		q.home = keys[max(0, slices.IndexFunc(keys, func(key string) bool { return copies[key] != nil && !ownership.IsRelay(copies[key]) }))]
	}
	q.has = copies[q.home]
	for _, key := range slices.Sorted(maps.Keys(copies)) { // its home was not read, or has yet to get it
		if key == split.SourceKey || q.planned != nil || ownership.IsRelay(copies[key]) {
			q.has = cmp.Or(q.has, copies[key])
		}
	}
	return q.has != nil && q.movable() && !e.livesApart(q)
}

// livesApart reports whether a later queue has a home of its own: a stream, or one that is consumed elsewhere than its class.
// No edit moves it, so it stays out of the plan.
func (e *editor) livesApart(q *resident) bool {
	if q.planned != nil || q.was == nil {
		return false
	}

	// Only in a cutover is a queue of the class a relay at the home that the class has on record.
	atHome := e.copies[q.Object][q.home]
	return atHome != nil && ownership.IsRelay(atHome) && !e.Busy[q.was.Name]
}

// movable excludes streams, and the queues that a QueuePolicy has created on a target.
func (q *resident) movable() bool {
	return q.has.Type != broker.Stream && (q.planned != nil || q.home == split.SourceKey || q.has.Arguments[policy.MadeFor] == nil)
}
