package relay

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
)

// binding is a binding that some cluster has, to an exchange or to a queue of the split.
type binding struct {
	broker.Binding
	id string
	*Entry
	// ends are its source and its destination. The broker's own exchanges have no entry.
	ends []*Entry
}

// exchange is an exchange that some cluster has.
type exchange struct {
	name string
	*Entry
	// bindings lead from it.
	bindings []*binding
}

// object is how the readings of all clusters show one object.
type object struct {
	id        string
	transient bool
	shapeOn   func(*site) shape
	// hiddenOn reports whether a cluster may have the object without listing it.
	hiddenOn func(*site) bool
}

// observed are the sites whose changes count.
func (v *vhost) observed() []*site {
	return slices.DeleteFunc(v.readable(), func(s *site) bool { return s.Former })
}

// readChanges compares each cluster with its last reading, and records what applications have declared and removed since.
func (v *vhost) readChanges() {
	v.entries, v.attached = map[string]*Entry{}, map[*Entry][]*binding{}
	v.out.Record.VHosts[v.name] = v.entries
	for _, q := range v.queues {
		v.readQueue(q)
	}
	v.readExchanges()
	v.readBindings()
	for id, e := range v.in.Record.VHosts[v.name] {
		if v.entries[id] == nil && e != nil { // only a cluster that cannot be read may still have it
			e, _ = v.read(object{id: id, shapeOn: func(*site) shape { return "" }, hiddenOn: func(s *site) bool { return s.nodeDown }})
			if e.missing() && v.complete() {
				e.remove()
			}
		}
	}
}

// read returns the new entry of an object, and the sites on which an application has declared it.
func (v *vhost) read(o object) (e *Entry, declared []*site) {
	before := cmp.Or(v.in.Record.VHosts[v.name][o.id], &Entry{})
	e = &Entry{Want: before.Want, Transient: o.transient, Copies: map[string]Copy{}}
	v.entries[o.id] = e
	for _, s := range v.sites {
		was, had := before.Copies[s.Key]
		switch now := o.shapeOn(s); {
		case s.Gone:
		case s.Former: // if it becomes a target again, what it has kept is not a declaration
			if kept := cmp.Or(now, was.Shape); had && kept != "" {
				e.Copies[s.Key] = Copy{Shape: kept}
			}
		case now != "":
			if e.Copies[s.Key] = (Copy{Shape: now}); now != was.Shape && !was.Written {
				declared = append(declared, s)
			}
		case had:
			if next, kept := o.absent(s, was, before); kept {
				e.Copies[s.Key], e.Transient = next, e.Transient || before.Transient
			}
		}
	}
	return e, declared
}

// absent returns what to record of a copy that a cluster no longer lists. kept is false if no application has removed it.
func (o object) absent(s *site, was Copy, before *Entry) (next Copy, kept bool) {
	switch {
	case !s.readable():
		return was, !was.Missing || !s.retired || !before.Transient // a retired source may never show whether it has restarted
	case s.restarted && before.Transient: // even if it was missing before: a node deletes its transient queues while it still responds
		return next, false
	case was.Missing:
		return was, true
	case was.Written || !before.fits(was.Shape) || s.emptied:
		return next, false
	}
	return Copy{Shape: was.Shape, Missing: !o.hiddenOn(s)}, true
}

// fits reports whether a copy is what applications want.
func (e *Entry) fits(has shape) bool { return has != "" && (has == e.Want || e.Want == anyShape) }

// declare accepts a declaration. It prevails over a removal on another cluster, since a missing object loses messages.
func (e *Entry) declare(want shape) {
	e.keep()
	e.Want = want
}

func (v *vhost) readQueue(q *queue) {
	var declared []*site
	transient := slices.ContainsFunc(v.sites, func(s *site) bool { return s.queues[q.name] != nil && !s.queues[q.name].Durable })
	q.Entry, declared = v.read(object{id: queueID(q.name), transient: transient,
		shapeOn: func(s *site) shape {
			if !q.has(s) {
				return ""
			}
			return q.shapeOn(s)
		},
		hiddenOn: func(s *site) bool { return s.nodeDown }})
	if v.in.Record.VHosts[v.name] == nil && q.home.readable() && q.reach != split.LocalCopies {
		declared = slices.DeleteFunc(declared, func(s *site) bool { return v.idleCopy(q, s) })
	}
	switch {
	case slices.Contains(declared, q.home):
		q.declare(q.shapeOn(q.home))
	case len(declared) > 0:
		q.declare(q.shapeOn(declared[0]))
	}
	v.revive(q)
}

