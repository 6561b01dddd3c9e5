package planner

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// An edit is planned as one split for each cluster that queues leave, in which that cluster is the source and all other queues have
// moved already. So it gets the same checks as the first split.

// editor combines those plans.
type editor struct {
	*split.Layout
	in split.Input
	// approved is empty if there is none. rules are those of the spec.
	approved *split.Plan
	rules    split.RelayRules
	vhosts   []string
	// copies of each queue, by the key of their cluster. foreign are the queues that stay out of the split.
	copies  map[split.Object]map[string]*broker.Queue
	queues  []*resident
	foreign []split.Object
	// touched are the classes that begin a new move.
	touched map[string]bool
	moves   map[string]split.Move
	// base is the plan from the source, which becomes that of the edit.
	base *planner
}

// edited plans a split whose queues are not all either on the source or where the classes want them.
func edited(in split.Input) *split.Plan {
	in.Layout = new(*in.Layout)
	in.Layout.Arrived = maps.Clone(in.Layout.Arrived) // a class that continues another one has arrived too
	e := &editor{Layout: in.Layout, in: in, approved: cmp.Or(in.Layout.Approved, &split.Plan{Relays: &split.Relays{}}), rules: in.Rules()}
	if !e.Edited && e.Approved != nil {
		e.rules = e.approved.Relays.RelayRules
	}
	if e.vhosts = e.approved.VHosts(); e.NoSource {
		e.vhosts = e.vhostsWithoutSource()
	}
	e.locate()
	e.decideMoves()
	e.base = e.planFrom(split.SourceKey, in.Source)
	plan, hash := e.base.plan, e.base.plan.Hash
	if e.NoSource {
		e.withoutSource()
	}
	moving := entries(plan)
	for _, key := range e.origins() {
		departure := e.planFrom(key, e.Homes[key])
		for at, q := range entries(departure.plan) {
			if !staysPut(q) {
				moving[at] = q
			}
		}
		e.merge(departure)
		hash = chained(hash, departure.plan.Hash)
		plan.HashAsReviewed = chained(plan.HashAsReviewed, departure.plan.HashAsReviewed)
	}
	e.list(moving)
	e.judge()
	e.record()
	if e.base.totals(); !e.Edited && e.Approved != nil { // the plan still shows what was approved
		plan.Totals, plan.Classes = e.approved.Totals, e.approved.Classes
	}
	e.base.summarize(hash)
	plan.Extends = e.NoSource && e.Edited && len(e.touched) == 0 && plan.Executable && e.rules.Extends(e.approved.Relays.RelayRules)
	return plan
}

// chained adds the hash of a part to that of an edit.
func chained(hash, next string) string {
	sum := sha256.Sum256([]byte(hash + next))
	return hex.EncodeToString(sum[:4])
}

func entries(p *split.Plan) map[split.Object]*split.Queue {
	out := map[split.Object]*split.Queue{}
	for i := range p.Queues {
		out[p.Queues[i].Object()] = &p.Queues[i]
	}
	return out
}

// approvedClass returns nil for a new class.
func (e *editor) approvedClass(name string) *split.RelayClass { return e.approved.Relays.Class(name) }

// decideMoves begins a move for each class that is new, has another target, or takes queues from another cluster. The others keep theirs.
func (e *editor) decideMoves() {
	e.touched, e.moves = map[string]bool{}, map[string]split.Move{}
	homes, present := map[string][]string{}, map[string]bool{}
	for _, q := range e.queues {
		if q.moves() {
			homes[q.class.Name] = append(homes[q.class.Name], q.home)
		} else if q.class != nil {
			present[q.class.Name] = true
		}
		if q.moves() && q.changesClass() {
			e.touched[q.class.Name] = true
		}
	}
	e.beginMoves(homes, present)
}

// beginMoves takes the clusters that the queues of each class leave, and the classes that have a queue on their target already.
func (e *editor) beginMoves(homes map[string][]string, present map[string]bool) {
	for _, c := range e.rules.Classes {
		was, move := e.approvedClass(c.Name), split.Move{From: c.Target}
		switch continued := e.continuedMove(c); {
		case continued != nil:
			e.moves[c.Name] = *continued
			e.Arrived[c.Name] = true
			continue
		case was != nil && was.Target == c.Target && !e.touched[c.Name]:
			e.moves[c.Name] = e.approved.Relays.MoveOf(c.Name)
			continue
		case was != nil:
			move.From = e.HomeOf(was)
		case len(homes[c.Name]) > 0 && e.Approved != nil:
			move.From = homes[c.Name][0]
		case !e.NoSource && !present[c.Name]:
			move.From = split.SourceKey
		}
		move.Origins = slices.DeleteFunc(append(homes[c.Name], move.From), func(key string) bool { return key == c.Target })
		slices.Sort(move.Origins)
		if move.Origins = slices.Compact(move.Origins); move.From != split.SourceKey || len(move.Origins) > 1 {
			move.Number = e.Number
		}
		e.touched[c.Name], e.moves[c.Name] = true, move
	}
}