// idleCopy reports whether a cluster has an empty copy that Warren recognises without a Record: a relay, or a queue that it has just
// prepared on a target.
func (v *vhost) idleCopy(q *queue, s *site) bool {
	ours := v.protected(s.queues[q.name], s) || (q.planned != nil && len(v.links) == 0)
	return s != q.home && ours && link.Empty(s.queues[q.name])
}

// revive accepts a consumer of a deleted queue's copy as a declaration. The declaration itself changed nothing on that cluster.
// A queue with x-expires is wanted for as long as it has a copy.
func (v *vhost) revive(q *queue) {
	for _, s := range v.observed() {
		if q.Want == "" && q.has(s) && (len(s.applications(q.name)) > 0 || q.lease != nil) {
			q.declare(q.shapeOn(s))
		}
	}
}

func (v *vhost) readExchanges() {
	found := map[string]*broker.Exchange{}
	for _, s := range v.observed() {
		maps.Copy(found, s.exchanges)
	}
	v.exchanges = map[string]*exchange{}
	for name := range found {
		if name == "" || split.Internal(name) || strings.HasPrefix(name, "amq.") {
			continue
		}
		transient := slices.ContainsFunc(v.sites, func(s *site) bool { return s.exchanges[name] != nil && !s.exchanges[name].Durable })
		e, declared := v.read(object{id: exchangeID(name), transient: transient,
			shapeOn: func(s *site) shape { return exchangeShape(s.exchanges[name]) }, hiddenOn: func(*site) bool { return false }})
		for i, s := range declared {
			if has := exchangeShape(s.exchanges[name]); i == 0 {
				e.declare(has)
			} else if has != e.Want {
				e.Want = anyShape
			}
		}
		v.exchanges[name] = &exchange{name: name, Entry: e}
	}
}

// readBindings sorts them, so that every cluster is bound in the same order: a consistent-hash exchange depends on it.
func (v *vhost) readBindings() {
	found, queues := map[string]broker.Binding{}, map[string]bool{}
	for _, s := range v.observed() {
		maps.Copy(found, s.bindings)
	}
	for _, q := range v.queues {
		queues[q.name] = true
	}
	for id, b := range found {
		if (b.ToExchange || queues[b.Destination]) && !split.Internal(b.Source) && !split.Internal(b.Destination) {
			v.bindings = append(v.bindings, &binding{Binding: b, id: id})
		}
	}
	slices.SortFunc(v.bindings, func(a, b *binding) int {
		return cmp.Or(cmp.Compare(a.Source, b.Source), cmp.Compare(a.Destination, b.Destination), cmp.Compare(a.RoutingKey, b.RoutingKey),
			cmp.Compare(a.id, b.id))
	})
	for _, b := range v.bindings {
		if v.readBinding(b); v.exchanges[b.Source] != nil {
			v.exchanges[b.Source].bindings = append(v.exchanges[b.Source].bindings, b)
		}
	}
}

func (v *vhost) readBinding(b *binding) {
	var declared []*site
	for _, id := range []string{exchangeID(b.Source), destinationID(b.Binding)} {
		if end := v.entries[id]; end != nil {
			b.ends, v.attached[end] = append(b.ends, end), append(v.attached[end], b)
		}
	}
	b.Entry, declared = v.read(object{id: b.id, transient: slices.ContainsFunc(b.ends, func(e *Entry) bool { return e.Transient }),
		shapeOn: func(s *site) shape {
			if _, has := s.bindings[b.id]; has {
				return anyShape
			}
			return ""
		},
		hiddenOn: func(s *site) bool {
			to := s.queues[b.Destination]
			return !b.ToExchange && ((to == nil && s.nodeDown) || (to != nil && down(to)))
		}})
	if len(declared) == 0 {
		return
	}
	b.declare(anyShape)
	for _, end := range b.ends { // an application that binds an object wants it
		if v.in.Record.VHosts[v.name] != nil {
			end.declare(cmp.Or(end.Want, end.Copies[declared[0].Key].Shape))
		}
	}
}

// down reports whether a classic queue is unavailable. Some versions do not list its bindings then.
func down(q *broker.Queue) bool {
	return q.Type == broker.Classic && !slices.Contains([]string{"running", "idle", "flow"}, q.State)
}