// continuedMove returns the move that has brought all queues of a new class to its target, so that the class can roll back; nil for none.
func (e *editor) continuedMove(c split.RelayClass) (continued *split.Move) {
	if e.approvedClass(c.Name) != nil {
		return nil
	}

	for _, q := range e.queues {
		if q.class == nil || q.class.Name != c.Name {
			continue
		}
		if q.was == nil || q.moves() || !e.Arrived[q.was.Name] {
			return nil
		}

		move := e.approved.Relays.MoveOf(q.was.Name)
		move.Continues = q.was.Name
		continued = cmp.Or(continued, &move)
		if move.From != continued.From || !slices.Equal(move.Origins, continued.Origins) {
			return nil
		}
	}
	return continued
}

// pending reports whether a class has yet to begin its move.
func (e *editor) pending(class string) bool {
	return e.touched[class] || (!e.Arrived[class] && !e.Busy[class])
}

// origins are the clusters other than the source that classes have yet to leave.
func (e *editor) origins() (out []string) {
	for _, key := range slices.Sorted(maps.Keys(e.Homes)) {
		if slices.ContainsFunc(e.rules.Classes, func(c split.RelayClass) bool { return e.leaves(c, key) }) {
			out = append(out, key)
		}
	}
	return out
}

func (e *editor) leaves(c split.RelayClass, key string) bool {
	return e.pending(c.Name) && slices.Contains(e.moves[c.Name].Origins, key)
}

// planFrom plans the queues that leave one cluster.
func (e *editor) planFrom(key string, source split.Source) *planner {
	in, from := e.in, &origin{key: key, reclassified: map[split.Object]bool{}}
	in.Source, in.Begun = source, map[split.Object]bool{}
	for i := range source.Has.Queues { // those that are not in the split stay too
		if q := &source.Has.Queues[i]; definitions.Nature(q) == "" && q.Type != broker.Stream {
			in.Begun[split.Object{VHost: q.VHost, Name: q.Name}] = key != split.SourceKey || e.in.Begun[split.Object{VHost: q.VHost, Name: q.Name}]
		}
	}
	for _, q := range e.queues {
		in.Begun[q.Object] = q.home != key || (key != split.SourceKey && !q.moves()) || (q.moves() && !e.pending(q.class.Name))
		from.reclassified[q.Object] = e.reclassified(q)
	}
	maps.DeleteFunc(in.Begun, func(_ split.Object, begun bool) bool { return !begun })
	p := placedFrom(in, true, from)
	p.finish()
	return p
}

// reclassified reports whether the consumers of a queue have to change their Service when it moves.
func (e *editor) reclassified(q *resident) bool {
	switch {
	case q.class == nil:
		return false
	case q.changesClass():
		return q.moves() && (q.home != split.SourceKey || e.moves[q.class.Name].From != split.SourceKey || (q.was != nil && q.was.Service))
	}
	return q.planned != nil && q.planned.Reclassified && !(e.touched[q.class.Name] && e.Arrived[q.class.Name])
}

// withoutSource gives every target the vhosts of the split.
func (e *editor) withoutSource() {
	plan := e.base.plan
	plan.Source, plan.Live, plan.WithoutQueues = e.approved.Source, true, e.vhosts
	plan.Relays.Source = e.approved.Relays.Source
	delete(e.base.found, split.FromExport)
	delete(e.base.found, split.UsesRelays)
	delete(e.base.found, split.RepliesDoNotCross)
	for i := range plan.Targets {
		plan.Targets[i].From = nil
		for _, name := range e.vhosts {
			plan.Targets[i].Needs.VHosts = append(plan.Targets[i].Needs.VHosts, definitions.VHost{Name: name})
		}
	}
}

// merge adds the findings of a part, and what its targets get.
func (e *editor) merge(departure *planner) {
	plan := e.base.plan
	for code, f := range departure.found {
		switch has := e.base.found[code]; {
		case has == nil:
			e.base.found[code] = f
		case code != split.UsesRelays && !slices.Equal(has.Examples, f.Examples):
			has.Count, has.Examples = has.Count+f.Count, append(has.Examples, f.Examples...)
			has.Examples = has.Examples[:min(len(has.Examples), mostExamples)]
		}
	}
	for i, sent := range departure.plan.Targets {
		if slices.ContainsFunc(e.rules.Classes, func(c split.RelayClass) bool { return c.Target == sent.Key && e.leaves(c, departure.from.key) }) {
			plan.Targets[i] = mergeSent(plan.Targets[i], sent, departure.from.key)
		}
	}
	plan.Applications, plan.MessageSize = departure.plan.Applications, max(plan.MessageSize, departure.plan.MessageSize)
	plan.Differences = append(plan.Differences, departure.plan.Differences...)
	plan.Protocols, plan.Features = append(plan.Protocols, departure.plan.Protocols...), append(plan.Features, departure.plan.Features...)
	plan.Relays.OnDemand = plan.Relays.OnDemand || departure.plan.Relays.OnDemand
	if r, of := plan.Relays, departure.plan.Relays; e.NoSource && of.Links > r.Links {
		r.Links, r.MemoryBytes, r.Directions, r.Budgets, r.Federation = of.Links, of.MemoryBytes, of.Directions, of.Budgets, of.Federation
	}
}

// mergeSent adds what a target gets from a cluster. That replaces the source's policies and users, unless queues come from there too.
func mergeSent(s split.Sent, more split.Sent, from string) split.Sent {
	more.From, more.Needs.VHosts = []string{from}, append(more.Needs.VHosts, s.Needs.VHosts...)
	if s.Queues > 0 || slices.ContainsFunc(s.From, func(key string) bool { return key != split.SourceKey }) {
		more.From, more.Queues, more.Policies = append(more.From, s.From...), more.Queues+s.Queues, append(more.Policies, s.Policies...)
		more.Needs.Policies = append(more.Needs.Policies, s.Needs.Policies...)
		more.Needs.OperatorPolicies = append(more.Needs.OperatorPolicies, s.Needs.OperatorPolicies...)
	}
	return more
}

// list completes the queues of the plan. all has the entries of the source, and those of the queues that leave another cluster.
func (e *editor) list(all map[split.Object]*split.Queue) {
	plan := e.base.plan
	plan.Begun = map[split.Object]bool{}
	for _, q := range e.queues {
		entry := all[q.Object]
		if plan.Begun[q.Object] = entry == nil || entry.Unchanged; plan.Begun[q.Object] {
			entry = e.kept(q)
		}
		entry.From, entry.Reclassified, all[q.Object] = q.home, e.reclassified(q), entry
		if q.class != nil && !e.touched[q.class.Name] && e.Arrived[q.class.Name] { // a rollback still leads where it did
			keepsMove := !q.changesClass() || e.approvedClass(q.class.Name) == nil
			if entry.From = e.moves[q.class.Name].From; keepsMove {
				entry.From = e.moves[q.class.Name].Origin(q.planned)
			}
		}
	}
	plan.Queues = nil
	for _, at := range slices.SortedFunc(maps.Keys(all), compareObjects) {
		if _, located := plan.Begun[at]; located || !all[at].Unchanged { // otherwise it is the relay of a deleted queue
			plan.Queues = append(plan.Queues, *all[at])
		}
	}
}

// kept is the entry of a queue that has moved, or is moving.
func (e *editor) kept(q *resident) *split.Queue {
	out := split.Queue{VHost: q.VHost, Name: q.Name, Type: split.TypeOf(q.has), TargetType: split.TypeOf(q.has), Arguments: q.has.Arguments,
		Relay: split.SourceAndTarget, Unchanged: true}
	if q.planned != nil {
		out = *q.planned
		out.Added = false // the hash of this plan covers it
	}
	if e.Edited {
		out.Unchanged, out.Reasons, out.Changes = true, nil, nil
	}
	if out.Fate = split.Moves; q.class != nil {
		out.Class, out.Target = q.class.Name, q.class.Target
	}
	switch {
	case q.shared:
		out.Relay = split.SharedReach(q.has)
	case out.Relay == split.SharedCopies:
		out.Relay = split.Everywhere
	}
	return &out
}

// strangers are the queues of the clusters that an edit adds to the split. They belong to other applications, whatever class matches them.
func (e *editor) strangers() (out []split.Object) {
	for _, t := range e.base.plan.Targets {
		has := e.in.Targets[t.Key].Has
		if e.Approved == nil || has == nil || slices.Contains(e.Approved.Members(), t.Key) {
			continue
		}
		for i := range has.Queues {
			q := &has.Queues[i]
			if at := (split.Object{VHost: q.VHost, Name: q.Name}); definitions.Nature(q) == "" && !ownership.IsRelay(q) && e.copies[at] == nil {
				out = append(out, at)
			}
		}
	}
	return out
}

// record adds to the plan what its relays have to know of earlier ones.
func (e *editor) record() {
	r := e.base.plan.Relays
	r.RelayRules, r.Left, r.Previous, r.Foreign = e.rules, e.Left, slices.Clone(e.approved.Relays.Previous), append(e.foreign, e.strangers()...)
	for name, move := range e.moves {
		if move.Number > 0 || move.Continues != "" {
			if r.Moves == nil {
				r.Moves = map[string]split.Move{}
			}
			r.Moves[name], r.Previous = move, append(r.Previous, move.Origins...)
		}
	}
	for i := range e.approved.Relays.Classes { // such as that of a removed class without queues
		r.Previous = append(r.Previous, e.HomeOf(&e.approved.Relays.Classes[i]))
	}
	slices.Sort(r.Previous)
	r.Previous = slices.DeleteFunc(slices.Compact(r.Previous), func(key string) bool { return key == split.SourceKey || r.IsTarget(key) })
}
